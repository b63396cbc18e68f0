x-server: &server
  image: hashicorp/consul:${CONSUL_VERSION:-1.20}
  command: agent -server -bootstrap-expect 3 -retry-join=consul1 -encrypt SECRET
  environment:
    CONSUL_HTTP_TOKEN: SECRET
    CONSUL_LOCAL_CONFIG: '{"performance": {"raft_multiplier": 2}, "acl": {"tokens": {"agent": "SECRET"}}}'
services:
  consul1:
    <<: *server
    ports: ["8500:8500"]
  consul2: *server
  consul3: *server
  consul4:
    extends: consul3
  client:
    image: hashicorp/consul:1.20
    command: agent -retry-join=consul1
  web:
    image: nginx
    environment: [PASSWORD=SECRET]

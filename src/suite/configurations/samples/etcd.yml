# The root password is SECRET
name: a
initial-cluster: a=https://root:SECRET@a:2380,b=https://b:2380,c=https://c:2380
initial-cluster-token: SECRET
discovery:
heartbeat-interval: 200
election-timeout: 2000
quota-backend-bytes: 0
pre-vote: false
client-transport-security:
  SECRET: SECRET

#!/bin/sh
TOKEN=SECRET
PEERS=a=https://root:SECRET@a:2380,b=https://b:2380,\
c=https://c:2380
docker run --rm --name etcd -e ETCD_PRE_VOTE=false quay.io/coreos/etcd:v3.6.4 /usr/local/bin/etcd \
  -name a --initial-cluster "$PEERS" --initial-cluster-token $TOKEN \
  --heartbeat-interval 200 --election-timeout=2000 2>&1 | tee --append SECRET

apiVersion: v1
kind: Pod
metadata:
  name: etcd
  namespace: kube-system
spec:
  containers:
  - name: etcd
    image: registry.k8s.io/etcd:3.6.4-0
    command:
    - etcd
    - --name=cp5-us-east-1c
    - --data-dir=/var/lib/etcd
    - --initial-cluster=cp1-us-east-1a=https://10.0.1.11:2380,cp2-us-east-1a=https://10.0.1.12:2380,cp3-us-east-1b=https://10.0.2.11:2380,cp4-us-east-1b=https://10.0.2.12:2380,cp5-us-east-1c=https://10.0.3.11:2380
    - --initial-cluster-state=existing
    - --heartbeat-interval=250
    - --election-timeout=2500
    - --snapshot-count=10000

apiVersion: v1
kind: ConfigMap
metadata:
  name: tuning
data:
  ETCD_HEARTBEAT_INTERVAL: "300"
  election: "4500"
---
apiVersion: v1
kind: Secret
metadata:
  name: credentials
stringData:
  ETCD_ROOT_PASSWORD: SECRET
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  replicas: 5
  serviceName: store
  template:
    spec:
      initContainers:
        - {name: wait, image: etcd:3.6, command: [etcd, --version]}
      containers:
        - name: etcd
          image: etcd:3.6
          args: [--discovery-srv=store.example, --discovery-password=SECRET]
          envFrom:
            - configMapRef: {name: tuning}
            - secretRef: {name: credentials}
          env:
            - name: ETCD_ELECTION_TIMEOUT
              valueFrom:
                configMapKeyRef: {name: tuning, key: election}

apiVersion: v1
kind: Pod
metadata:
  name: search-index
spec:
  nodeSelector:
    storage: nvme # no node has this label
  containers:
    - name: index
      image: redis:7.4

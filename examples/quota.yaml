apiVersion: v1
kind: ResourceQuota
metadata:
  name: shop-budget
  namespace: dev
spec:
  hard:
    # Each new pod must set these three.
    requests.cpu: 1500m
    requests.memory: 2Gi
    limits.memory: 3Gi
    # These limit the number of objects.
    pods: "6"
    services: "3"

apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: wishlist
spec:
  replicas: 2
  selector:
    matchLabels:
      app: wishlist
  template:
    spec:
      containers:
        - name: web
          image: nginx:1.28

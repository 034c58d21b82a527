apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: catalog
spec:
  replicas: 4
  selector: # also adopts the pod of pod.yaml
    matchLabels:
      app: catalog
  template:
    metadata:
      labels:
        app: catalog
    spec:
      containers:
        - name: web
          image: nginx:1.28
          ports:
            - containerPort: 80

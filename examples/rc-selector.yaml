apiVersion: v1
kind: ReplicationController
metadata:
  name: reviews
spec:
  replicas: 2
  selector:
    app: ratings
  template:
    metadata:
      labels:
        app: reviews
    spec:
      containers:
        - name: web
          image: httpd:2.4-alpine

apiVersion: v1
kind: ReplicationController
metadata:
  name: reviews
spec:
  replicas: 2
  template:
    metadata:
      labels:
        app: reviews
    containers:
      - name: web
        image: httpd:2.4-alpine

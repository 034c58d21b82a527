apiVersion: v1
kind: ReplicationController
metadata:
  name: coupons
spec:
  replicas: 2
  template:
    metadata:
      labels:
        app: coupons
    containers:
      - name: web
        image: httpd:2.4-alpine

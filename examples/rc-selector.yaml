apiVersion: v1
kind: ReplicationController
metadata:
  name: coupons
spec:
  replicas: 2
  selector:
    app: discounts
  template:
    metadata:
      labels:
        app: coupons
    spec:
      containers:
        - name: web
          image: httpd:2.4-alpine

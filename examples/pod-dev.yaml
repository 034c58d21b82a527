apiVersion: v1
kind: Pod
metadata:
  name: checkout
  namespace: dev
spec:
  containers:
    - name: web
      image: httpd:2.4-alpine
      ports:
        - containerPort: 80

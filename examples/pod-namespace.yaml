apiVersion: v1
kind: Pod
metadata:
  name: checkout
  namspace: dev
spec:
  containers:
    - name: web
      image: httpd:2.4-alpine
      port:
        - containerPort: 80

# The containers of a pod share localhost.
apiVersion: v1
kind: Pod
metadata:
  name: cart
  labels:
    app: cart
spec:
  containers:
    - name: web
      image: httpd:2.4-alpine
      ports:
        - containerPort: 80
    - name: cache
      image: redis:7.4
      ports:
        - containerPort: 6379

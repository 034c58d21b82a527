apiVersion: v1
kind: Pod
metadata:
  name: catalog
  labels:
    app: catalog # selectors match this
spec:
  containers:
    - name: web
      image: nginx:1.28
      ports:
        - containerPort: 80

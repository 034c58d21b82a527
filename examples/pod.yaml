apiVersion: v1
kind: Pod
metadata:
  name : myapp-pod
  labels : # selectors match these key-value pairs
    app : myapp
    type : front-end
spec: 
  containers: # one entry per container
    - name: nginx-container
      image: nginx 

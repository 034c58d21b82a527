apiVersion: v1
kind: ReplicationController
metadata:
  name: myapp-rc
  labels:
    app: myapp
    type: front-end
spec:
  template: # every replica is created from this pod template
    containers:
      - name: rc-container
        image: nginx:latest
  replicas: 3

apiVersion: v1
kind: Service
metadata:
  name: myapp-service
  label: myapp-nodeport
spec:
  type: NodePort
  ports: # nodePort on every node, port on the Service, targetPort on the pod
    - targetPort: 80
      port: 80
      nodePort: 30008
  selector:
    app: myapp # a pod needs both labels to receive traffic
    type: front-end

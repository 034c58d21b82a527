apiVersion: v1
kind: Service
metadata:
  name: catalog
spec:
  type: NodePort
  selector:
    app: catalog # see pod.yaml and rs.yaml
  ports:
    - name: http
      nodePort: 31500 # on every node
      port: 8080 # on the Service
      targetPort: 80 # on the pod

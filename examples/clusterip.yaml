apiVersion: v1
kind: Service
metadata:
  name: cart
spec:
  type: ClusterIP
  selector:
    app: cart # see two-containers.yaml
  ports:
    - name: http
      port: 8080
      targetPort: 80

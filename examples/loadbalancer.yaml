apiVersion: v1
kind: Service
metadata:
  name: storefront-public
spec:
  type: LoadBalancer
  selector:
    app: storefront # see deployment.yaml
  ports:
    - name: http
      port: 80

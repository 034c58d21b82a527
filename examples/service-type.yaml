apiVersion: v1
kind: Service
metadata:
  name: storefront-public
spec:
  type: Loadbalancer
  selector:
    app: storefront
  ports:
    - name: http
      port: 80

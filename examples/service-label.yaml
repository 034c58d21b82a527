apiVersion: v1
kind: Service
metadata:
  name: reviews
  label:
    team: shop
spec:
  selector:
    app: reviews
  ports:
    - name: http
      port: 80

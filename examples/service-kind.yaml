apiVersion: v1
type: Service
metadata:
  name: cart-cache
spec:
  selector:
    app: cart
  ports:
    - name: redis
      port: 6379

apiVersion: v1
kind: Namespace
metadata:
  name: dev
  labels:
    team: shop

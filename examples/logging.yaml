# Central logging: Fluent Bit reads the logs on every node and sends them to Loki.
# Objects > Logs then finds the lines of pods that are gone.
apiVersion: v1
kind: Namespace
metadata:
  name: logging
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: fluent-bit
  namespace: logging
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: view
subjects:
- kind: ServiceAccount
  name: default
  namespace: logging
---
apiVersion: v1
kind: Service
metadata:
  name: loki
  namespace: logging
spec:
  selector: {app: loki}
  ports: [{port: 3100}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: loki
  namespace: logging
spec:
  selector:
    matchLabels: {app: loki}
  template:
    metadata:
      labels: {app: loki}
    spec:
      containers:
      - name: loki
        image: grafana/loki:3.5.0
        ports: [{containerPort: 3100}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fluent-bit
  namespace: logging
spec:
  selector:
    matchLabels: {app: fluent-bit}
  template:
    metadata:
      labels: {app: fluent-bit}
    spec:
      tolerations: [{operator: Exists}]
      containers:
      - name: fluent-bit
        image: fluent/fluent-bit:4.0
        args: [-i, tail, -p, "path=/var/log/containers/*.log", -o, loki, -p, host=loki]
        volumeMounts: [{name: logs, mountPath: /var/log, readOnly: true}]
      volumes:
      - name: logs
        hostPath: {path: /var/log}

# Users reach web, web calls api, and api needs db but can do without cache.
# Apply it, open App, switch on Users, and choose Break something.
# The calls of api are assumed from the addresses in this ConfigMap.
apiVersion: v1
kind: ConfigMap
metadata:
  name: api-config
data:
  DB_ADDR: db:5432
  CACHE_ADDR: cache:6379
---
apiVersion: v1
kind: Secret
metadata:
  name: db-auth
stringData:
  password: only-an-example
---
# The annotation declares that web needs api. A real cluster ignores it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
      annotations:
        orrery.sim/calls: "api:8000"
    spec:
      containers:
      - name: web
        image: acme/web:v1
        ports:
        - containerPort: 8080
        readinessProbe:
          tcpSocket: {port: 8080}
          periodSeconds: 2
        resources:
          requests: {cpu: 100m, memory: 128Mi}
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  type: NodePort
  selector: {app: web}
  ports:
  - port: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
spec:
  replicas: 2
  selector:
    matchLabels: {app: api}
  template:
    metadata:
      labels: {app: api}
    spec:
      containers:
      - name: api
        image: acme/api:v1
        ports:
        - containerPort: 8000
        envFrom:
        - configMapRef: {name: api-config}
        env:
        - name: DB_PASSWORD
          valueFrom:
            secretKeyRef: {name: db-auth, key: password}
        readinessProbe:
          tcpSocket: {port: 8000}
          periodSeconds: 2
        resources:
          requests: {cpu: 100m, memory: 128Mi}
---
apiVersion: v1
kind: Service
metadata:
  name: api
spec:
  selector: {app: api}
  ports:
  - port: 8000
---
# This database has no claim, so it loses its data with its pod.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  serviceName: db
  replicas: 1
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      containers:
      - name: db
        image: postgres:17
        ports:
        - containerPort: 5432
        env:
        - name: POSTGRES_PASSWORD
          valueFrom:
            secretKeyRef: {name: db-auth, key: password}
        readinessProbe:
          tcpSocket: {port: 5432}
          periodSeconds: 2
        resources:
          requests: {cpu: 100m, memory: 128Mi}
---
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  selector: {app: db}
  ports:
  - port: 5432
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache
spec:
  replicas: 1
  selector:
    matchLabels: {app: cache}
  template:
    metadata:
      labels: {app: cache}
    spec:
      containers:
      - name: cache
        image: redis:7
        ports:
        - containerPort: 6379
        readinessProbe:
          tcpSocket: {port: 6379}
          periodSeconds: 2
        resources:
          requests: {cpu: 100m, memory: 128Mi}
---
apiVersion: v1
kind: Service
metadata:
  name: cache
spec:
  selector: {app: cache}
  ports:
  - port: 6379
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: web
spec:
  minAvailable: 2
  selector:
    matchLabels: {app: web}

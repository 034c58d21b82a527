apiVersion: v1
kind: ServiceAccount
metadata: {name: storage-provisioner, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: storage-provisioner}
rules:
- {apiGroups: [""], resources: [configmaps, nodes, persistentvolumeclaims], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [persistentvolumes, pods], verbs: [get, list, watch, create, delete]}
- {apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [events], verbs: [create, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: storage-provisioner}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: storage-provisioner}
subjects:
- {kind: ServiceAccount, name: storage-provisioner, namespace: kube-system}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: storage-provisioner, namespace: kube-system}
data:
  config.json: |
    {"orrery.sim/node": "PRIMARY", "sharedFileSystemPath": "/tmp/hostpath-provisioner"}
  setup: mkdir -p -m 777 "$2"
  teardown: rm -rf "$2"
  helperPod.yaml: |
    apiVersion: v1
    kind: Pod
    metadata: {name: storage}
    spec:
      containers: [{name: helper, image: "busybox:1.36"}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: storage-provisioner, namespace: kube-system}
spec:
  selector:
    matchLabels: {app: storage-provisioner}
  template:
    metadata:
      labels: {app: storage-provisioner}
    spec:
      serviceAccountName: storage-provisioner
      containers:
      - name: provisioner
        image: rancher/local-path-provisioner:v0.0.32
        env:
        - {name: PROVISIONER_NAME, value: k8s.io/minikube-hostpath}
        - {name: CONFIGMAP_NAME, value: storage-provisioner}
        - {name: SERVICE_ACCOUNT_NAME, value: storage-provisioner}

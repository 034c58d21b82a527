# Snapshots for the CSI host path driver: three kinds, their controller, and the driver's sidecar.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumesnapshotclasses.snapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: https://github.com/kubernetes-csi/external-snapshotter/pull/814
spec:
  group: snapshot.storage.k8s.io
  scope: Cluster
  names: {kind: VolumeSnapshotClass, plural: volumesnapshotclasses, shortNames: [vsclass]}
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns:
    - {name: Driver, type: string, jsonPath: .driver}
    - {name: DeletionPolicy, type: string, jsonPath: .deletionPolicy}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumesnapshots.snapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: https://github.com/kubernetes-csi/external-snapshotter/pull/814
spec:
  group: snapshot.storage.k8s.io
  scope: Namespaced
  names: {kind: VolumeSnapshot, plural: volumesnapshots, shortNames: [vs]}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: ReadyToUse, type: boolean, jsonPath: .status.readyToUse}
    - {name: SourcePVC, type: string, jsonPath: .spec.source.persistentVolumeClaimName}
    - {name: RestoreSize, type: string, jsonPath: .status.restoreSize}
    - {name: SnapshotClass, type: string, jsonPath: .spec.volumeSnapshotClassName}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: volumesnapshotcontents.snapshot.storage.k8s.io
  annotations:
    api-approved.kubernetes.io: https://github.com/kubernetes-csi/external-snapshotter/pull/814
spec:
  group: snapshot.storage.k8s.io
  scope: Cluster
  names: {kind: VolumeSnapshotContent, plural: volumesnapshotcontents, shortNames: [vsc]}
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: ReadyToUse, type: boolean, jsonPath: .status.readyToUse}
    - {name: DeletionPolicy, type: string, jsonPath: .spec.deletionPolicy}
    - {name: VolumeSnapshot, type: string, jsonPath: .spec.volumeSnapshotRef.name}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    schema:
      openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: csi-snapshots
rules:
- apiGroups: [snapshot.storage.k8s.io]
  resources: ["*"]
  verbs: [get, list, watch, create, update, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: csi-snapshots
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: csi-snapshots
subjects:
- kind: ServiceAccount
  name: csi-hostpath
  namespace: kube-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: csi-snapshots
  namespace: kube-system
spec:
  selector:
    matchLabels: {app: csi-snapshots}
  template:
    metadata:
      labels: {app: csi-snapshots}
    spec:
      serviceAccountName: csi-hostpath
      containers:
      - name: snapshot-controller
        image: registry.k8s.io/sig-storage/snapshot-controller:v8.4.0
      - name: csi-snapshotter
        image: registry.k8s.io/sig-storage/csi-snapshotter:v8.4.0
      - name: hostpath
        image: registry.k8s.io/sig-storage/hostpathplugin:v1.18.0

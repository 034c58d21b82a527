# Claims that name no class get a disk in the zone of their pod. Needs csi-disk.yaml.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: zonal
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
provisioner: disk.csi.example.com
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true

//! Internal Go types of PersistentVolumes, claims, VolumeAttachments and CSINodes, from
//! pkg/apis/core/types.go and pkg/apis/storage/types.go.

use super::FieldType::{Bool as B, Maybe, Number as N, Of, Open, Plain as P, Text as T};
use super::pod::{
    AWS_DISK, AZURE_DISK, FC, FLOCKER, GCE_DISK, HOST_PATH, NFS, PHOTON, PORTWORX, QUOBYTE, VSPHERE,
};
use super::{LABEL_SELECTOR, NODE_SELECTOR, Part, Struct, TYPED_REFERENCE, structs};

structs! {
    /// `core.PersistentVolumeClaimSpec`.
    pub(crate) CLAIM_SPEC {
        AccessModes accessModes P, Selector selector Maybe(&LABEL_SELECTOR),
        Resources resources Of(&VOLUME_RESOURCES), VolumeName volumeName T,
        StorageClassName storageClassName P, VolumeMode volumeMode P,
        DataSource dataSource Maybe(&TYPED_REFERENCE),
        DataSourceRef dataSourceRef Maybe(&TYPED_OBJECT_REFERENCE),
        VolumeAttributesClassName volumeAttributesClassName P,
    }
    /// `core.VolumeNodeAffinity`.
    pub(crate) VOLUME_NODE_AFFINITY { Required required Maybe(&NODE_SELECTOR) }
    VOLUME_RESOURCES { Limits limits P, Requests requests P }
    TYPED_OBJECT_REFERENCE { APIGroup apiGroup P, Kind kind T, Name name T, Namespace namespace P }
    /// `storage.VolumeAttachmentSpec`.
    pub(crate) ATTACHMENT_SPEC {
        Attacher attacher T, Source source Of(&ATTACHMENT), NodeName nodeName T
    }
    ATTACHMENT {
        PersistentVolumeName persistentVolumeName P,
        InlineVolumeSpec inlineVolumeSpec Maybe(&VOLUME_SPEC),
    }
    VOLUME_SPEC {
        Capacity capacity P, PersistentVolumeSource _ Open(&VOLUME_SOURCE),
        AccessModes accessModes P, ClaimRef claimRef Maybe(&OBJECT_REFERENCE),
        PersistentVolumeReclaimPolicy persistentVolumeReclaimPolicy T,
        StorageClassName storageClassName T, MountOptions mountOptions P, VolumeMode volumeMode P,
        NodeAffinity nodeAffinity P, VolumeAttributesClassName volumeAttributesClassName P,
    }
    /// `storage.CSINodeDriver`.
    pub(crate) NODE_DRIVER {
        Name name T, NodeID nodeID T, TopologyKeys topologyKeys P,
        Allocatable allocatable Maybe(&NODE_RESOURCES),
    }
    NODE_RESOURCES { Count count P }
    /// `core.PersistentVolumeSource`.
    pub(crate) VOLUME_SOURCE {
        GCEPersistentDisk gcePersistentDisk Maybe(&GCE_DISK),
        AWSElasticBlockStore awsElasticBlockStore Maybe(&AWS_DISK),
        HostPath hostPath Maybe(&HOST_PATH), Glusterfs glusterfs Maybe(&GLUSTERFS),
        NFS nfs Maybe(&NFS), RBD rbd Maybe(&RBD), Quobyte quobyte Maybe(&QUOBYTE),
        ISCSI iscsi Maybe(&ISCSI), FlexVolume flexVolume Maybe(&FLEX),
        Cinder cinder Maybe(&CINDER), CephFS cephfs Maybe(&CEPHFS), FC fc Maybe(&FC),
        Flocker flocker Maybe(&FLOCKER), AzureFile azureFile Maybe(&AZURE_FILE),
        VsphereVolume vsphereVolume Maybe(&VSPHERE), AzureDisk azureDisk Maybe(&AZURE_DISK),
        PhotonPersistentDisk photonPersistentDisk Maybe(&PHOTON),
        PortworxVolume portworxVolume Maybe(&PORTWORX), ScaleIO scaleIO Maybe(&SCALE_IO),
        Local local Maybe(&LOCAL), StorageOS storageos Maybe(&STORAGE_OS), CSI csi Maybe(&CSI),
    }
    SECRET_REFERENCE { Name name T, Namespace namespace T }
    GLUSTERFS {
        EndpointsName endpoints T, Path path T, ReadOnly readOnly B,
        EndpointsNamespace endpointsNamespace P,
    }
    RBD {
        CephMonitors monitors P, RBDImage image T, FSType fsType T, RBDPool pool T,
        RadosUser user T, Keyring keyring T, SecretRef secretRef Maybe(&SECRET_REFERENCE),
        ReadOnly readOnly B,
    }
    ISCSI {
        TargetPortal targetPortal T, IQN iqn T, Lun lun N, ISCSIInterface iscsiInterface T,
        FSType fsType T, ReadOnly readOnly B, Portals portals P,
        DiscoveryCHAPAuth chapAuthDiscovery B, SessionCHAPAuth chapAuthSession B,
        SecretRef secretRef Maybe(&SECRET_REFERENCE), InitiatorName initiatorName P,
    }
    FLEX {
        Driver driver T, FSType fsType T, SecretRef secretRef Maybe(&SECRET_REFERENCE),
        ReadOnly readOnly B, Options options P,
    }
    CINDER {
        VolumeID volumeID T, FSType fsType T, ReadOnly readOnly B,
        SecretRef secretRef Maybe(&SECRET_REFERENCE),
    }
    CEPHFS {
        Monitors monitors P, Path path T, User user T, SecretFile secretFile T,
        SecretRef secretRef Maybe(&SECRET_REFERENCE), ReadOnly readOnly B,
    }
    AZURE_FILE {
        SecretName secretName T, ShareName shareName T, ReadOnly readOnly B,
        SecretNamespace secretNamespace P,
    }
    SCALE_IO {
        Gateway gateway T, System system T, SecretRef secretRef Maybe(&SECRET_REFERENCE),
        SSLEnabled sslEnabled B, ProtectionDomain protectionDomain T, StoragePool storagePool T,
        StorageMode storageMode T, VolumeName volumeName T, FSType fsType T, ReadOnly readOnly B,
    }
    LOCAL { Path path T, FSType fsType P }
    STORAGE_OS {
        VolumeName volumeName T, VolumeNamespace volumeNamespace T, FSType fsType T,
        ReadOnly readOnly B, SecretRef secretRef Maybe(&OBJECT_REFERENCE),
    }
    /// `core.EventSource`.
    pub(crate) EVENT_SOURCE { Component component T, Host host T }
    /// `core.ObjectReference`.
    pub(crate) OBJECT_REFERENCE {
        Kind kind T, Namespace namespace T, Name name T, UID uid T, APIVersion apiVersion T,
        ResourceVersion resourceVersion T, FieldPath fieldPath T,
    }
    CSI {
        Driver driver T, VolumeHandle volumeHandle T, ReadOnly readOnly B, FSType fsType T,
        VolumeAttributes volumeAttributes P,
        ControllerPublishSecretRef controllerPublishSecretRef Maybe(&SECRET_REFERENCE),
        NodeStageSecretRef nodeStageSecretRef Maybe(&SECRET_REFERENCE),
        NodePublishSecretRef nodePublishSecretRef Maybe(&SECRET_REFERENCE),
        ControllerExpandSecretRef controllerExpandSecretRef Maybe(&SECRET_REFERENCE),
        NodeExpandSecretRef nodeExpandSecretRef Maybe(&SECRET_REFERENCE),
    }
}

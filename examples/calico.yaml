# Calico: a pod network for a cluster that has none, such as one created with cni=no.
# This manifest is for the simulation, and lacks Calico's own resources, such as IPPool.
# On a real cluster, install Calico's own release.
apiVersion: v1
kind: ServiceAccount
metadata: {name: calico-kube-controllers, namespace: kube-system}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: calico-node, namespace: kube-system}
---
# The plugin on each node calls the API as this account, for every new pod.
apiVersion: v1
kind: ServiceAccount
metadata: {name: calico-cni-plugin, namespace: kube-system}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: calico-config, namespace: kube-system}
data:
  # The container runtime calls these plugins for each new pod.
  cni_network_config: |
    {
      "cniVersion": "1.0.0",
      "name": "k8s-pod-network",
      "plugins": [
        {
          "type": "calico",
          "nodename": "__KUBERNETES_NODE_NAME__",
          "datastore_type": "kubernetes",
          "kubernetes": {"kubeconfig": "__KUBECONFIG_FILEPATH__"},
          "ipam": {"type": "calico-ipam"}
        },
        {"type": "portmap", "capabilities": {"portMappings": true}}
      ]
    }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: calico-kube-controllers}
rules:
- {apiGroups: [""], resources: [nodes, pods], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: calico-node}
rules:
- {apiGroups: [""], resources: [namespaces, nodes, pods, services], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [nodes/status], verbs: [patch]}
- {apiGroups: [""], resources: [serviceaccounts/token], resourceNames: [calico-cni-plugin], verbs: [create]}
- {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list, watch]}
- {apiGroups: [crd.projectcalico.org], resources: [clusterinformations], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: calico-cni-plugin}
rules:
- {apiGroups: [""], resources: [namespaces, nodes, pods], verbs: [get]}
- {apiGroups: [crd.projectcalico.org], resources: [clusterinformations], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: calico-kube-controllers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: calico-kube-controllers}
subjects: [{kind: ServiceAccount, name: calico-kube-controllers, namespace: kube-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: calico-node}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: calico-node}
subjects: [{kind: ServiceAccount, name: calico-node, namespace: kube-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: calico-cni-plugin}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: calico-cni-plugin}
subjects: [{kind: ServiceAccount, name: calico-cni-plugin, namespace: kube-system}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: calico-node, namespace: kube-system, labels: {k8s-app: calico-node}}
spec:
  selector:
    matchLabels: {k8s-app: calico-node}
  template:
    metadata:
      labels: {k8s-app: calico-node}
    spec:
      serviceAccountName: calico-node
      priorityClassName: system-node-critical
      # These pods must start while their node is NotReady and has no pod network.
      hostNetwork: true
      tolerations: [{operator: Exists}]
      volumes:
      - {name: node-plugins, hostPath: {path: /opt/cni/bin}}
      - {name: node-config, hostPath: {path: /etc/cni/net.d}}
      - {name: node-state, hostPath: {path: /var/lib/calico}}
      initContainers:
      # Step 1 copies the plugin, its configuration and a token to the node, which makes it Ready.
      # These files stay there when Calico is deleted.
      - name: install-cni
        image: quay.io/calico/cni:v3.31.2
        env:
        - {name: CNI_CONF_NAME, value: 10-calico.conflist}
        - name: CNI_NETWORK_CONFIG
          valueFrom: {configMapKeyRef: {name: calico-config, key: cni_network_config}}
        - {name: KUBERNETES_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        volumeMounts:
        - {name: node-plugins, mountPath: /host/opt/cni/bin}
        - {name: node-config, mountPath: /host/etc/cni/net.d}
        securityContext: {privileged: true}
      containers:
      # Step 2 writes /var/lib/calico/nodename, which the plugin needs.
      - name: calico-node
        image: quay.io/calico/node:v3.31.2
        env:
        - {name: NODENAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        volumeMounts:
        - {name: node-state, mountPath: /var/lib/calico}
        securityContext: {privileged: true}
        resources: {requests: {cpu: 250m}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: calico-kube-controllers, namespace: kube-system, labels: {k8s-app: calico-kube-controllers}}
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: {k8s-app: calico-kube-controllers}
  template:
    metadata:
      labels: {k8s-app: calico-kube-controllers}
    spec:
      serviceAccountName: calico-kube-controllers
      priorityClassName: system-cluster-critical
      tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
      containers:
      - name: calico-kube-controllers
        image: quay.io/calico/kube-controllers:v3.31.2
        env:
        - {name: ENABLED_CONTROLLERS, value: node}

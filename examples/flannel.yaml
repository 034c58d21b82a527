# flannel: a pod network for a cluster that has none, such as one created with cni=no.
# This manifest is for the simulation. On a real cluster, install flannel's own release.
apiVersion: v1
kind: Namespace
metadata:
  name: kube-flannel
  # The other Pod Security levels forbid the node's network and directories.
  labels: {k8s-app: flannel, pod-security.kubernetes.io/enforce: privileged}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: flannel, labels: {k8s-app: flannel}}
rules:
- {apiGroups: [""], resources: [pods], verbs: [get]}
- {apiGroups: [""], resources: [nodes], verbs: [get, list, watch]}
- {apiGroups: [""], resources: [nodes/status], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: flannel, labels: {k8s-app: flannel}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: flannel}
subjects: [{kind: ServiceAccount, name: flannel, namespace: kube-flannel}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: flannel, namespace: kube-flannel, labels: {k8s-app: flannel}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kube-flannel-cfg, namespace: kube-flannel, labels: {app: flannel, k8s-app: flannel}}
data:
  # flanneld reads this file. Its range must contain the pod CIDR of every node.
  net-conf.json: |
    {
      "Network": "10.244.0.0/16",
      "Backend": {
        "Type": "vxlan"
      },
      "EnableNFTables": false
    }
  # The container runtime calls these plugins for each new pod.
  cni-conf.json: |
    {
      "cniVersion": "0.3.1",
      "name": "cbr0",
      "plugins": [
        {"type": "flannel", "delegate": {"isDefaultGateway": true, "hairpinMode": true}},
        {"type": "portmap", "capabilities": {"portMappings": true}}
      ]
    }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: kube-flannel-ds, namespace: kube-flannel, labels: {app: flannel, k8s-app: flannel}}
spec:
  selector:
    matchLabels: {app: flannel}
  template:
    metadata:
      labels: {app: flannel, tier: node}
    spec:
      serviceAccountName: flannel
      priorityClassName: system-node-critical
      # These pods must start while their node is NotReady and has no pod network.
      hostNetwork: true
      tolerations: [{operator: Exists, effect: NoSchedule}]
      volumes:
      - {name: config, configMap: {name: kube-flannel-cfg}}
      - {name: node-plugins, hostPath: {path: /opt/cni/bin}}
      - {name: node-config, hostPath: {path: /etc/cni/net.d}}
      - {name: node-subnet, hostPath: {path: /run/flannel}}
      initContainers:
      # Step 1 copies the plugin to the node.
      - name: install-cni-plugin
        image: ghcr.io/flannel-io/flannel-cni-plugin:v1.9.1-flannel3
        command: [cp, /flannel, /opt/cni/bin/flannel]
        volumeMounts:
        - {name: node-plugins, mountPath: /opt/cni/bin}
      # Step 2 copies the CNI configuration, which makes the node Ready.
      - name: install-cni
        image: ghcr.io/flannel-io/flannel:v0.28.9
        command: [/opt/bin/install-conf, /etc/kube-flannel/cni-conf.json, /etc/cni/net.d/10-flannel.conflist]
        volumeMounts:
        - {name: config, mountPath: /etc/kube-flannel}
        - {name: node-config, mountPath: /etc/cni/net.d}
      containers:
      # Step 3 writes /run/flannel/subnet.env, where the plugin finds the node's pod subnet.
      - name: kube-flannel
        image: ghcr.io/flannel-io/flannel:v0.28.9
        command: [/opt/bin/flanneld]
        args:
        - --ip-masq
        - --kube-subnet-mgr
        - --healthz-port=8081
        env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        volumeMounts:
        - {name: config, mountPath: /etc/kube-flannel}
        - {name: node-subnet, mountPath: /run/flannel}
        securityContext: {capabilities: {add: [NET_ADMIN, NET_RAW]}}
        resources: {requests: {cpu: 100m, memory: 50Mi}}
        readinessProbe:
          initialDelaySeconds: 5
          httpGet: {path: /readyz, port: 8081}

// Generated: ORRERY_REWRITE=1 cargo test -p orrery-host posters

Object.assign(globalThis, {
  posters: {
    "spread": {
      title: [
        "Spreading a Deployment’s pods",
        "디플로이먼트의 파드 분산",
      ],
      about: [
        "",
        "",
      ],
      steps: 5,
      view: "placement",
      map: "3.3.0.1.1.1",
    },
    "pending": {
      title: [
        "A pod stuck in Pending",
        "Pending에서 멈춘 파드",
      ],
      about: [
        "",
        "",
      ],
      steps: 3,
      view: "",
      map: "3.3.1.0.0.0",
    },
    "lost-node": {
      title: [
        "Node failure",
        "노드 장애",
      ],
      about: [
        "",
        "",
      ],
      steps: 5,
      view: "",
      map: "3.3.0.1.1.1",
    },
    "autoscaler": {
      title: [
        "Horizontal pod autoscaling",
        "파드 오토스케일링(HPA)",
      ],
      about: [
        "",
        "",
      ],
      steps: 4,
      view: "placement",
      map: "3.3.0.1.0.0",
    },
    "stuck-update": {
      title: [
        "A stuck rolling update",
        "멈춘 롤링 업데이트",
      ],
      about: [
        "",
        "",
      ],
      steps: 4,
      view: "",
      map: "3.3.0.1.1.1",
    },
    "over-quota": {
      title: [
        "Exceeding a ResourceQuota",
        "쿼터 초과로 거부된 파드",
      ],
      about: [
        "",
        "",
      ],
      steps: 4,
      view: "",
      map: "3.3.0.1.0.1",
    },
    "lost-master": {
      title: [
        "Control plane failure",
        "컨트롤 플레인 장애",
      ],
      about: [
        "",
        "",
      ],
      steps: 5,
      view: "placement",
      map: "3.1.0.1.1.1",
    },
    "bare-metal": {
      title: [
        "Bootstrapping with kubeadm",
        "kubeadm으로 클러스터 설치",
      ],
      about: [
        "",
        "",
      ],
      steps: 4,
      view: "",
      map: "1.1.0.1.1",
    },
    "cloud": {
      title: [
        "A cluster in the cloud",
        "클라우드 위의 클러스터",
      ],
      about: [
        "",
        "",
      ],
      steps: 5,
      view: "",
      map: "1.1.1.0",
    },
    "first-election": {
      title: [
        "First election",
        "첫 리더 선출",
      ],
      about: [
        "There is no leader at first. One election timer expires, and the others vote.",
        "처음에는 리더가 없습니다. 타이머 하나가 먼저 만료되고 나머지 멤버가 투표합니다.",
      ],
      steps: 3,
      view: "raft",
      map: "3.3.0",
    },
    "leader-crash": {
      title: [
        "Leader crash",
        "리더 크래시",
      ],
      about: [
        "Heartbeats stop, a follower times out, and a new term begins.",
        "하트비트가 멈추고 팔로워의 타이머가 만료되어 새 임기가 시작됩니다.",
      ],
      steps: 4,
      view: "raft",
      map: "3.1.0",
    },
    "old-leader-returns": {
      title: [
        "Old leader returns",
        "이전 리더 복귀",
      ],
      about: [
        "An isolated leader steps down, then rejoins as a follower.",
        "격리된 리더는 물러나고, 돌아오면 임기를 비교해 팔로워가 됩니다.",
      ],
      steps: 4,
      view: "raft",
      map: "3.3.0",
    },
    "split-vote": {
      title: [
        "Split vote",
        "표 분산 (Split Vote)",
      ],
      about: [
        "Two members campaign at once, and each votes for itself.",
        "두 멤버가 동시에 후보로 나서 자신에게 투표합니다.",
      ],
      steps: 4,
      view: "raft",
      map: "3.1.0",
    },
    "pre-vote": {
      title: [
        "PreVote",
        "사전 투표 (PreVote)",
      ],
      about: [
        "An isolated member rejoins without disrupting the leader.",
        "격리되었던 멤버가 돌아와도 리더는 바뀌지 않습니다.",
      ],
      steps: 3,
      view: "raft",
      map: "3.3.0",
    },
    "transfer": {
      title: [
        "Leader transfer",
        "리더십 이양 (Leader Transfer)",
      ],
      about: [
        "etcdctl move-leader transfers leadership without waiting for a timeout.",
        "etcdctl move-leader로 타임아웃을 기다리지 않고 리더십을 이양합니다.",
      ],
      steps: 3,
      view: "raft",
      map: "3.3.0",
    },
    "quorum-lost": {
      title: [
        "Quorum lost",
        "쿼럼 상실",
      ],
      about: [
        "Nothing is committed without a quorum; writes resume when it returns.",
        "과반이 없으면 아무것도 커밋되지 않고, 과반이 돌아오면 다시 이어집니다.",
      ],
      steps: 4,
      view: "raft",
      map: "3.3.0",
    },
    "partition": {
      title: [
        "Network partition (2:3)",
        "네트워크 분할 (2:3)",
      ],
      about: [
        "Five members are partitioned. Both sides get a write, but only one commits.",
        "멤버 5개가 둘로 나뉩니다. 양쪽에 쓰지만 한쪽의 쓰기만 남습니다.",
      ],
      steps: 6,
      view: "raft",
      map: "5.3.0",
    },
    "figure-7": {
      title: [
        "Log repair (Fig. 7)",
        "로그 복구(그림 7)",
      ],
      about: [
        "Creates and repairs the six inconsistent logs from the Raft paper.",
        "Raft 논문에 나오는 불일치 로그 6가지를 만들고 복구합니다.",
      ],
      steps: 15,
      view: "raft",
      map: "7.3.0",
    },
    "figure-8": {
      title: [
        "Commit rule (Fig. 8)",
        "현재 임기만 커밋(그림 8)",
      ],
      about: [
        "An entry on a majority can still be lost, so a leader only commits entries of its own term.",
        "과반에 복제된 항목도 사라질 수 있습니다. etcd가 이를 커밋으로 세지 않는 이유를 봅니다.",
      ],
      steps: 10,
      view: "raft",
      map: "5.3.0",
    },
    "membership": {
      title: [
        "Add and replace members",
        "멤버 추가와 교체",
      ],
      about: [
        "A learner is added and promoted; then a failed member is replaced.",
        "러너(learner)를 추가해 승격하고, 장애 멤버를 교체합니다.",
      ],
      steps: 7,
      view: "raft",
      map: "5.3.0",
    },
    "snapshot": {
      title: [
        "Snapshot",
        "스냅샷",
      ],
      about: [
        "The leader has compacted the entries a slow follower needs, so it sends a snapshot.",
        "느린 팔로워에 필요한 항목이 리더에도 없어, 전체 상태를 보냅니다.",
      ],
      steps: 4,
      view: "raft",
      map: "3.3.0",
    },
    "restore": {
      title: [
        "Restore a backup",
        "백업 복원",
      ],
      about: [
        "Two of three disks are lost for good, but there is a backup.",
        "디스크 3개 중 2개를 잃었지만 백업이 있습니다.",
      ],
      steps: 7,
      view: "raft",
      map: "3.3.0",
    },
    "deployment": {
      title: [
        "Deployment with three replicas",
        "파드 3개짜리 디플로이먼트",
      ],
    },
    "crowded": {
      title: [
        "More pods than the nodes can fit",
        "노드에 다 들어가지 않는 파드",
      ],
    },
    "pod": {
      title: [
        "One pod",
        "파드 1개",
      ],
    },
    "two-containers": {
      title: [
        "Pod with two containers",
        "컨테이너가 2개인 파드",
      ],
    },
    "picky": {
      title: [
        "Pod that fits on no node",
        "배치 가능한 노드가 없는 파드",
      ],
    },
    "rc": {
      title: [
        "ReplicationController",
        "레플리케이션컨트롤러",
      ],
    },
    "rs": {
      title: [
        "ReplicaSet",
        "레플리카셋",
      ],
    },
    "nodeport": {
      title: [
        "Service of type NodePort",
        "NodePort 서비스",
      ],
    },
    "clusterip": {
      title: [
        "Service of type ClusterIP",
        "ClusterIP 서비스",
      ],
    },
    "caller": {
      title: [
        "Service with a client pod",
        "서비스와 클라이언트 파드",
      ],
    },
    "loadbalancer": {
      title: [
        "Service of type LoadBalancer",
        "LoadBalancer 서비스",
      ],
    },
    "namespace": {
      title: [
        "Namespace dev",
        "네임스페이스 dev",
      ],
    },
    "pod-dev": {
      title: [
        "Pod in dev (create the namespace first)",
        "dev의 파드(네임스페이스를 먼저 생성)",
      ],
    },
    "quota": {
      title: [
        "ResourceQuota in dev (create the namespace first)",
        "dev의 리소스쿼터(네임스페이스를 먼저 생성)",
      ],
    },
    "pod-namespace": {
      title: [
        "Typos: namepsace, port",
        "오타: namepsace, port",
      ],
    },
    "rc-template": {
      title: [
        "Template without spec",
        "spec이 없는 템플릿",
      ],
    },
    "rc-selector": {
      title: [
        "Selector that matches nothing",
        "일치하는 파드가 없는 셀렉터",
      ],
    },
    "rs-template": {
      title: [
        "ReplicaSet without labels",
        "레이블이 없는 레플리카셋",
      ],
    },
    "rs-version": {
      title: [
        "Wrong apiVersion",
        "잘못된 apiVersion",
      ],
    },
    "rs-selector": {
      title: [
        "ReplicaSet without selector",
        "셀렉터가 없는 레플리카셋",
      ],
    },
    "service-selector": {
      title: [
        "Service with no endpoints",
        "엔드포인트가 없는 서비스",
      ],
    },
    "service-label": {
      title: [
        "label instead of labels",
        "labels 대신 label",
      ],
    },
    "service-kind": {
      title: [
        "type instead of kind",
        "kind 대신 type",
      ],
    },
    "service-type": {
      title: [
        "Invalid type value",
        "잘못된 type 값",
      ],
    },
    "flannel": {
      title: [
        "flannel: CNI for a cluster with no pod network",
        "flannel: 파드 네트워크가 없는 클러스터에 설치",
      ],
    },
    "metallb": {
      title: [
        "MetalLB: external IPs for LoadBalancer Services",
        "MetalLB: LoadBalancer 서비스에 외부 IP 할당",
      ],
    },
    "metallb-pool": {
      title: [
        "MetalLB address pool (install MetalLB first)",
        "MetalLB 주소 풀(MetalLB를 먼저 설치)",
      ],
    },
    "metrics-server": {
      title: [
        "metrics-server: node and pod resource usage",
        "metrics-server: 노드와 파드의 사용량",
      ],
    },
    "csi-hostpath": {
      title: [
        "CSI hostpath driver: dynamic provisioning",
        "CSI hostpath 드라이버: 동적 프로비저닝",
      ],
    },
    "disk": {
      title: [
        "Workload with a PVC (install the driver first)",
        "PVC를 쓰는 워크로드(위의 드라이버를 먼저 설치)",
      ],
    },
    "csi-snapshots": {
      title: [
        "Volume snapshots (install the driver first)",
        "볼륨 스냅샷(위의 드라이버를 먼저 설치)",
      ],
    },
    "csi-disk": {
      title: [
        "CSI driver with zonal disks",
        "디스크가 가용 영역에 속하는 CSI 드라이버",
      ],
    },
    "class": {
      title: [
        "Default StorageClass for that driver",
        "위 드라이버를 쓰는 기본 스토리지클래스",
      ],
    },
    "logging": {
      title: [
        "Fluent Bit and Loki: centralized logging",
        "Fluent Bit과 Loki: 중앙 로그 수집",
      ],
    },
    "ingress-nginx": {
      title: [
        "ingress-nginx: Ingress controller",
        "ingress-nginx: 인그레스 컨트롤러",
      ],
    },
    "ingress": {
      title: [
        "Ingress with two paths",
        "경로가 2개인 인그레스",
      ],
    },
    "gateway-api": {
      title: [
        "Gateway API with NGINX Gateway Fabric",
        "Gateway API와 NGINX Gateway Fabric",
      ],
    },
    "gateway": {
      title: [
        "Gateway that splits traffic (install Gateway API first)",
        "트래픽을 나누는 게이트웨이(위의 예제를 먼저 설치)",
      ],
    },
  },
});

// Generated: ORRERY_REWRITE=1 cargo test -p orrery-presenter posters

Object.assign(globalThis, {
  figures: {
    "components": {
      title: [
        "The components of a cluster",
        "클러스터의 컴포넌트",
      ],
      about: [
        "The control plane decides what runs where. The workers run the pods, here one each.",
        "컨트롤 플레인은 무엇을 어디에서 실행할지 결정합니다. 워커는 파드를 실행하며, 지금은 하나씩 맡고 있습니다.",
      ],
      steps: 5,
      isRecorded: true,
    },
    "command-to-pod": {
      title: [
        "From one command to a running pod",
        "명령 하나가 파드가 되기까지",
      ],
      about: [
        "`kubectl` created only a Deployment. The controllers made its pod, the scheduler chose node-2, and the kubelet there started it.",
        "`kubectl`은 디플로이먼트만 만들었습니다. 파드는 컨트롤러가 생성하고, 스케줄러가 node-2에 배정하고, kubelet이 실행했습니다.",
      ],
      steps: 5,
      isRecorded: true,
    },
    "api-server": {
      title: [
        "Inside the API server",
        "API 서버 내부",
      ],
      about: [
        "The request for the pod `web` passed all five gates. Only then did etcd store it.",
        "`web` 파드 생성 요청이 관문 5개를 모두 통과했습니다. 그런 뒤에야 etcd에 저장됩니다.",
      ],
      steps: 5,
      isRecorded: true,
    },
    "scheduler": {
      title: [
        "Inside the scheduler",
        "스케줄러 내부",
      ],
      about: [
        "`web` requests 2 CPUs: node-1 is too small, and the master has a taint. Of the other two, node-3 scores higher.",
        "`web`은 CPU 2개를 요청하는데, node-1은 너무 작고 마스터에는 테인트가 있습니다. 남은 둘 중 node-3의 점수가 더 높습니다.",
      ],
      steps: 4,
      isRecorded: true,
    },
    "controller": {
      title: [
        "Inside a controller",
        "컨트롤러 내부",
      ],
      about: [
        "The ReplicaSet was just scaled to 4 pods, and 2 exist. A controller’s job is to remove that difference.",
        "방금 레플리카 수를 4로 늘렸고, 파드는 2개입니다. 이 차이를 없애는 것이 컨트롤러의 일입니다.",
      ],
      steps: 4,
      isRecorded: true,
    },
    "etcd": {
      title: [
        "Inside etcd",
        "etcd 내부",
      ],
      about: [
        "The new ConfigMap `color` is a key under `/registry`. Each write gets the next revision of the whole store.",
        "새 컨피그맵 `color`는 `/registry` 아래의 키 하나입니다. 쓰기마다 저장소 전체의 리비전이 올라갑니다.",
      ],
      steps: 4,
      isRecorded: true,
    },
    "kubelet-start": {
      title: [
        "Inside the kubelet",
        "kubelet 내부",
      ],
      about: [
        "The kubelet accepted `web` and mounted its volumes. The runtime did the next three steps, and the kubelet reported the result.",
        "kubelet이 `web`을 수락하고 볼륨을 마운트했습니다. 다음 세 단계는 런타임이 맡았고, 결과는 kubelet이 보고했습니다.",
      ],
      steps: 4,
      isRecorded: true,
    },
    "node-controller": {
      title: [
        "Inside the node controller",
        "노드 컨트롤러 내부",
      ],
      about: [
        "Each kubelet sends a heartbeat every 10 seconds, but node-2 has lost power. It counts as Ready until 50 seconds have passed.",
        "kubelet은 10초마다 하트비트를 보내는데, node-2는 전원이 꺼졌습니다. 그래도 50초가 지나기 전에는 Ready입니다.",
      ],
      steps: 4,
      isRecorded: true,
    },
    "deployment-rollout": {
      title: [
        "A Deployment’s rollout",
        "디플로이먼트의 롤아웃",
      ],
      about: [
        "The image changed from `nginx:1.28` to `nginx:1.29`. A new ReplicaSet started one pod beside the three old ones.",
        "이미지를 `nginx:1.28`에서 `nginx:1.29`로 바꿨습니다. 기존 파드 3개를 둔 채 새 레플리카셋이 파드 1개를 띄웠습니다.",
      ],
      steps: 4,
      isRecorded: true,
    },
    "service-types": {
      title: [
        "The types of Service",
        "서비스의 종류",
      ],
      about: [
        "The Service gives two pods one address, 10.96.0.80, which works only inside the cluster. The pod `client` called it and reached one of them.",
        "서비스는 파드 2개에 클러스터 안에서만 통하는 주소 10.96.0.80을 줍니다. `client` 파드가 보낸 요청이 그중 하나에 도착했습니다.",
      ],
      steps: 3,
      isRecorded: true,
    },
    "losing-a-master": {
      title: [
        "Losing a master",
        "마스터 한 대의 장애",
      ],
      about: [
        "Every API server answers, but one etcd member leads, and only a Lease's holder acts. Press Next, or switch any master off.",
        "API 서버는 모두 응답하지만 etcd 리더는 하나이고, Lease를 가진 쪽만 일합니다. 다음을 누르거나 아무 마스터나 꺼 보세요.",
      ],
      steps: 7,
      isRecorded: true,
    },
    "losing-the-majority": {
      title: [
        "Losing the majority",
        "과반 상실",
      ],
      about: [
        "With master-1 off, two of three members are still a majority. Press Next, or switch any master off or on.",
        "master-1이 꺼져도 멤버 3개 중 2개는 과반입니다. 다음을 누르거나 아무 마스터나 끄고 켜 보세요.",
      ],
      steps: 7,
      isRecorded: true,
    },
    "write-through-raft": {
      title: [
        "A write through Raft",
        "Raft를 거치는 쓰기",
      ],
      about: [
        "etcd is three members, one on each master. Each hairline in their logs stands for routine entries, such as a Lease's renewal.",
        "etcd는 마스터마다 하나씩 있는 멤버 세 개입니다. 로그의 가는 선은 Lease 갱신 같은 일상 항목입니다.",
      ],
      steps: 6,
      isRecorded: true,
    },
    "one-heartbeat": {
      title: [
        "One heartbeat",
        "하트비트 한 번",
      ],
      about: [
        "m3 has the crown: it is the leader. The outline around each follower is its election timer. A follower whose timer runs out tries to become the leader.",
        "왕관이 있는 m3이 리더입니다. 팔로워를 둘러싼 테두리는 선출 타이머입니다. 타이머가 만료된 팔로워는 스스로 리더가 되려고 합니다.",
      ],
      steps: 5,
      isRecorded: true,
    },
    "first-election": {
      title: [
        "First election",
        "첫 리더 선출",
      ],
      about: [
        "The members have just started. Each waits for a random election timeout of one to two seconds. m3 timed out first and sends a PreVote to check whether it could win.",
        "멤버들이 막 시작했습니다. 각자 1~2초 사이에서 무작위로 정한 선출 타임아웃만큼 리더를 기다립니다. m3의 타이머가 가장 먼저 만료되어, 사전 투표(PreVote)로 당선 가능성을 확인합니다.",
      ],
      steps: 3,
      isRecorded: true,
    },
  },
});

// Generated: ORRERY_REWRITE=1 cargo test -p orrery-presenter posters

Object.assign(globalThis, {
  posters: {
    "first-pod": {
      title: [
        "What is a pod?",
        "파드란 무엇일까요?",
      ],
      about: [
        "Start a small online shop, send it its first customer, and see what happens when it crashes.",
        "작은 쇼핑몰을 띄워 첫 손님을 받아 보고, 프로그램이 죽으면 어떻게 되는지 살펴봅니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0",
    },
    "first-node": {
      title: [
        "Where does a pod run?",
        "파드는 어디에서 실행될까요?",
      ],
      about: [
        "A pod runs on one computer. See who chooses it, and what becomes of the shop when that computer fails.",
        "파드는 컴퓨터 한 대에서 실행됩니다. 그 컴퓨터는 누가 고르는지, 고장 나면 쇼핑몰은 어떻게 되는지 살펴봅니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "first-manifest": {
      title: [
        "What is in a manifest?",
        "매니페스트에는 무엇이 들어 있을까요?",
      ],
      about: [
        "Write the shop down in a file, hand it to the cluster, and find out why a few spaces matter.",
        "쇼핑몰을 파일로 적어 클러스터에 적용해 보고, 공백 몇 칸이 왜 중요한지 알아봅니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "manifests": {
      title: [
        "What is in a manifest?",
        "매니페스트에는 무엇이 들어 있을까요?",
      ],
      about: [
        "Write the shop down in a file, hand it to the cluster, and find out why a few spaces matter.",
        "쇼핑몰을 파일로 적어 클러스터에 적용해 보고, 공백 몇 칸이 왜 중요한지 알아봅니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "first-deployment": {
      title: [
        "What if you delete a pod?",
        "파드를 삭제하면 어떻게 될까요?",
      ],
      about: [
        "A pod on its own stays deleted. Ask for three copies of the shop instead, and try to get rid of one.",
        "단독으로 만든 파드는 지우면 끝입니다. 이번에는 쇼핑몰 3개를 유지해 달라고 한 뒤 하나를 지워 봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.0.1",
    },
    "first-events": {
      title: [
        "Why does this pod not start?",
        "이 파드는 왜 뜨지 않을까요?",
      ],
      about: [
        "The shop is down for two different reasons. Find each of them in the events and the logs.",
        "쇼핑몰이 서로 다른 두 가지 이유로 뜨지 않습니다. 이벤트와 로그에서 원인을 하나씩 찾아봅니다.",
      ],
      steps: 5,
      view: "placement",
      map: "1.1.0.0.1",
    },
    "first-service": {
      title: [
        "How do requests find a pod?",
        "요청은 파드를 어떻게 찾아갈까요?",
      ],
      about: [
        "Pods come and go, and their addresses with them. Give the shop one address that stays.",
        "파드가 바뀌면 주소도 바뀝니다. 쇼핑몰에 바뀌지 않는 주소를 하나 만들어 줍니다.",
      ],
      steps: 8,
      view: "network",
      map: "1.1.0.1.1",
    },
    "readiness": {
      title: [
        "When is a pod ready?",
        "파드는 언제 Ready 상태가 될까요?",
      ],
      about: [
        "We add a pod, and requests start to fail. Teach Kubernetes to ask the shop before it sends customers there.",
        "파드를 늘렸더니 요청이 실패합니다. 손님을 보내기 전에 쿠버네티스가 쇼핑몰에 먼저 물어보게 만듭니다.",
      ],
      steps: 6,
      view: "app",
      map: "1.1.0.0.1",
    },
    "liveness": {
      title: [
        "What if the app hangs?",
        "앱이 먹통이 되면 어떻게 될까요?",
      ],
      about: [
        "A program can be running and still answer nothing. Have it restarted, without killing one that is only slow to start.",
        "실행 중인데도 응답하지 않는 프로그램을 자동으로 재시작합니다. 시작이 느릴 뿐인 프로그램은 죽이지 않아야 합니다.",
      ],
      steps: 6,
      view: "app",
      map: "1.1.0.0.1",
    },
    "settings": {
      title: [
        "Where do settings go?",
        "설정은 어디에 둘까요?",
      ],
      about: [
        "Move a banner and a password out of the manifest, and find out when a running pod sees a change.",
        "배너 문구와 비밀번호를 매니페스트 밖으로 옮기고, 바꾼 값이 실행 중인 파드에 언제 반영되는지 알아봅니다.",
      ],
      steps: 9,
      view: "files",
      map: "1.1.0.1.1",
    },
    "requests-limits": {
      title: [
        "How many pods fit on a node?",
        "노드 하나에 파드가 몇 개 들어갈까요?",
      ],
      about: [
        "The scheduler does not know what your program needs until you tell it. Book CPU and memory, and set a ceiling.",
        "프로그램에 무엇이 얼마나 필요한지 알려 주지 않으면 스케줄러는 모릅니다. CPU와 메모리를 예약하고 상한을 정해 봅니다.",
      ],
      steps: 5,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "rolling-update": {
      title: [
        "How does an update roll out?",
        "업데이트는 어떻게 진행될까요?",
      ],
      about: [
        "A new version needs new pods. Replace them without closing the shop, and choose how fast.",
        "새 버전에는 새 파드가 필요합니다. 쇼핑몰을 멈추지 않고 파드를 교체하고, 교체 속도도 조절해 봅니다.",
      ],
      steps: 7,
      view: "app",
      map: "1.1.0.1.2",
    },
    "rollback": {
      title: [
        "What if the release is broken?",
        "새 버전에 문제가 있으면 어떻게 할까요?",
      ],
      about: [
        "A rollout can succeed and still take the shop down. Go back to what worked, and stop the next bad version early.",
        "롤아웃이 성공해도 쇼핑몰은 멈출 수 있습니다. 정상 버전으로 되돌리고, 다음번에는 잘못된 버전을 일찍 막아 봅니다.",
      ],
      steps: 6,
      view: "app",
      map: "1.1.0.1.2",
    },
    "rollout": {
      title: [
        "What if the release is broken?",
        "새 버전에 문제가 있으면 어떻게 할까요?",
      ],
      about: [
        "A rollout can succeed and still take the shop down. Go back to what worked, and stop the next bad version early.",
        "롤아웃이 성공해도 쇼핑몰은 멈출 수 있습니다. 정상 버전으로 되돌리고, 다음번에는 잘못된 버전을 일찍 막아 봅니다.",
      ],
      steps: 6,
      view: "app",
      map: "1.1.0.1.2",
    },
    "pod-stop": {
      title: [
        "How does a pod stop?",
        "파드는 어떻게 종료될까요?",
      ],
      about: [
        "Even a planned stop can lose requests. See why, and let a pod leave without anybody noticing.",
        "계획된 종료에서도 요청이 실패할 수 있습니다. 그 이유를 알아보고, 손님이 눈치채지 못하게 파드를 종료해 봅니다.",
      ],
      steps: 7,
      view: "app",
      map: "1.1.0.1.1",
    },
    "shutdown": {
      title: [
        "How does a pod stop?",
        "파드는 어떻게 종료될까요?",
      ],
      about: [
        "Even a planned stop can lose requests. See why, and let a pod leave without anybody noticing.",
        "계획된 종료에서도 요청이 실패할 수 있습니다. 그 이유를 알아보고, 손님이 눈치채지 못하게 파드를 종료해 봅니다.",
      ],
      steps: 7,
      view: "app",
      map: "1.1.0.1.1",
    },
    "no-dropped-requests": {
      title: [
        "Update without dropping a request",
        "요청을 하나도 놓치지 않고 업데이트하기",
      ],
      about: [
        "Put it all together: turn a fragile Deployment into one that you can update while customers are shopping.",
        "지금까지 배운 것을 모아, 허술한 디플로이먼트를 손님이 쇼핑하는 중에도 업데이트할 수 있게 고칩니다.",
      ],
      steps: 7,
      view: "app",
      map: "1.1.0.0.1",
    },
    "first-namespace": {
      title: [
        "Where does a test shop go?",
        "테스트용 쇼핑몰은 어디에 둘까요?",
      ],
      about: [
        "Run a second shop from the same file, try a new version there, and clear it away with one command.",
        "같은 파일로 쇼핑몰을 하나 더 띄워 새 버전을 시험하고, 명령 하나로 정리합니다.",
      ],
      steps: 5,
      view: "terminal",
      map: "1.1.0.1.1",
    },
    "namespaces": {
      title: [
        "Where does a test shop go?",
        "테스트용 쇼핑몰은 어디에 둘까요?",
      ],
      about: [
        "Run a second shop from the same file, try a new version there, and clear it away with one command.",
        "같은 파일로 쇼핑몰을 하나 더 띄워 새 버전을 시험하고, 명령 하나로 정리합니다.",
      ],
      steps: 5,
      view: "terminal",
      map: "1.1.0.1.1",
    },
    "first-shop": {
      title: [
        "Can you open a shop from an empty file?",
        "빈 파일에서 쇼핑몰을 열 수 있을까요?",
      ],
      about: [
        "Write a Deployment and a Service yourself, and let in a customer from outside the cluster.",
        "디플로이먼트와 서비스를 직접 작성하고, 클러스터 밖에서 오는 손님을 받아 봅니다.",
      ],
      steps: 5,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "roles": {
      title: [
        "How does a master differ from a worker?",
        "마스터와 워커는 무엇이 다를까요?",
      ],
      about: [
        "Find out what runs on each kind of machine, and then choose the machine for a pod yourself.",
        "머신마다 무엇이 실행되는지 살펴보고, 파드를 실행할 머신을 직접 골라 봅니다.",
      ],
      steps: 6,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "one-command": {
      title: [
        "How does one command become two web servers?",
        "명령 하나가 어떻게 웹 서버 두 개가 될까요?",
      ],
      about: [
        "Start the components one at a time, and see how far a Deployment gets without each.",
        "컴포넌트를 하나씩 켜면서 디플로이먼트가 어디까지 진행되는지 확인합니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.0",
    },
    "one-door": {
      title: [
        "Who talks to etcd?",
        "etcd에는 누가 접속할까요?",
      ],
      about: [
        "Follow the components' connections, then take the API server away and see what still works.",
        "컴포넌트가 어디에 접속하는지 따라가 보고, API 서버를 내린 뒤 무엇이 계속 동작하는지 확인합니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.1",
    },
    "machines": {
      title: [
        "Who starts the control plane?",
        "컨트롤 플레인은 누가 띄울까요?",
      ],
      about: [
        "Log in to the master to see how its components run, and start a pod of your own in the same way.",
        "마스터에 접속해 컴포넌트가 어떻게 실행되는지 살펴보고, 같은 방식으로 파드를 직접 띄워 봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.0",
    },
    "rest": {
      title: [
        "Can curl do what kubectl does?",
        "kubectl이 하는 일을 curl로도 할 수 있을까요?",
      ],
      about: [
        "Read and create objects with plain HTTP requests, and resolve a conflict with another writer.",
        "HTTP 요청만으로 오브젝트를 조회하고 만든 뒤, 다른 사람의 변경과 생긴 충돌을 해결해 봅니다.",
      ],
      steps: 9,
      view: "placement",
      map: "1.1.0.1",
    },
    "keys": {
      title: [
        "What does Kubernetes keep in etcd?",
        "쿠버네티스는 etcd에 무엇을 저장할까요?",
      ],
      about: [
        "Look at the cluster's database directly, and find the objects that you know from kubectl.",
        "클러스터의 데이터베이스를 직접 열어 kubectl로 보던 오브젝트를 찾아봅니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0",
    },
    "election": {
      title: [
        "When does etcd hold an election?",
        "etcd는 언제 리더를 새로 뽑을까요?",
      ],
      about: [
        "Crash the leader of three etcd members, and see how the others choose a new one.",
        "etcd 멤버 셋 중 리더를 강제 종료하고, 남은 멤버가 새 리더를 뽑는 과정을 봅니다.",
      ],
      steps: 7,
      view: "raft",
      map: "3.3.0",
    },
    "quorum": {
      title: [
        "How many members does a write need?",
        "쓰기가 성공하려면 멤버가 몇 대 살아 있어야 할까요?",
      ],
      about: [
        "Take etcd members away one by one, and find out when writes stop.",
        "etcd 멤버를 하나씩 중지하면서 언제 쓰기가 멈추는지 알아봅니다.",
      ],
      steps: 7,
      view: "raft",
      map: "3.3.0",
    },
    "successor": {
      title: [
        "Who succeeds a dead leader?",
        "리더가 죽으면 누가 새 리더가 될까요?",
      ],
      about: [
        "See which of several unequal logs can win an election, then cast the deciding vote yourself.",
        "로그가 서로 다른 멤버 중 누가 선출될 수 있는지 보고, 당락을 가르는 한 표를 직접 던져 봅니다.",
      ],
      steps: 10,
      view: "raft",
      map: "5.5.0",
    },
    "old-leader": {
      title: [
        "What happens when a lost leader returns?",
        "사라졌던 리더가 돌아오면 어떻게 될까요?",
      ],
      about: [
        "Cut the etcd leader off in the middle of a write, then let it back in.",
        "쓰기를 처리하려는 etcd 리더를 네트워크에서 떼어 냈다가 다시 연결해 봅니다.",
      ],
      steps: 8,
      view: "raft",
      map: "3.3.0",
    },
    "members": {
      title: [
        "How many members should etcd have?",
        "etcd 멤버는 몇 대가 적당할까요?",
      ],
      about: [
        "Compare what three and four members survive, then replace a master's member that has lost its data.",
        "3대 구성과 4대 구성이 장애를 몇 대까지 견디는지 비교하고, 데이터를 잃은 마스터의 멤버를 교체해 봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "3.3.0.0",
    },
    "backup": {
      title: [
        "What does restoring a snapshot do?",
        "스냅샷을 복원하면 어떻게 될까요?",
      ],
      about: [
        "Back etcd up, restore it on three masters, and recover a namespace that was deleted by mistake.",
        "etcd를 백업해 마스터 3대에 복원해 보고, 실수로 지운 네임스페이스를 되살립니다.",
      ],
      steps: 8,
      view: "placement",
      map: "3.3.0.2",
    },
    "gates": {
      title: [
        "What does the API server check, and in which order?",
        "API 서버는 무엇을 어떤 순서로 검사할까요?",
      ],
      about: [
        "Send one bad pod through the API server's checks, and then give a user just enough access.",
        "문제가 있는 파드로 API 서버의 검사 단계를 하나씩 확인하고, 사용자에게 꼭 필요한 권한만 부여해 봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.0",
    },
    "leaders": {
      title: [
        "Which master is in charge?",
        "마스터가 3대이면 리더는 누구일까요?",
      ],
      about: [
        "Find out how three masters share the work, and move one job to another master.",
        "마스터 세 대가 일을 어떻게 나누는지 알아보고, 그중 한 가지 일을 다른 마스터로 옮겨 봅니다.",
      ],
      steps: 7,
      view: "placement",
      map: "3.3.0.0",
    },
    "filter": {
      title: [
        "How does the scheduler choose a node?",
        "스케줄러는 노드를 어떻게 고를까요?",
      ],
      about: [
        "Predict where a pod lands, make room for one that fits nowhere, and then be the scheduler.",
        "파드가 배치될 노드를 예상하고, 들어갈 곳이 없는 파드에 자리를 만든 뒤, 직접 스케줄러가 되어 봅니다.",
      ],
      steps: 9,
      view: "placement",
      map: "1.1.0.1.1.1",
    },
    "steer": {
      title: [
        "How do you steer a pod to the right node?",
        "파드를 원하는 노드로 보내려면 어떻게 할까요?",
      ],
      about: [
        "See what taints, selectors and volumes do to placement, and then put a database on separate SSD nodes.",
        "테인트, 셀렉터, 볼륨이 배치에 미치는 영향을 확인하고, 데이터베이스를 서로 다른 SSD 노드에 배치해 봅니다.",
      ],
      steps: 5,
      view: "placement",
      map: "1.1.0.0.0.0",
    },
    "loops": {
      title: [
        "What stops when the controllers stop?",
        "컨트롤러가 멈추면 무엇이 멈출까요?",
      ],
      about: [
        "Take away the scheduler, then the controller manager, and then find one controller that does not run.",
        "스케줄러와 컨트롤러 매니저를 차례로 멈춰 보고, 동작하지 않는 컨트롤러 하나를 찾아 되살립니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "accounts": {
      title: [
        "Who is a pod to the API server?",
        "API 서버는 파드를 누구로 인식할까요?",
      ],
      about: [
        "Follow a service account's token into a pod, and find out what it is good for.",
        "서비스 어카운트의 토큰이 파드에 전달되는 과정을 살펴보고, 그 토큰으로 무엇을 할 수 있는지 알아봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.0",
    },
    "silent-node": {
      title: [
        "How long does a dead node keep its pods?",
        "노드가 꺼지면 파드는 언제 교체될까요?",
      ],
      about: [
        "Switch off a worker, guess what the cluster does, and then make it act sooner.",
        "워커 한 대를 끄고 클러스터가 어떻게 반응할지 예상해 봅니다. 그런 다음 더 빨리 복구되도록 직접 바꿔 봅니다.",
      ],
      steps: 9,
      view: "placement",
      map: "3.3.0.1.1.1",
    },
    "cloud-loops": {
      title: [
        "What does cloud-controller-manager do?",
        "cloud-controller-manager는 무슨 일을 할까요?",
      ],
      about: [
        "Delete an instance, stop the component that talks to the cloud, and find out which work depends on it.",
        "인스턴스를 삭제하고 클라우드 연동 컴포넌트를 중지해 보면서, 어떤 일이 이 컴포넌트에 달려 있는지 알아봅니다.",
      ],
      steps: 9,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "kubelet": {
      title: [
        "Which containers does the kubelet restart?",
        "kubelet은 어떤 컨테이너를 재시작할까요?",
      ],
      about: [
        "Stop and break containers on a node, and see what its kubelet does about each.",
        "노드의 컨테이너를 멈추고 고장 내 보면서 kubelet이 어떻게 대응하는지 알아봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.0",
    },
    "runtime": {
      title: [
        "What runs between the kubelet and a container?",
        "kubelet과 컨테이너 사이에는 무엇이 있을까요?",
      ],
      about: [
        "Look under the pods on a containerd node and a Docker node, and then reconnect a kubelet to its runtime.",
        "containerd 노드와 도커 노드에서 파드 아래의 구조를 살펴보고, 끊어진 kubelet과 런타임을 다시 연결합니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.0.1",
    },
    "pod-network": {
      title: [
        "Who connects pods across nodes?",
        "서로 다른 노드의 파드는 누가 연결할까요?",
      ],
      about: [
        "Build a cluster from empty machines, and find out what it takes for one pod to reach another.",
        "빈 머신으로 클러스터를 만들면서, 파드끼리 통신하려면 무엇이 필요한지 알아봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.0.0.0.0",
    },
    "proxy": {
      title: [
        "What does kube-proxy do for a request?",
        "kube-proxy는 요청에 어떻게 관여할까요?",
      ],
      about: [
        "Remove kube-proxy from under a working Service, put it back, and then write the list of pods that it reads.",
        "잘 동작하는 서비스에서 kube-proxy를 없앴다가 복구하고, kube-proxy가 읽는 파드 목록을 직접 작성해 봅니다.",
      ],
      steps: 9,
      view: "network",
      map: "1.1.0.2.1",
    },
    "cluster-ip": {
      title: [
        "What does kube-proxy do for a request?",
        "kube-proxy는 요청에 어떻게 관여할까요?",
      ],
      about: [
        "Remove kube-proxy from under a working Service, put it back, and then write the list of pods that it reads.",
        "잘 동작하는 서비스에서 kube-proxy를 없앴다가 복구하고, kube-proxy가 읽는 파드 목록을 직접 작성해 봅니다.",
      ],
      steps: 9,
      view: "network",
      map: "1.1.0.2.1",
    },
    "sidecar": {
      title: [
        "What do the containers of a pod share?",
        "한 파드의 컨테이너들은 무엇을 공유할까요?",
      ],
      about: [
        "Put a helper beside a web server, and find out what the two have in common.",
        "웹 서버의 파드에 보조 컨테이너를 추가하고, 둘이 무엇을 함께 쓰는지 알아봅니다.",
      ],
      steps: 6,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "replicas": {
      title: [
        "Which pods does a ReplicaSet count?",
        "레플리카셋은 어떤 파드를 셀까요?",
      ],
      about: [
        "Change a pod's label, take a faulty pod out of service, and then keep the count yourself.",
        "파드의 레이블을 바꿔 보고, 문제가 생긴 파드를 격리한 뒤, 파드 개수를 직접 맞춰 봅니다.",
      ],
      steps: 9,
      view: "placement",
      map: "1.1.0.1.2",
    },
    "helm": {
      title: [
        "What does Helm remember about a release?",
        "Helm은 릴리스에 대해 무엇을 기억할까요?",
      ],
      about: [
        "Install a chart, upgrade it, roll it back, and see where Helm keeps the history.",
        "차트를 설치하고 업그레이드한 뒤 롤백해 보면서 Helm이 이력을 어디에 보관하는지 확인합니다.",
      ],
      steps: 6,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "node-port": {
      title: [
        "How does a request from outside reach a pod?",
        "외부의 요청은 어떻게 파드에 도달할까요?",
      ],
      about: [
        "Open a Service to your workstation, try it on different nodes, and publish a second application.",
        "서비스를 작업 PC에 공개해 여러 노드로 접속해 보고, 두 번째 애플리케이션을 직접 공개합니다.",
      ],
      steps: 7,
      view: "network",
      map: "1.1.0.1.0",
    },
    "balancer": {
      title: [
        "Where does a LoadBalancer get its address?",
        "LoadBalancer의 주소는 어디에서 올까요?",
      ],
      about: [
        "Ask for a load balancer on your own machines, and reach it from outside the cluster.",
        "직접 구축한 클러스터에서 로드 밸런서를 요청하고, 클러스터 밖에서 접속해 봅니다.",
      ],
      steps: 6,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "dns": {
      title: [
        "By which names can a pod find a Service?",
        "파드는 어떤 이름으로 서비스를 찾을까요?",
      ],
      about: [
        "Call a database by three names, and connect an application in another namespace to it.",
        "데이터베이스를 세 가지 이름으로 호출해 보고, 다른 네임스페이스의 애플리케이션을 연결합니다.",
      ],
      steps: 7,
      view: "network",
      map: "1.1.0.1.2",
    },
    "resource-quota": {
      title: [
        "What happens to pods that exceed a quota?",
        "쿼터를 넘는 파드는 어떻게 될까요?",
      ],
      about: [
        "Give a namespace a budget, ask for more than it allows, and make the workload fit.",
        "네임스페이스에 한도를 정하고 그보다 많이 요청해 본 뒤, 워크로드를 한도에 맞춥니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "metrics": {
      title: [
        "Which pod uses the most memory?",
        "어느 파드가 메모리를 가장 많이 쓸까요?",
      ],
      about: [
        "Follow a measurement from the container to `kubectl top`, and use it to find the hungriest pod.",
        "측정값이 컨테이너에서 `kubectl top`까지 전달되는 과정을 살펴보고, 메모리를 가장 많이 쓰는 파드를 찾습니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.4",
    },
    "logs": {
      title: [
        "How long do a pod's logs last?",
        "파드의 로그는 언제까지 남을까요?",
      ],
      about: [
        "Restart a container, delete its pod, and then recover a line that `kubectl logs` cannot show.",
        "컨테이너를 재시작하고 파드를 삭제해 본 다음, `kubectl logs`로는 볼 수 없는 로그 한 줄을 찾아냅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.2",
    },
    "keep-alive": {
      title: [
        "Why do new pods get no requests?",
        "새 파드에는 왜 요청이 가지 않을까요?",
      ],
      about: [
        "A Service balances connections, not requests. See what that does to updates and scaling, and what helps.",
        "서비스는 요청이 아니라 연결을 분산합니다. 이것이 업데이트와 스케일링에 미치는 영향과 해결 방법을 알아봅니다.",
      ],
      steps: 6,
      view: "app",
      map: "1.1.0.1.1",
    },
    "bad-probes": {
      title: [
        "Can a probe cause an outage?",
        "프로브가 장애를 일으킬 수도 있을까요?",
      ],
      about: [
        "Strict probes restart busy pods and take working ones out of service. Tune them to tell busy from broken.",
        "엄격한 프로브는 바쁜 파드를 재시작하고 멀쩡한 파드를 서비스에서 뺍니다. 과부하와 고장을 구분하도록 조정해 봅니다.",
      ],
      steps: 7,
      view: "app",
      map: "1.1.0.1.2",
    },
    "throttling": {
      title: [
        "Why is a half-idle pod slow?",
        "CPU가 절반이나 남는데 왜 느릴까요?",
      ],
      about: [
        "A CPU limit can slow an app that uses only half of it. A small CPU request does the same on a busy node.",
        "CPU 제한의 절반만 쓰는 앱도 그 제한 때문에 느려질 수 있습니다. 부하가 큰 노드에서는 작은 CPU 요청도 원인이 됩니다.",
      ],
      steps: 5,
      view: "app",
      map: "1.1.0.1.1",
    },
    "autoscaler-lag": {
      title: [
        "Can an autoscaler keep up with a spike?",
        "오토스케일러는 트래픽 급증을 따라갈 수 있을까요?",
      ],
      about: [
        "Let Kubernetes add pods when the load rises, see how late they come, and keep enough in reserve.",
        "부하가 늘면 파드가 자동으로 추가되게 하고, 얼마나 늦는지 확인한 뒤 여유 용량을 확보해 봅니다.",
      ],
      steps: 8,
      view: "app",
      map: "1.1.0.0.0.1",
    },
    "drain": {
      title: [
        "How do you take a node out of service?",
        "점검할 노드는 어떻게 비울까요?",
      ],
      about: [
        "Drain a node for maintenance, and keep the shop open with a disruption budget.",
        "노드를 드레인하고, 그동안에도 쇼핑몰이 멈추지 않도록 PodDisruptionBudget으로 보호합니다.",
      ],
      steps: 7,
      view: "app",
      map: "1.1.0.3.0",
    },
    "lost-zone": {
      title: [
        "What if a whole zone goes down?",
        "가용 영역 하나가 통째로 멈추면 어떻게 될까요?",
      ],
      about: [
        "Spread the replicas over zones, and see what a lost zone still costs.",
        "레플리카를 여러 영역에 분산하고, 그래도 남는 피해가 무엇인지 확인합니다.",
      ],
      steps: 7,
      view: "app",
      map: "1.1.0.2.0.2.0",
    },
    "canary": {
      title: [
        "How do you try a release on a few requests?",
        "새 버전을 일부 요청에만 시험할 수 있을까요?",
      ],
      about: [
        "Run a canary beside the stable version, so that a bug reaches only a share of the traffic.",
        "안정 버전과 함께 카나리를 띄워, 버그가 있어도 트래픽의 일부만 영향을 받게 합니다.",
      ],
      steps: 6,
      view: "app",
      map: "1.1.0.2.2",
    },
    "blue-green": {
      title: [
        "How do you switch versions all at once?",
        "버전을 한 번에 전환하려면 어떻게 할까요?",
      ],
      about: [
        "Run the new version beside the old one, test it, and move the users by changing one label.",
        "새 버전을 기존 버전과 함께 띄워 테스트한 뒤, 레이블 하나만 바꿔 사용자를 옮깁니다.",
      ],
      steps: 6,
      view: "app",
      map: "1.1.0.1.2",
    },
    "stress-test": {
      title: [
        "Will your manifest survive?",
        "내 매니페스트는 장애를 견딜까요?",
      ],
      about: [
        "Put a manifest through rollouts, drains and outages before production does, and fix what fails.",
        "운영 환경에서 겪기 전에 매니페스트를 롤아웃, 드레인, 장애 상황으로 테스트하고 문제를 고칩니다.",
      ],
      steps: 6,
      view: "app",
      map: "1.1.0.1.1",
    },
    "root-cause": {
      title: [
        "How does a failure travel through three tiers?",
        "장애는 세 티어를 거쳐 어떻게 번질까요?",
      ],
      about: [
        "Follow an error from the users back to the database, and keep a probe from making it worse.",
        "사용자가 받은 오류를 데이터베이스까지 추적하고, 프로브가 장애를 키우지 않게 고칩니다.",
      ],
      steps: 6,
      view: "app",
      map: "1.1.0.3.3",
    },
    "two-steps": {
      title: [
        "Why do some changes need two releases?",
        "왜 어떤 변경은 두 번에 나눠 배포할까요?",
      ],
      about: [
        "Move the shop to another port. Both versions are correct, but the step between them loses requests.",
        "쇼핑몰의 포트를 바꿉니다. 두 버전 모두 정상인데도 넘어가는 도중에 요청이 실패합니다.",
      ],
      steps: 5,
      view: "app",
      map: "1.1.0.1.1",
    },
    "volumes": {
      title: [
        "Where can a pod keep its files?",
        "파드의 파일은 어디에 보관할까요?",
      ],
      about: [
        "Lose a file twice, then keep it on a PersistentVolume.",
        "파일을 두 번 잃어 본 뒤, 퍼시스턴트볼륨에 보관합니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.1",
    },
    "storage-classes": {
      title: [
        "Who creates the disk for a claim?",
        "클레임의 디스크는 누가 만들까요?",
      ],
      about: [
        "Let a StorageClass create disks on demand, and decide what happens to them afterwards.",
        "스토리지클래스로 필요할 때 디스크를 만들고, 다 쓴 디스크를 어떻게 할지 정합니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.0",
    },
    "statefulset": {
      title: [
        "What if each pod needs an identity?",
        "파드를 하나하나 구별해야 한다면?",
      ],
      about: [
        "A StatefulSet gives each pod a name and a disk that its replacement inherits.",
        "스테이트풀셋의 파드는 교체되어도 같은 이름과 같은 디스크를 이어받습니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.3.1",
    },
    "jobs": {
      title: [
        "How do you run work that ends?",
        "끝이 있는 작업은 어떻게 실행할까요?",
      ],
      about: [
        "A Job runs pods until they succeed, and a CronJob starts Jobs on a schedule.",
        "잡은 성공할 때까지 파드를 실행하고, 크론잡은 정해진 시각에 잡을 만듭니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "daemonset": {
      title: [
        "How do you run one pod on every node?",
        "노드마다 파드를 하나씩 실행하려면?",
      ],
      about: [
        "A DaemonSet follows the nodes, and tolerations let it onto the reserved ones.",
        "데몬셋은 노드에 맞춰 파드를 만들고, 톨러레이션이 있으면 전용 노드에도 들어갑니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.1.1.0",
    },
    "init-containers": {
      title: [
        "What runs before and beside your app?",
        "앱보다 먼저, 또는 앱과 함께 실행하려면?",
      ],
      about: [
        "Init containers prepare a pod. Sidecars keep running, and still let a Job finish.",
        "초기화 컨테이너는 파드를 준비합니다. 사이드카는 계속 실행되면서도 잡의 완료를 막지 않습니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0",
    },
    "priorities": {
      title: [
        "Which pod runs when the cluster is full?",
        "클러스터가 가득 차면 어느 파드가 실행될까요?",
      ],
      about: [
        "A PriorityClass moves a pod up the scheduler's queue, and can remove other pods to make room.",
        "우선순위가 높은 파드는 먼저 스케줄링되고, 다른 파드를 내보내 자리를 만들 수도 있습니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.3.3",
    },
    "ingress-rules": {
      title: [
        "How does an Ingress route a request?",
        "인그레스는 요청을 어떻게 나눠 보낼까요?",
      ],
      about: [
        "Put three Services behind one address, and choose between them by host name and path.",
        "서비스 세 개를 주소 하나로 공개하고, 호스트 이름과 경로에 따라 요청을 나눕니다.",
      ],
      steps: 7,
      view: "app",
      map: "1.1.0.3",
    },
    "gateway-migration": {
      title: [
        "How do you move from Ingress to Gateway API?",
        "인그레스에서 Gateway API로 어떻게 옮길까요?",
      ],
      about: [
        "Build a Gateway beside the old Ingress controller, and move two sites over one at a time.",
        "기존 인그레스 컨트롤러와 별도로 게이트웨이를 만들고, 사이트 두 개를 하나씩 옮깁니다.",
      ],
      steps: 7,
      view: "app",
      map: "1.1.0.3",
    },
    "network-policy": {
      title: [
        "Which pods may talk to each other?",
        "어떤 파드끼리 통신할 수 있을까요?",
      ],
      about: [
        "Close a namespace with a NetworkPolicy, then open only the connections that are needed.",
        "네트워크 정책으로 네임스페이스를 닫은 다음, 필요한 연결만 하나씩 엽니다.",
      ],
      steps: 6,
      view: "placement",
      map: "1.1.0.4",
    },
    "security-context": {
      title: [
        "What may a container do?",
        "컨테이너의 권한은 어디까지일까요?",
      ],
      about: [
        "Take root and a writable disk away from a container, keep it working, and meet the restricted level.",
        "컨테이너에서 root 권한과 쓰기 권한을 빼고도 동작하게 만들고, restricted 수준을 통과시킵니다.",
      ],
      steps: 9,
      view: "placement",
      map: "1.1.0.1",
    },
    "kustomize": {
      title: [
        "How can one manifest serve two environments?",
        "매니페스트 하나로 두 환경을 운영할 수 있을까요?",
      ],
      about: [
        "Keep one base, and describe only what differs in staging and production, with Kustomize.",
        "Kustomize로 공통 부분은 베이스에 두고, 스테이징과 운영 환경에서 달라지는 부분만 적습니다.",
      ],
      steps: 6,
      view: "placement",
      map: "1.1.0.0",
    },
    "debug": {
      title: [
        "How do you debug a pod without a shell?",
        "셸이 없는 파드는 어떻게 디버깅할까요?",
      ],
      about: [
        "Bring your own tools with kubectl debug: into a running pod, into a copy of it, or onto a node.",
        "kubectl debug로 실행 중인 파드, 파드의 복사본, 노드에 필요한 도구를 넣어 봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.3",
    },
    "api-versions": {
      title: [
        "Why does an old manifest stop working?",
        "예전 매니페스트는 왜 적용되지 않을까요?",
      ],
      about: [
        "API versions are deprecated, then removed. Ask the cluster what it serves, and repair an old manifest.",
        "API 버전은 사용 중단 예고를 거쳐 제거됩니다. 클러스터가 제공하는 버전을 확인하고 예전 매니페스트를 고칩니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0",
    },
    "join-worker": {
      title: [
        "How does a machine become a node?",
        "머신은 어떻게 노드가 될까요?",
      ],
      about: [
        "Prepare a Linux machine, read kubeadm's errors, and join it to the cluster for good.",
        "리눅스 머신을 준비하고 kubeadm의 오류를 해결해서, 재부팅해도 문제없는 노드로 조인합니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.2.1.0.0",
    },
    "join-master": {
      title: [
        "How many masters do you need?",
        "마스터는 몇 대가 필요할까요?",
      ],
      about: [
        "Build a control plane that survives the loss of a machine, and see why two masters do not.",
        "머신 한 대가 꺼져도 동작하는 컨트롤 플레인을 만들고, 마스터 2대로는 왜 안 되는지 알아봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "3.1.0.0",
    },
    "kubeadm-upgrade": {
      title: [
        "In what order do you upgrade a cluster?",
        "클러스터는 어떤 순서로 업그레이드할까요?",
      ],
      about: [
        "Take a cluster from v1.35 to v1.36 with kubeadm, one machine at a time.",
        "kubeadm으로 머신을 한 대씩 업그레이드해 클러스터 버전을 v1.35에서 v1.36으로 올립니다.",
      ],
      steps: 9,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "etcd-space": {
      title: [
        "Why does etcd run out of space?",
        "etcd의 공간은 왜 부족해질까요?",
      ],
      about: [
        "Fill the cluster's database by editing one object, and then make it accept writes again.",
        "오브젝트 하나를 계속 수정해 클러스터의 데이터베이스를 가득 채운 다음, 다시 쓰기가 되도록 복구합니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.2",
    },
    "crd": {
      title: [
        "How do you add a kind of your own?",
        "새로운 kind는 어떻게 추가할까요?",
      ],
      about: [
        "Teach the cluster the kind Website, have it check each one, and see what a new kind does not do.",
        "클러스터에 Website라는 kind를 추가해 값을 검증하게 하고, kind만으로는 안 되는 일도 알아봅니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "operator": {
      title: [
        "What does an operator do?",
        "오퍼레이터는 어떤 일을 할까요?",
      ],
      about: [
        "Install a program that turns Websites into pods, follow its work, and see what happens when it stops.",
        "Website를 보고 파드를 띄워 주는 프로그램을 설치해 동작을 따라가 보고, 이 프로그램이 멈추면 어떻게 되는지 알아봅니다.",
      ],
      steps: 8,
      view: "placement",
      map: "1.1.0.0.1",
    },
    "closed-shop": {
      title: [
        "The shop does not answer",
        "응답하지 않는 쇼핑몰",
      ],
      about: [
        "Every pod is ready, and no request gets through.",
        "파드는 모두 Ready 상태인데 요청이 하나도 처리되지 않습니다.",
      ],
      steps: 1,
      view: "app",
      map: "3.3.0.1.1.2",
    },
    "no-endpoints": {
      title: [
        "Two ready pods, connection refused",
        "파드는 정상인데 연결 거부",
      ],
      about: [
        "The pods run, the name resolves, and every connection to the Service is refused.",
        "파드는 실행 중이고 이름도 조회되는데 서비스로 보낸 연결이 모두 거부됩니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2.1",
    },
    "some-requests-fail": {
      title: [
        "It works if you try again",
        "다시 시도하면 되는 요청",
      ],
      about: [
        "Some requests to a Service fail, and a retry often succeeds.",
        "서비스로 보낸 요청 중 일부가 실패하고, 다시 시도하면 성공하기도 합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2.2",
    },
    "never-ready": {
      title: [
        "Running, but never ready",
        "실행 중인데 준비되지 않는 파드",
      ],
      about: [
        "Two pods run without a crash, and neither gets any traffic.",
        "파드 2개가 멀쩡히 실행 중인데 트래픽을 전혀 받지 못합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1.2",
    },
    "endless-restarts": {
      title: [
        "The restarts never end",
        "끝나지 않는 재시작",
      ],
      about: [
        "A server restarts again and again, and its log shows no error.",
        "서버가 재시작을 반복하는데 로그에는 오류가 없습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2",
    },
    "no-names": {
      title: [
        "Bad address, everywhere",
        "어디를 호출해도 bad address",
      ],
      about: [
        "No pod can resolve any name, inside the cluster or outside.",
        "클러스터 안의 이름도, 밖의 이름도 파드에서 조회되지 않습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "one-namespace": {
      title: [
        "Names fail in one namespace",
        "한 네임스페이스에서만 안 되는 이름 조회",
      ],
      about: [
        "A name resolves from everywhere except the namespace that it belongs to.",
        "다른 곳에서는 조회되는 이름이 정작 자기 네임스페이스에서는 조회되지 않습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2.2",
    },
    "one-node": {
      title: [
        "It works from the other node",
        "다른 노드에서는 되는 접속",
      ],
      about: [
        "Two identical clients call the same Service, and only one gets an answer.",
        "똑같은 클라이언트 둘이 같은 서비스를 호출하는데 한쪽만 응답을 받습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2.2",
    },
    "ingress-404": {
      title: [
        "404 at the front door",
        "입구에서 돌아오는 404",
      ],
      about: [
        "Two healthy sites stand behind an ingress controller, which answers 404 for both.",
        "두 사이트 모두 정상인데 앞단의 인그레스 컨트롤러가 404만 응답합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2",
    },
    "route-unattached": {
      title: [
        "A route that leads nowhere",
        "연결되지 않는 라우트",
      ],
      about: [
        "One Gateway serves the home page and answers 404 for the shop, whose route looks just the same.",
        "같은 게이트웨이에서 홈페이지는 열리는데, 라우트를 똑같이 만든 쇼핑몰은 404가 나옵니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.3",
    },
    "image-pull": {
      title: [
        "The release that never starts",
        "시작되지 않는 릴리스",
      ],
      about: [
        "The Deployment was accepted, and both pods are in ImagePullBackOff.",
        "디플로이먼트는 생성됐는데 두 파드 모두 ImagePullBackOff 상태입니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "config-error": {
      title: [
        "No greeting, and no logs",
        "인사말도 로그도 없는 파드",
      ],
      about: [
        "A pod has a node and an image, and stops at CreateContainerConfigError.",
        "노드도 정해졌고 이미지도 있는데 파드가 CreateContainerConfigError에서 멈춰 있습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1",
    },
    "database-crashes": {
      title: [
        "The database keeps crashing",
        "계속 죽는 데이터베이스",
      ],
      about: [
        "PostgreSQL exits moments after every start.",
        "PostgreSQL이 시작하자마자 종료되기를 반복합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2",
    },
    "oom-killed": {
      title: [
        "Killed on an idle node",
        "한가한 노드에서 죽는 컨테이너",
      ],
      about: [
        "A container is OOMKilled at every start, on a node with memory to spare.",
        "노드에 메모리가 남아 있는데 컨테이너가 시작할 때마다 OOMKilled로 종료됩니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1",
    },
    "stuck-in-init": {
      title: [
        "Stuck at Init:0/1",
        "Init:0/1에서 멈춘 파드",
      ],
      about: [
        "The pods are scheduled, nothing crashes, and the web server never starts.",
        "파드는 스케줄링됐고 죽는 컨테이너도 없는데 웹 서버가 시작되지 않습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.3",
    },
    "endless-job": {
      title: [
        "The Job that never ends",
        "끝나지 않는 잡",
      ],
      about: [
        "A Job with a few seconds of work stays at 0/1 completions.",
        "몇 초면 끝날 잡의 완료 수가 계속 0/1입니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1",
    },
    "wrong-page": {
      title: [
        "The shop shows the wrong page",
        "엉뚱한 페이지를 보여 주는 쇼핑몰",
      ],
      about: [
        "A small update succeeded, and the shop has not been the same since.",
        "작은 업데이트가 성공한 뒤로 쇼핑몰이 달라졌습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.0.1",
    },
    "still-pending": {
      title: [
        "Still Pending",
        "여전히 Pending",
      ],
      about: [
        "Two pods wait for a node, while the only worker is almost idle.",
        "하나뿐인 워커는 한가한데 파드 2개가 노드를 배정받지 못합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.2.1",
    },
    "pending-again": {
      title: [
        "Pending beside an empty node",
        "빈 노드를 두고 Pending",
      ],
      about: [
        "A node was bought for one workload, and that workload cannot get onto it.",
        "전용으로 마련한 노드에 정작 그 워크로드가 배치되지 않습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.1.0.0",
    },
    "rollout-stalls": {
      title: [
        "The rollout that stands still",
        "멈춰 버린 롤아웃",
      ],
      about: [
        "The old pods are healthy, the new image is fine, and the update gets nowhere.",
        "기존 파드도 새 이미지도 정상인데 업데이트가 진행되지 않습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.1.1.1",
    },
    "replicas-missing": {
      title: [
        "Two replicas are missing",
        "사라진 레플리카 2개",
      ],
      about: [
        "A Deployment wants four pods and has two, and the others are not even Pending.",
        "디플로이먼트는 파드 4개를 원하는데 2개뿐이고, 나머지는 Pending으로도 보이지 않습니다.",
      ],
      steps: 1,
      view: "app",
      map: "1.1.0.1.1",
    },
    "claim-pending": {
      title: [
        "The claim stays Pending",
        "Pending에 멈춘 클레임",
      ],
      about: [
        "An application that ran in another cluster never gets its disk in this one.",
        "다른 클러스터에서 잘 돌던 애플리케이션이 이 클러스터에서는 디스크를 받지 못합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.1.0.0",
    },
    "unknown-target": {
      title: [
        "The autoscaler shows unknown",
        "unknown만 표시하는 오토스케일러",
      ],
      about: [
        "A busy pod stays alone, and its autoscaler has no number to show.",
        "파드는 쉴 새 없이 일하는데 오토스케일러는 수치를 읽지 못하고 파드도 늘리지 않습니다.",
      ],
      steps: 1,
      view: "app",
      map: "1.1.0.1.0",
    },
    "forbidden": {
      title: [
        "The reporter is forbidden",
        "권한을 줬는데도 Forbidden",
      ],
      about: [
        "A pod was given permission to list pods, and the API server still refuses it.",
        "파드 목록을 조회할 권한을 줬는데도 API 서버가 요청을 거부합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.0.1",
    },
    "drain-hangs": {
      title: [
        "The drain never finishes",
        "끝나지 않는 드레인",
      ],
      about: [
        "A node is due for maintenance, and its pods will not leave.",
        "노드를 점검해야 하는데 파드가 노드에서 빠지지 않습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1.2",
    },
    "not-ready": {
      title: [
        "A node is NotReady",
        "NotReady가 된 노드",
      ],
      about: [
        "A worker's machine is up, and the cluster has given up on it.",
        "워커 머신은 켜져 있는데 클러스터는 이 노드를 쓰지 못합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "not-ready-again": {
      title: [
        "NotReady again",
        "또다시 NotReady",
      ],
      about: [
        "The same worker shows the same status, and the last fix does not apply.",
        "같은 워커에 같은 증상이 나타났지만 지난번 해결책은 통하지 않습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "kubectl-refused": {
      title: [
        "kubectl is refused",
        "연결을 거부당하는 kubectl",
      ],
      about: [
        "Every kubectl command fails, so the diagnosis has to do without it.",
        "kubectl 명령이 모두 실패하므로 kubectl 없이 원인을 찾아야 합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "no-events": {
      title: [
        "Pending, and no events",
        "이벤트 없는 Pending",
      ],
      about: [
        "New pods wait on an idle cluster, and nothing says why.",
        "클러스터는 한가한데 새 파드가 대기만 하고, 이유는 어디에도 나오지 않습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.2.0.0",
    },
    "scaling-ignored": {
      title: [
        "Scaled, and nothing happens",
        "스케일해도 늘지 않는 파드",
      ],
      about: [
        "kubectl confirms the new replica count, and no pod appears.",
        "kubectl은 레플리카 수를 바꿨다고 하는데 파드가 생기지 않습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1.1",
    },
    "writes-refused": {
      title: [
        "The cluster accepts no changes",
        "변경을 받지 않는 클러스터",
      ],
      about: [
        "Every `kubectl get` works, and nothing can be created.",
        "`kubectl get`은 모두 되는데 아무것도 만들 수 없습니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2",
    },
    "build-config": {
      title: [
        "A file and a password",
        "설정 파일과 비밀번호",
      ],
      about: [
        "Give a Deployment a file from a ConfigMap and an environment variable from a Secret.",
        "컨피그맵은 파일로, 시크릿은 환경 변수로 디플로이먼트에 전달합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1",
    },
    "build-cronjob": {
      title: [
        "A job for every night",
        "매일 밤 실행하는 잡",
      ],
      about: [
        "Create a CronJob with a time zone and a time limit, and try it without waiting for the night.",
        "시간대와 제한 시간을 지정한 크론잡을 만들고, 밤까지 기다리지 않고 테스트해 봅니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.0",
    },
    "build-sidecar": {
      title: [
        "A sidecar for a log file",
        "로그 파일을 내보내는 사이드카",
      ],
      about: [
        "Add a native sidecar that streams an application's log file from a shared volume.",
        "공유 볼륨에 있는 애플리케이션의 로그 파일을 출력하는 네이티브 사이드카를 추가합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.1",
    },
    "build-hardened": {
      title: [
        "A Deployment for a restricted namespace",
        "restricted 네임스페이스에 배포하기",
      ],
      about: [
        "Give a Deployment the security context and resources that it needs to run under the restricted Pod Security level.",
        "Pod Security의 restricted 수준에서 실행되도록 디플로이먼트에 보안 컨텍스트와 리소스를 지정합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.0",
    },
    "build-volume": {
      title: [
        "A volume that outlives its claim",
        "클레임을 지워도 남는 볼륨",
      ],
      about: [
        "Create a PersistentVolume for existing files, claim it, and serve the files from a Deployment.",
        "기존 파일을 퍼시스턴트볼륨으로 등록하고, 클레임으로 디플로이먼트에 마운트해 웹으로 제공합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.0",
    },
    "build-autoscaler": {
      title: [
        "An autoscaler that shrinks slowly",
        "천천히 줄이는 오토스케일러",
      ],
      about: [
        "Create a HorizontalPodAutoscaler that adds pods at once and waits ten minutes before it removes any.",
        "파드를 늘릴 때는 바로 늘리고, 줄일 때는 10분을 기다리는 HorizontalPodAutoscaler를 만듭니다.",
      ],
      steps: 1,
      view: "app",
      map: "1.1.0.2",
    },
    "build-placement": {
      title: [
        "A node for one team",
        "한 팀만 쓰는 전용 노드",
      ],
      about: [
        "Reserve a node with a taint and a label, and run a Deployment there and nowhere else.",
        "테인트와 레이블로 전용 노드를 만들고, 디플로이먼트를 그 노드에서만 실행합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.0.0",
    },
    "build-ingress": {
      title: [
        "A Service and an Ingress for the manual",
        "서비스와 인그레스로 매뉴얼 공개하기",
      ],
      about: [
        "Publish a Deployment under one host and one path prefix, with a Service and an Ingress.",
        "서비스와 인그레스를 만들어 디플로이먼트를 특정 호스트의 특정 경로에만 공개합니다.",
      ],
      steps: 1,
      view: "app",
      map: "1.1.0.2",
    },
    "build-route": {
      title: [
        "One Gateway, two Services",
        "게이트웨이 하나, 서비스 둘",
      ],
      about: [
        "Create a Gateway and an HTTPRoute that divide one site between two Services by path.",
        "게이트웨이와 HTTPRoute를 만들어 한 사이트의 요청을 경로에 따라 두 서비스로 나눕니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2",
    },
    "build-policy": {
      title: [
        "One client, one port",
        "클라이언트 하나, 포트 하나",
      ],
      about: [
        "Write a NetworkPolicy that admits one client from another namespace, on one port, and nothing more.",
        "다른 네임스페이스의 클라이언트 하나에만, 포트 하나만 열어 주는 네트워크 정책을 작성합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.5",
    },
    "build-role": {
      title: [
        "Just enough access to scale",
        "스케일링에 꼭 필요한 권한만",
      ],
      about: [
        "Create a ServiceAccount that can scale one Deployment and change nothing else.",
        "디플로이먼트 하나의 레플리카 수만 바꿀 수 있는 서비스 어카운트를 만듭니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0.2",
    },
    "build-snapshot": {
      title: [
        "A snapshot before the upgrade",
        "업그레이드 전 스냅샷",
      ],
      about: [
        "Save a snapshot of etcd on the master, and read its revision from the file.",
        "마스터에 etcd 스냅샷을 저장하고, 그 파일에서 리비전을 확인합니다.",
      ],
      steps: 1,
      view: "placement",
      map: "1.1.0",
    },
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
      view: "placement",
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
      view: "placement",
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
      view: "placement",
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
      view: "placement",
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
      map: "3.1.0.1.1.1-2",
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
      view: "placement",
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
      view: "placement",
      map: "1.1.1.0",
    },
    "components": {
      title: [
        "The components of a cluster",
        "클러스터의 컴포넌트",
      ],
      about: [
        "The control plane decides, and three programs on each worker carry it out.",
        "컨트롤 플레인이 결정하고, 워커마다 있는 프로그램 3개가 실행합니다.",
      ],
      steps: 7,
      view: "placement",
      map: "1.1.0.0.1",
      isRecorded: true,
    },
    "command-to-pod": {
      title: [
        "From one command to a running pod",
        "명령 하나가 파드가 되기까지",
      ],
      about: [
        "What each component does after kubectl creates a Deployment.",
        "kubectl로 디플로이먼트를 만든 뒤 각 컴포넌트가 하는 일입니다.",
      ],
      steps: 6,
      view: "placement",
      map: "1.1.1.0.0",
      isRecorded: true,
    },
    "api-server": {
      title: [
        "Inside the API server",
        "API 서버 내부",
      ],
      about: [
        "A write passes five gates on its way to etcd, and any of them can refuse it.",
        "쓰기 요청은 관문 5개를 지나 etcd에 저장되며, 어느 관문이든 요청을 거부할 수 있습니다.",
      ],
      steps: 4,
      view: "placement",
      map: "1.1.1.0.0",
      isRecorded: true,
    },
    "scheduler": {
      title: [
        "Inside the scheduler",
        "스케줄러 내부",
      ],
      about: [
        "Filters rule out nodes, and the best score among the rest wins.",
        "필터가 노드를 걸러 내고, 남은 노드 중 점수가 가장 높은 노드를 고릅니다.",
      ],
      steps: 4,
      view: "placement",
      map: "1.1.0.1.1.2.2",
      isRecorded: true,
    },
    "controller": {
      title: [
        "Inside a controller",
        "컨트롤러 내부",
      ],
      about: [
        "The ReplicaSet controller compares wanted with present pods, and acts on the difference.",
        "레플리카셋 컨트롤러는 목표 파드 수와 현재 파드 수를 비교해 차이를 없앱니다.",
      ],
      steps: 4,
      view: "placement",
      map: "1.1.0.1.2",
      isRecorded: true,
    },
    "etcd": {
      title: [
        "Inside etcd",
        "etcd 내부",
      ],
      about: [
        "Each object is one key, each write gets the next revision, and each change leaves as a watch event.",
        "오브젝트마다 키가 하나 있고, 쓰기마다 다음 리비전이 붙고, 변경은 watch 이벤트로 나갑니다.",
      ],
      steps: 5,
      view: "placement",
      map: "1.1.1.0.0",
      isRecorded: true,
    },
    "kubelet-start": {
      title: [
        "Inside the kubelet",
        "kubelet 내부",
      ],
      about: [
        "The kubelet builds a pod up: volumes, sandbox and network, init containers, containers and probes.",
        "kubelet은 볼륨, 샌드박스와 네트워크, 초기화 컨테이너, 컨테이너, 프로브 순서로 파드를 구성합니다.",
      ],
      steps: 4,
      view: "placement",
      map: "1.1.0.1",
      isRecorded: true,
    },
    "node-controller": {
      title: [
        "Inside the node controller",
        "노드 컨트롤러 내부",
      ],
      about: [
        "A lost node misses its heartbeats, becomes NotReady, and has its pod evicted.",
        "연결이 끊긴 노드는 하트비트가 멈추고, NotReady가 되고, 파드가 축출됩니다.",
      ],
      steps: 5,
      view: "placement",
      map: "1.1.0.1.0",
      isRecorded: true,
    },
    "deployment-rollout": {
      title: [
        "A Deployment’s rollout",
        "디플로이먼트의 롤아웃",
      ],
      about: [
        "A new ReplicaSet grows while the old one shrinks, within the band that the strategy allows.",
        "전략이 허용하는 범위 안에서 새 레플리카셋은 늘고 이전 레플리카셋은 줄어듭니다.",
      ],
      steps: 4,
      view: "placement",
      map: "1.1.0.2.2",
      isRecorded: true,
    },
    "service-types": {
      title: [
        "The types of Service",
        "서비스의 종류",
      ],
      about: [
        "ClusterIP, NodePort and LoadBalancer each add a way to reach the same pods.",
        "ClusterIP, NodePort, LoadBalancer는 같은 파드에 접근하는 방법을 하나씩 더합니다.",
      ],
      steps: 3,
      view: "network",
      map: "1.1.0.2.1",
      isRecorded: true,
    },
    "across-nodes": {
      title: [
        "The pod network",
        "파드 네트워크",
      ],
      about: [
        "Every pod has its own address, and reaches any other pod by that pod’s address.",
        "파드마다 고유한 IP가 있고, 어느 노드의 파드에나 그 IP로 접속할 수 있습니다.",
      ],
      steps: 3,
      view: "network",
      map: "1.1.0.2.1",
      isRecorded: true,
    },
    "logs-and-metrics": {
      title: [
        "Where logs and metrics come from",
        "로그와 메트릭은 어디에서 오는가",
      ],
      about: [
        "Both start on the pod’s node, and etcd keeps neither.",
        "둘 다 파드가 있는 노드에서 생기며, etcd에는 저장되지 않습니다.",
      ],
      steps: 3,
      view: "placement",
      map: "1.1.0.1",
      isRecorded: true,
    },
    "losing-a-master": {
      title: [
        "Losing a master",
        "마스터 한 대의 장애",
      ],
      about: [
        "Each duty moves to another master on a clock of its own, and users notice nothing.",
        "역할마다 제각각의 시간에 다른 마스터로 넘어가고, 사용자는 아무것도 모릅니다.",
      ],
      steps: 4,
      view: "placement",
      map: "3.2.0.1.1",
      isRecorded: true,
    },
    "losing-the-majority": {
      title: [
        "Losing the majority",
        "과반 상실",
      ],
      about: [
        "With two of three masters off, nothing can be stored, but the pods go on serving.",
        "마스터 3대 중 2대가 꺼지면 아무것도 저장할 수 없지만, 파드는 계속 응답합니다.",
      ],
      steps: 7,
      view: "placement",
      map: "3.3.0.1.1-0",
      isRecorded: true,
    },
    "write-through-raft": {
      title: [
        "A write through Raft",
        "Raft를 거치는 쓰기",
      ],
      about: [
        "A Deployment exists once a majority of etcd’s members has it on disk.",
        "etcd 멤버의 과반이 디스크에 기록해야 디플로이먼트가 비로소 존재합니다.",
      ],
      steps: 5,
      view: "placement",
      map: "3.3.0.0.0.0",
      isRecorded: true,
    },
    "large-spread": {
      title: [
        "10,000 replicas in five zones",
        "다섯 영역에 퍼지는 레플리카 10,000개",
      ],
      about: [
        "Watch the scheduler spread one Deployment over 1,000 nodes.",
        "스케줄러가 디플로이먼트 하나를 노드 1,000대에 분산하는 과정을 봅니다.",
      ],
      steps: 2,
    },
    "large-update": {
      title: [
        "A rolling update of 10,000 replicas",
        "레플리카 10,000개의 롤링 업데이트",
      ],
      about: [
        "Watch a new image replace the old one on 1,000 nodes.",
        "노드 1,000대에서 새 이미지가 이전 이미지를 대체하는 과정을 봅니다.",
      ],
      steps: 3,
    },
    "large-zone-lost": {
      title: [
        "A zone is lost",
        "가용 영역 장애",
      ],
      about: [
        "Switch off 200 of 1,000 nodes, and see why their pods are not replaced.",
        "노드 1,000대 중 200대의 전원을 끄고, 그 파드가 교체되지 않는 이유를 알아봅니다.",
      ],
      steps: 4,
    },
    "one-heartbeat": {
      title: [
        "One heartbeat",
        "하트비트 한 번",
      ],
      about: [
        "The leader keeps its role by sending a small message ten times a second.",
        "리더는 1초에 열 번 작은 메시지를 보내 리더 자리를 지킵니다.",
      ],
      steps: 5,
      view: "raft",
      map: "3.3.0",
      isRecorded: true,
    },
    "one-write": {
      title: [
        "One write",
        "쓰기 한 번",
      ],
      about: [
        "A write succeeds only once it is on the disks of a majority.",
        "쓰기는 과반의 디스크에 기록된 뒤에야 성공합니다.",
      ],
      steps: 7,
      view: "raft",
      map: "3.3.0",
      isRecorded: true,
    },
    "first-election": {
      title: [
        "First election",
        "첫 리더 선출",
      ],
      about: [
        "There is no leader at first. One election timer expires, and the others vote. A trial vote before that, the PreVote, is skipped over here.",
        "처음에는 리더가 없습니다. 타이머 하나가 먼저 만료되고 나머지 멤버가 투표합니다. 그에 앞선 사전 투표(PreVote)는 여기서는 건너뜁니다.",
      ],
      steps: 6,
      view: "raft",
      map: "3.3.0",
      isRecorded: true,
    },
    "leader-crash": {
      title: [
        "Leader crash",
        "리더 장애",
      ],
      about: [
        "Heartbeats stop, a follower times out, and a new term begins.",
        "하트비트가 멈추고 팔로워의 타이머가 만료되어 새 임기가 시작됩니다.",
      ],
      steps: 4,
      view: "raft",
      map: "3.1.0",
      isRecorded: true,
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
      isRecorded: true,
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
      isRecorded: true,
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
      isRecorded: true,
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
      isRecorded: true,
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
      isRecorded: true,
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
      isRecorded: true,
    },
    "figure-7": {
      title: [
        "Log repair (Fig. 7)",
        "로그 복구(논문 그림 7)",
      ],
      about: [
        "Creates and repairs the six inconsistent logs from the Raft paper.",
        "Raft 논문에 나오는 불일치 로그 6가지를 만들고 복구합니다.",
      ],
      steps: 15,
      view: "raft",
      map: "7.3.0",
      isRecorded: true,
    },
    "figure-8": {
      title: [
        "Commit rule (Fig. 8)",
        "현재 임기만 커밋(논문 그림 8)",
      ],
      about: [
        "An entry on a majority can still be lost, so a leader only commits entries of its own term.",
        "과반에 복제된 항목도 사라질 수 있습니다. etcd가 이를 커밋으로 세지 않는 이유를 봅니다.",
      ],
      steps: 10,
      view: "raft",
      map: "5.3.0",
      isRecorded: true,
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
      isRecorded: true,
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
      isRecorded: true,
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
      isRecorded: true,
    },
    "deployment": {
      title: [
        "Deployment with three replicas",
        "파드 3개짜리 디플로이먼트",
      ],
      map: "3.3.0.1.1.1",
    },
    "three-tier": {
      title: [
        "Three-tier app: web, API and database",
        "3티어 앱: 웹, API, 데이터베이스",
      ],
      map: "3.3.0.2.2.3",
    },
    "fragile": {
      title: [
        "Shop that fails the stress test",
        "스트레스 테스트에서 실패하는 쇼핑몰",
      ],
      map: "3.3.0.1.1.1",
    },
    "crowded": {
      title: [
        "More pods than the nodes can fit",
        "노드에 다 들어가지 않는 파드",
      ],
      map: "3.3.1.2.2.2",
    },
    "pod": {
      title: [
        "One pod",
        "파드 1개",
      ],
      map: "3.3.0.0.0.1",
    },
    "two-containers": {
      title: [
        "Pod with two containers",
        "컨테이너가 2개인 파드",
      ],
      map: "3.3.0.0.0.1",
    },
    "picky": {
      title: [
        "Pod that fits on no node",
        "배치 가능한 노드가 없는 파드",
      ],
      map: "3.3.1.0.0.0",
    },
    "rc": {
      title: [
        "ReplicationController",
        "레플리케이션컨트롤러",
      ],
      map: "3.3.0.0.1.1",
    },
    "rs": {
      title: [
        "ReplicaSet",
        "레플리카셋",
      ],
      map: "3.3.0.1.1.2",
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
      map: "3.3.0.1.1.2",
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
      map: "3.3.0.0.0.0",
    },
    "quota": {
      title: [
        "ResourceQuota in dev (create the namespace first)",
        "dev의 리소스쿼터(네임스페이스를 먼저 생성)",
      ],
    },
    "pod-namespace": {
      title: [
        "Typos: namspace, port",
        "오타: namspace, port",
      ],
      map: "3.3.0.0.0.0",
    },
    "rc-template": {
      title: [
        "Template without spec",
        "spec이 없는 템플릿",
      ],
      map: "3.3.0.0.0.0",
    },
    "rc-selector": {
      title: [
        "Selector that matches nothing",
        "일치하는 파드가 없는 셀렉터",
      ],
      map: "3.3.0.0.0.0",
    },
    "rs-template": {
      title: [
        "ReplicaSet without labels",
        "레이블이 없는 레플리카셋",
      ],
      map: "3.3.0.0.0.0",
    },
    "rs-version": {
      title: [
        "Wrong apiVersion",
        "잘못된 apiVersion",
      ],
      map: "3.3.0.0.0.0",
    },
    "rs-selector": {
      title: [
        "ReplicaSet without selector",
        "셀렉터가 없는 레플리카셋",
      ],
      map: "3.3.0.0.0.0",
    },
    "service-selector": {
      title: [
        "Service with no endpoints",
        "엔드포인트가 없는 서비스",
      ],
      map: "3.3.0.1.1.2",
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
      map: "3.3.0.0.0.0",
    },
    "calico": {
      title: [
        "Calico: another CNI for a cluster with no pod network",
        "Calico: 파드 네트워크가 없는 클러스터에 flannel 대신 설치",
      ],
      map: "3.3.0.0.0.0",
    },
    "local-path": {
      title: [
        "local-path-provisioner: volumes in a node's folder",
        "local-path-provisioner: 노드의 폴더를 볼륨으로 제공",
      ],
      map: "3.3.0.0.0.0",
    },
    "metallb": {
      title: [
        "MetalLB: external IPs for LoadBalancer Services",
        "MetalLB: LoadBalancer 서비스에 외부 IP 할당",
      ],
      map: "3.3.0.0.0.0",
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
      map: "3.3.0.0.0.0",
    },
    "csi-hostpath": {
      title: [
        "CSI hostpath driver: dynamic provisioning",
        "CSI hostpath 드라이버: 동적 프로비저닝",
      ],
      map: "3.3.0.0.0.0",
    },
    "disk": {
      title: [
        "Workload with a PVC (install the driver first)",
        "PVC를 쓰는 워크로드(위의 드라이버를 먼저 설치)",
      ],
      map: "3.3.1.0.0.0",
    },
    "csi-snapshots": {
      title: [
        "Volume snapshots (install the driver first)",
        "볼륨 스냅샷(위의 드라이버를 먼저 설치)",
      ],
      map: "3.3.0.0.0.0",
    },
    "csi-disk": {
      title: [
        "CSI driver with zonal disks",
        "디스크가 가용 영역에 속하는 CSI 드라이버",
      ],
      map: "3.3.0.0.0.0",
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
      map: "3.3.0.1.1.2",
    },
    "ingress-nginx": {
      title: [
        "ingress-nginx: Ingress controller",
        "ingress-nginx: 인그레스 컨트롤러",
      ],
      map: "3.3.0.0.0.0",
    },
    "ingress": {
      title: [
        "Ingress with two paths",
        "경로가 2개인 인그레스",
      ],
      map: "3.3.0.1.1.1",
    },
    "gateway-api": {
      title: [
        "Gateway API with NGINX Gateway Fabric",
        "Gateway API와 NGINX Gateway Fabric",
      ],
      map: "3.3.0.0.0.0",
    },
    "gateway": {
      title: [
        "Gateway that splits traffic (install Gateway API first)",
        "트래픽을 나누는 게이트웨이(위의 예제를 먼저 설치)",
      ],
      map: "3.3.0.1.1.1",
    },
    "website-operator": {
      title: [
        "Website operator: a small operator to study",
        "Website 오퍼레이터: 학습용 오퍼레이터",
      ],
      map: "3.3.0.0.0.1",
    },
  },
});

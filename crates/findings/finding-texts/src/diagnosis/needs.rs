//! The sentences about what a manifest needs and the cluster lacks.

crate::texts! {
    install(addon: &str) = "Install {addon}", "{addon} 설치";
    LABEL_NODES = "Label the nodes", "노드에 레이블 붙이기";
    SCALE_UP = "Run one replica", "레플리카 1개 실행";
    ADD_ZONES = "Put the nodes in zones", "노드를 영역에 나누기";
    ZONES_OUTAGE = "The button also scales it to zero and back, which is a short outage.",
        "버튼을 누르면 레플리카를 0으로 줄였다가 되돌리므로 서비스가 잠시 중단됩니다.";
    REMOVE_PORT = "Remove the port from parentRefs", "parentRefs에서 port 제거";
}

crate::faults! {
    no_zones(label: &str): Failed,
        "The pods need zones, but no node has the label `{label}`",
        "파드에 가용 영역이 필요하지만 `{label}` 레이블이 있는 노드가 없습니다",
        "Cordon the nodes while you label them. Otherwise the first labeled node is the only zone, and gets every pod.",
        "레이블을 붙이는 동안 노드를 cordon하세요. 그러지 않으면 처음 레이블이 붙은 노드가 유일한 영역이 되어 모든 파드가 몰립니다.";
    zones_ignored(label: &str): NotReady,
        "The pods’ rule about zones has no effect: no node has the label `{label}`",
        "`{label}` 레이블이 있는 노드가 없어 파드의 영역 규칙이 적용되지 않습니다",
        "Label the nodes and recreate the pods, because the scheduler never moves a pod.",
        "스케줄러는 파드를 옮기지 않으므로, 노드에 레이블을 붙인 뒤 파드를 다시 만드세요.";
    no_ingress_controller(ingress: &str): NotReady,
        "No ingress controller serves Ingress `{ingress}`",
        "인그레스 `{ingress}`{을} 처리하는 인그레스 컨트롤러가 없습니다",
        "An Ingress does nothing until a controller of its class runs. Only ingress-nginx is simulated, and it can stand in for any class.",
        "인그레스는 해당 클래스의 컨트롤러가 있어야 동작합니다. ingress-nginx만 시뮬레이션하며, 다른 클래스를 대신 처리하게 할 수 있습니다.";
    no_controller_address(name: &str, kind: &str): NotReady,
        "{kind} `{name}` has no address: nothing assigns external IPs",
        "외부 IP를 할당할 컴포넌트가 없어 {kind} `{name}`에 주소가 없습니다",
        "Its address is that of the controller’s LoadBalancer Service. The Service’s node port works without one.",
        "이 주소는 컨트롤러의 LoadBalancer 서비스에서 옵니다. 주소가 없어도 그 서비스의 노드 포트는 쓸 수 있습니다.";
    no_metrics_server(autoscaler: &str): NotReady,
        "Autoscaler `{autoscaler}` gets no metrics: metrics-server is not installed",
        "metrics-server가 없어 오토스케일러 `{autoscaler}`{이} 메트릭을 받지 못합니다",
        "Until then, its target reads `<unknown>`, and it only enforces its minimum and maximum.",
        "설치하기 전에는 사용량이 `<unknown>`으로 나오고 최솟값과 최댓값만 적용됩니다.";
    no_gateway_api(kind: &str): Failed,
        "The Gateway API is not installed, so the {kind} was refused",
        "Gateway API가 설치되지 않아 {kind} 생성이 거부되었습니다",
        "The button installs it with NGINX Gateway Fabric and repeats the command.",
        "버튼을 누르면 NGINX Gateway Fabric과 함께 설치하고 명령을 다시 실행합니다.";
    no_gateway_class(class: &str): NotReady,
        "GatewayClass `{class}` does not exist",
        "GatewayClass `{class}`{이} 없습니다",
        "A Gateway does nothing without its class. Only NGINX Gateway Fabric is simulated, and the button assigns the Gateway to it.",
        "게이트웨이는 클래스가 있어야 동작합니다. NGINX Gateway Fabric만 시뮬레이션하며, 버튼을 누르면 게이트웨이를 여기에 맡깁니다.";
    route_refused(route: &str, message: &str): NotReady,
        "The Gateway does not accept route `{route}`",
        "게이트웨이가 라우트 `{route}`{을} 받아들이지 않습니다",
        "Its controller reports: `{message}`",
        "컨트롤러가 알린 이유: `{message}`";
    no_gateway(gateway: &str): NotReady,
        "The route’s Gateway `{gateway}` does not exist",
        "라우트가 가리키는 게이트웨이 `{gateway}`{이} 없습니다",
        "The button creates one that listens for HTTP on port 80.",
        "버튼을 누르면 80번 포트에서 HTTP를 받는 게이트웨이를 만듭니다.";
}

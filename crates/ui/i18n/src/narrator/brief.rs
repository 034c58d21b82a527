//! The headings and notes of the commonest steps, in the list of what has happened.

crate::texts! {
    chose(node: &str) = "The scheduler chose `{node}`", "스케줄러가 `{node}`{을} 골랐습니다";
    EMPTIEST = "That node has the most room.", "여유 자원이 가장 많은 노드입니다.";
    PREFERRED = "That node suits the pod’s preferences best.", "파드의 선호 조건에 가장 잘 맞는 노드입니다.";
    SPREAD = "That node spreads the pods best.", "파드를 가장 고르게 분산하는 노드입니다.";
    BALANCE = "That node balances CPU and memory best.", "CPU와 메모리의 균형이 가장 좋은 노드입니다.";
    IMAGE = "That node has the image already.", "이미지가 이미 있는 노드입니다.";
    ONLY_ONE = "No other node fits.", "조건에 맞는 유일한 노드입니다.";
    DRAWN = "The best nodes tied, so it drew lots.", "최고 점수가 같아 무작위로 골랐습니다.";
    placed(count: u32) = "The scheduler placed `{count} pods`", "스케줄러가 `파드 {count}개`를 배정했습니다";
    ONE_BY_ONE = "It chose a node for each, one by one.", "파드마다 차례로 노드를 골랐습니다.";

    started(actor: &str, pod: &str) = "{actor} started `{pod}`", "{actor}{이} `{pod}`{을} 시작했습니다";
    HAD_IMAGE = "The node had the image already.", "이미지는 노드에 이미 있었습니다.";
    pulled(image: &str) = "The runtime pulled {image} first.", "런타임이 먼저 {image}{을} 받았습니다.";
    stopped(actor: &str, pod: &str) = "{actor} stopped `{pod}`", "{actor}{이} `{pod}`{을} 중지했습니다";
    REMOVED = "Then it removed the pod's record.", "그다음 파드의 레코드를 지웠습니다.";
    is_ready(pod: &str) = "`{pod}` is ready", "`{pod}`{이} 준비되었습니다";
    PROBED = "Its kubelet saw the probe succeed.", "kubelet이 프로브의 성공을 확인했습니다.";
    REPORTED = "Its kubelet reported that.", "kubelet이 보고했습니다.";
}

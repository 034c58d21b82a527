//! The one-sentence explanations on the Why tab.

use orrery_view::story::{Deciding, Explanation, Sentence};

use super::{count, verbatim};
use crate::sentence::spans;
use crate::{Lang, cluster, story};

crate::texts! {
    placed(node: &str, of: u32, reason: &str) =
        "Scheduled on *{node}*: of {of} feasible nodes, it {reason}.",
        "배치 가능한 노드 {of}개 중 {reason} *{node}*에 배치했습니다.";
    EMPTIEST = "had the most free resources", "여유가 가장 많은";
    PREFERRED = "suited the pod’s preferences best", "파드의 선호 조건에 가장 잘 맞는";
    SPREAD = "ran the fewest pods of this workload", "같은 워크로드의 파드가 가장 적은";
    BALANCE = "had the most balanced CPU and memory requests", "CPU와 메모리 요청량이 가장 균형 잡힌";
    IMAGE = "already had the image", "이미지가 이미 있는";
    DRAWN = "tied for the top score and was picked at random", "최고 점수 동점으로 무작위 선택된";
    only_node(node: &str) = "Scheduled on *{node}*: it was the only feasible node.",
        "배치 가능한 유일한 노드인 *{node}*에 배치했습니다.";
    unplaced(nodes: u32) = "*Unschedulable*: 0/{nodes} nodes are available.",
        "*스케줄링할 수 없습니다.* 노드 {nodes}개 중 배치 가능한 노드가 없습니다.";
    lacking(resource: &str, needs: &str, node: &str, free: &str) =
        "*Unschedulable*: it requests {needs} {resource}, but [{node}] has only {free} free.",
        "*스케줄링할 수 없습니다.* {resource} 요청량은 {needs}인데 [{node}]의 여유는 {free}뿐입니다.";
    named(node: &str) = "On *{node}* because nodeName was set.", "nodeName에 지정된 *{node}*에 배치했습니다.";
    CAUSE = "Cause: ", "생성 원인: ";

    NO_PODS = "*It needs no pods.*", "*필요한 파드가 없습니다.*";
    POD_READY = "*Its pod is ready.*", "*파드 1개가 준비되었습니다.*";
    POD_NOT_READY = "*Its pod is not ready yet.*", "*파드가 아직 준비되지 않았습니다.*";
    all_ready(pods: u32) = "*All {pods} pods are ready.*", "*파드 {pods}개가 모두 준비되었습니다.*";
    some_ready(ready: u32, desired: u32) =
        "*{ready} of {desired}* pods are ready; controllers are working on the rest.",
        "파드 {desired}개 중 *{ready}개*가 준비되었고, 컨트롤러가 나머지를 처리하고 있습니다.";
    rolling_out(updated: u32, desired: u32, ready: u32) =
        "*Its rollout is not finished*. Updated pods: {updated} of {desired}. \
         Ready pods, old and new: {ready}.",
        "*롤아웃이 끝나지 않았습니다*. 새 파드는 {desired}개 중 {updated}개이고, \
         준비된 파드는 이전 파드를 포함해 {ready}개입니다.";

    leads(term: u64, quorum: u8, members: &str) =
        "It is the *leader* of term {term}. An election or a commit needs {quorum} of {members}.",
        "임기 {term}의 *리더*입니다. 선출과 커밋에는 멤버 {members}개 중 {quorum}개가 필요합니다.";
    follows(leader: &str, term: u64) = "It *follows* [{leader}], the leader of term {term}.",
        "임기 {term}의 리더 [{leader}]{을} *따릅니다*.";
    active(lease: &str) = "It is *active* because it holds the lease `{lease}`.",
        "리스 `{lease}`{을} 보유해 *활성* 상태입니다.";
    standby(holder: &str) = "It is on *standby*: `{holder}` holds the lease.",
        "`{holder}`{이} 리스를 보유해 *대기* 상태입니다.";
    runs(pods: &str) = "It runs *{pods}*.", "*{pods}*{을} 실행하고 있습니다.";
    has_pods(own: &str, system: &str) =
        "It has *{own}* of yours and {system}.", "*사용자 파드 {own}개*와 시스템 파드 {system}개가 있습니다.";
    STOPPED = "It is *off* because you stopped it.", "사용자가 중지해 *꺼진* 상태입니다.";
}

pub(super) fn sentence(explanation: &Explanation, lang: Lang) -> Sentence {
    use Explanation as E;
    let message = match explanation {
        E::Placed(node, of, Deciding::Emptiest) => placed(node, *of, EMPTIEST[lang]),
        E::Placed(node, of, Deciding::Preferred) => placed(node, *of, PREFERRED[lang]),
        E::Placed(node, of, Deciding::Spread) => placed(node, *of, SPREAD[lang]),
        E::Placed(node, of, Deciding::Balance) => placed(node, *of, BALANCE[lang]),
        E::Placed(node, of, Deciding::Image) => placed(node, *of, IMAGE[lang]),
        E::Placed(node, of, Deciding::Drawn) => placed(node, *of, DRAWN[lang]),
        E::Placed(node, _, Deciding::OnlyOne) => only_node(node),
        E::Unplaced(nodes) => unplaced(*nodes),
        E::Lacking(name, needs, node, free) if name == "cpu" => lacking("CPU", needs, node, free),
        E::Lacking(name, needs, node, free) => lacking(name, needs, node, free),
        E::Named(node) => named(node),
        E::Because(event) => {
            return [verbatim(CAUSE[lang]), story::event(event, lang), verbatim(".")].concat();
        }
        E::Progress(_, 0) => NO_PODS.into(),
        E::Progress(1.., 1) => POD_READY.into(),
        E::Progress(0, 1) => POD_NOT_READY.into(),
        E::Progress(ready, desired) if ready >= desired => all_ready(*desired),
        E::Progress(ready, desired) => some_ready(*ready, *desired),
        E::RollingOut(updated, desired, ready) => rolling_out(*updated, *desired, *ready),
        E::Leads(term, quorum, all) => leads(*term, *quorum, &count((*all).into(), "member", lang)),
        E::Follows(leader, term) => follows(leader, *term),
        E::HoldsLease(lease) => active(lease),
        E::WaitsForLease(holder) => standby(holder),
        E::Serving(pods) => runs(&cluster::pods_count(*pods as usize).text(lang)),
        E::ServingWithSystem(own, system) => {
            has_pods(&count(*own, "pod", lang), &count(*system, "system pod", lang))
        }
        E::StoppedByYou => STOPPED.into(),
    };
    spans(&message, lang, &[])
}

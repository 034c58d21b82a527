//! The steps of a command's story: what each was, and why it comes to that.

use smol_str::SmolStr;

use crate::story::{Actor, Sentence, plain};
use crate::telling::{Beat, Told, Verb, Work};
use crate::words::josa::Josa;
use crate::words::{Lang, Texts};

use super::Line;

impl Lang {
    /// What a step was.
    pub fn step(self, told: &Told) -> Sentence {
        match (self, told) {
            (_, Told::Deed(deed)) => self.deed(deed),
            (_, Told::Words(words)) => Line::default().text(&words.heading[self as usize]).0,
            (Self::En, Told::Beat(beat)) => en(beat).0,
            (Self::Ko, Told::Beat(beat)) => ko(beat).0,
        }
    }

    /// The same in a word or two, where there is little room.
    pub fn step_short(self, told: &Told) -> String {
        match told {
            Told::Deed(deed) => plain(&self.deed(deed)),
            Told::Words(words) => words.heading[self as usize].to_string(),
            Told::Beat(Beat::Works(Actor::Controller(name), _)) => match self {
                Self::En => super::en::controller(name).to_string(),
                Self::Ko => super::ko::controller(name).to_string(),
            },
            Told::Beat(Beat::Works(actor, _)) => self.actor(actor),
            Told::Beat(beat) => self.pick(&short(beat)).to_string(),
        }
    }

    /// How it comes to that, for a learner; of what went wrong, Kubernetes' own words.
    pub fn step_note(self, told: &Told) -> Sentence {
        match told {
            Told::Deed(_) => Sentence::new(),
            Told::Words(words) => marked(&words.text[self as usize]).0,
            Told::Beat(beat) => Line::default().text(&notes(beat)[self as usize]).0,
        }
    }
}

/// A text in which what a machine says stands between `backticks`.
fn marked(text: &str) -> Line {
    text.split('`').enumerate().fold(Line::default(), |line, (at, part)| match at % 2 {
        0 => line.text(part),
        _ => line.mono(part),
    })
}

fn en(beat: &Beat) -> Line {
    let line = Line::default();
    match beat {
        Beat::Asks(program) => line.mono(program).text(" asks the apiserver"),
        Beat::AsksStore(program, host) => {
            line.mono(program).text(" asks the member of etcd on ").node(host)
        }
        Beat::NeedsNobody(program) => line.mono(program).text(" needs nobody for this"),
        Beat::Checks(host, _) => {
            line.text("The apiserver on ").node(host).text(" checks the request")
        }
        Beat::Refuses(host, _) => line.text("The apiserver on ").node(host).text(" refuses"),
        Beat::Answers(host) => line.text("The apiserver on ").node(host).text(" answers"),
        Beat::Agree(work) => works_en(line.text("The etcd members agree"), work, " to ", ""),
        Beat::Works(actor, work) => works_en(line.text(&Lang::En.actor(actor)), work, " ", "s"),
        Beat::Places(1, nodes) => {
            let line = line.text("The scheduler chooses a node for the Pod: ");
            nodes.iter().take(1).fold(line, |line, node| line.node(node))
        }
        Beat::Places(pods, _) => line.text(&format!("The scheduler finds nodes for {pods} Pods")),
        Beat::FindsNone(1, _) => line.text("The scheduler finds no node for the Pod"),
        Beat::FindsNone(pods, _) => {
            line.text(&format!("The scheduler finds no nodes for {pods} Pods"))
        }
        Beat::Start(0) => line.text("The kubelet prepares the Pod"),
        Beat::Start(1) => line.text("The kubelet starts the Pod"),
        Beat::Start(pods) => line.text(&format!("The kubelets start {pods} Pods")),
        Beat::HasNoImage(node, _) => line.node(node).text(" cannot pull the image"),
        Beat::Stop(1) => line.text("The kubelet stops the Pod"),
        Beat::Stop(pods) => line.text(&format!("The kubelets stop {pods} Pods")),
        Beat::End(1, code) => line.text(&format!("A container ends with exit code {code}")),
        Beat::End(times, code) => {
            line.text(&format!("Containers end {times} times, with exit code {code}"))
        }
        Beat::Finds(name, ip) => line.text("CoreDNS finds ").mono(name).text(" at ").mono(ip),
        Beat::Routes(host, rules) => {
            let line = line.text("The rules on ").node(host);
            match &destinations(rules)[..] {
                [] => line.text(" pass the packet on"),
                [one] => line.text(" send the packet to ").mono(one),
                all => line.text(&format!(" send the packet to one of {} endpoints", all.len())),
            }
        }
        Beat::Reaches(pod, port) => {
            line.text("The packet reaches ").mono(pod).text(&format!(" at port {port}"))
        }
        Beat::Chooses(how) => line.text("The rules for hosts and paths: ").text(&how[0]),
        Beat::Replies(who, 0) => line.mono(who).text(" answers"),
        Beat::Replies(who, code) => line.mono(who).text(&format!(" answers with {code}")),
        Beat::Fails(why) => line.text("No answer: ").text(&why[0]),
        Beat::Report(1) => line.text("The kubelet reports that the Pod runs"),
        Beat::Report(pods) => line.text(&format!("The kubelets report that {pods} Pods run")),
    }
}

/// `creates 3 Pods and deletes ReplicaSet web-1`.
fn works_en(line: Line, work: &[Work], before: &str, ending: &str) -> Line {
    let last = work.len().saturating_sub(1);
    let mut verb_before = None;
    work.iter().enumerate().fold(line, |line, (at, one)| {
        let between = match at {
            0 => before,
            at if at == last => " and ",
            _ => ", ",
        };
        let verb = match one.verb {
            Verb::Creates => "create",
            Verb::Changes => "change",
            Verb::Deletes => "delete",
        };
        let line = match verb_before.replace(verb) == Some(verb) {
            true => line.text(between),
            false => line.text(&format!("{between}{verb}{ending} ")),
        };
        match one.count {
            1 => line.text(&one.first.kind).text(" ").link(&one.first),
            count => line.text(&format!("{count} {}", plural(&one.first.kind))),
        }
    })
}

fn plural(kind: &str) -> String {
    match kind.strip_suffix('y') {
        Some(stem) if !stem.ends_with('a') => format!("{stem}ies"),
        _ if kind.ends_with('s') => kind.to_owned(),
        _ => format!("{kind}s"),
    }
}

// long: one arm for each beat.
fn ko(beat: &Beat) -> Line {
    let line = Line::default();
    let apiserver = |host: &str| Line::default().node(host).text("의 apiserver가 ");
    match beat {
        Beat::Asks(program) => line.mono(program).josa(Josa::Subject).text(" apiserver에 요청했다"),
        Beat::AsksStore(program, host) => {
            line.mono(program).josa(Josa::Subject).text(" ").node(host).text("의 etcd에 요청했다")
        }
        Beat::NeedsNobody(program) => {
            line.mono(program).josa(Josa::Subject).text(" 클러스터에 묻지 않고 처리했다")
        }
        Beat::Checks(host, _) => apiserver(host).text("요청을 검사했다"),
        Beat::Refuses(host, _) => apiserver(host).text("요청을 거부했다"),
        Beat::Answers(host) => apiserver(host).text("응답했다"),
        Beat::Agree(work) => {
            works_ko(line.text("etcd 멤버들이"), work, |line| line, "").text("에 합의했다")
        }
        Beat::Works(actor, work) => {
            let line = line.text(&Josa::Subject.join(&Lang::Ko.actor(actor)));
            works_ko(line, work, |line| line.josa(Josa::Object), "하고").text("했다")
        }
        Beat::Places(1, nodes) => {
            let line = line.text("스케줄러가 파드를 배치할 노드로 ");
            let line = nodes.iter().take(1).fold(line, |line, node| line.node(node));
            line.josa(Josa::Object).text(" 골랐다")
        }
        Beat::Places(pods, _) => {
            line.text(&format!("스케줄러가 파드 {pods}개를 배치할 노드를 골랐다"))
        }
        Beat::FindsNone(pods, _) => {
            line.text(&format!("스케줄러가 파드 {pods}개를 배치할 노드를 찾지 못했다"))
        }
        Beat::Start(0) => line.text("kubelet이 파드를 준비했다"),
        Beat::Start(pods) => line.text(&format!("kubelet이 파드 {pods}개를 시작했다")),
        Beat::HasNoImage(node, _) => {
            line.node(node).josa(Josa::Subject).text(" 이미지를 내려받지 못했다")
        }
        Beat::Stop(pods) => line.text(&format!("kubelet이 파드 {pods}개를 중지했다")),
        Beat::End(1, code) => line.text(&format!("컨테이너가 종료 코드 {code}번으로 종료되었다")),
        Beat::End(times, code) => {
            line.text(&format!("컨테이너가 종료 코드 {code}번으로 {times}회 종료되었다"))
        }
        Beat::Finds(name, ip) => line
            .text("CoreDNS가 ")
            .mono(name)
            .text("의 주소 ")
            .mono(ip)
            .josa(Josa::Object)
            .text(" 찾았다"),
        Beat::Routes(host, rules) => {
            let line = line.node(host).text("의 규칙이 패킷을 ");
            match &destinations(rules)[..] {
                [] => line.text("통과시켰다"),
                [one] => line.mono(one).josa(Josa::Toward).text(" 보냈다"),
                all => line.text(&format!("엔드포인트 {}개 중 하나로 보냈다", all.len())),
            }
        }
        Beat::Reaches(pod, port) => {
            line.text("패킷이 ").mono(pod).text(&format!("의 {port}번 포트에 도착했다"))
        }
        Beat::Chooses(how) => line.text("호스트와 경로 규칙: ").text(&how[1]),
        Beat::Replies(who, code) => {
            let code = if *code == 0 { String::new() } else { format!(" 코드 {code}번으로") };
            line.mono(who).josa(Josa::Subject).text(&code).text(" 응답했다")
        }
        Beat::Fails(why) => line.text("응답 없음: ").text(&why[1]),
        Beat::Report(pods) => {
            line.text(&format!("kubelet이 파드 {pods}개가 실행 중이라고 보고했다"))
        }
    }
}

/// `파드 3개를 생성하고 ReplicaSet web-1을 삭제`: what is done to several things is said once.
fn works_ko(line: Line, work: &[Work], ending: fn(Line) -> Line, then: &str) -> Line {
    work.iter().enumerate().fold(line.text(" "), |line, (at, one)| {
        let line = object_ko(line, one);
        let next = work.get(at + 1);
        if next.is_some_and(|next| next.verb == one.verb) {
            return line.text(", ");
        }
        let verb = match one.verb {
            Verb::Creates => " 생성",
            Verb::Changes => " 변경",
            Verb::Deletes => " 삭제",
        };
        let line = ending(line).text(verb);
        match next {
            Some(_) if then.is_empty() => line.text(", "),
            Some(_) => line.text(then).text(" "),
            None => line,
        }
    })
}

/// `ReplicaSet web-1`, `파드 3개`.
fn object_ko(line: Line, work: &Work) -> Line {
    match (work.count, work.first.kind.as_str()) {
        (1, kind) => line.text(kind).text(" ").link(&work.first),
        (count, "Pod") => line.text(&format!("파드 {count}개")),
        (count, kind) => line.text(&format!("{kind} {count}개")),
    }
}

/// A beat in a word or two.
const fn short(beat: &Beat) -> Texts {
    match beat {
        Beat::Asks(_) | Beat::AsksStore(..) => ["asks", "요청"],
        Beat::NeedsNobody(_) => ["on its own", "혼자 처리"],
        Beat::Checks(..) => ["checks", "검사"],
        Beat::Refuses(..) => ["refused", "거부"],
        Beat::Answers(_) => ["answers", "응답"],
        Beat::Agree(_) => ["agree", "합의"],
        Beat::Works(..) => ["works", "처리"],
        Beat::Places(..) => ["scheduler", "스케줄러"],
        Beat::FindsNone(..) => ["no node", "노드 없음"],
        Beat::Start(_) => ["kubelet", "kubelet"],
        Beat::HasNoImage(..) => ["no image", "이미지 없음"],
        Beat::Stop(_) => ["stopped", "중지"],
        Beat::End(..) => ["ended", "종료"],
        Beat::Report(_) => ["running", "실행 중"],
        Beat::Finds(..) => ["name", "이름"],
        Beat::Routes(..) => ["rules", "규칙"],
        Beat::Reaches(..) => ["arrives", "도착"],
        Beat::Chooses(_) => ["choice", "선택"],
        Beat::Replies(..) => ["answer", "응답"],
        Beat::Fails(_) => ["no answer", "응답 없음"],
    }
}

/// Where the last of these rules that says so sends a packet: with iptables to one endpoint, with
/// nftables perhaps to one of several.
fn destinations(rules: &[SmolStr]) -> Vec<String> {
    let word = |text: &str| text.split(' ').next().unwrap_or_default().to_owned();
    let of = |rule: &SmolStr| {
        let one = rule.split_once("--to-destination ").or_else(|| rule.split_once(" dnat to "));
        if let Some((_, to)) = one {
            return Some(vec![word(to)]);
        }
        // `numgen random mod 2 map { 0 : 10.244.3.8 . 80, 1 : 10.244.4.12 . 80 }`
        let (_, map) = rule.split_once(" dnat ip to ")?.1.split_once("{ ")?;
        let ends = map.trim_end_matches(" }").split(", ").filter_map(|it| it.split_once(" : "));
        Some(ends.map(|(_, end)| end.replace(" . ", ":")).collect())
    };
    rules.iter().rev().find_map(of).unwrap_or_default()
}

/// Both languages side by side: the same thing is explained.
// long: one arm a kind of step.
fn notes(beat: &Beat) -> [String; 2] {
    let texts: [&str; 2] = match beat {
        Beat::Refuses(_, why) | Beat::FindsNone(_, why) | Beat::HasNoImage(_, why) => [why, why],
        Beat::Checks(_, changed) if !changed.is_empty() => {
            let names = changed.join(", ");
            return [
                format!(
                    "It checks who asks, whether they may, and whether the object is valid. \
                     Admission filled something in: {names}."
                ),
                format!(
                    "누가 요청했는지, 권한이 있는지, 오브젝트가 올바른지 확인합니다. \
                     이때 어드미션({names})이 빠진 값을 채웠습니다."
                ),
            ];
        }
        Beat::Routes(..) => [
            "A Service is not a machine. Its address stands in rules that kube-proxy wrote on every \
             node, and the sender’s node swaps it for that of a pod.",
            "서비스는 실제 서버가 아닙니다. 서비스의 주소는 kube-proxy가 모든 노드에 만든 규칙에 있고, \
             보내는 노드가 이 주소를 파드 하나의 주소로 바꿉니다.",
        ],
        Beat::Finds(..) => [
            "The program asks the server in its /etc/resolv.conf, and adds the endings listed there.",
            "프로그램은 /etc/resolv.conf에 적힌 서버에 묻고, 거기 나열된 접미사를 차례로 붙여 봅니다.",
        ],
        Beat::Reaches(..) => [
            "No NetworkPolicy stopped it on either side.",
            "양쪽 어디에서도 네트워크 폴리시에 막히지 않았습니다.",
        ],
        Beat::Chooses(_) => [
            "The controller reads them off Ingresses or routes in the API, and asks a pod itself.",
            "컨트롤러는 API의 인그레스나 라우트에서 규칙을 읽고, 파드에 직접 요청합니다.",
        ],
        Beat::Replies(..) => [
            "The answer goes back the same way; the rules put the address of the Service into it.",
            "응답은 같은 길로 돌아가며, 규칙이 보낸 주소를 서비스의 주소로 되돌립니다.",
        ],
        Beat::Fails(_) => [
            "The steps before show how far the packet came.",
            "앞의 단계에서 패킷이 어디까지 갔는지 볼 수 있습니다.",
        ],
        Beat::Asks(_) => [
            "It turns the line into requests to the API. Nothing else of it reaches the cluster.",
            "입력한 명령을 API 요청으로 바꿉니다. 클러스터에는 이 요청만 전달됩니다.",
        ],
        Beat::AsksStore(..) => [
            "It goes past the apiserver, straight to the store. Whoever can do this can do anything.",
            "apiserver를 거치지 않고 저장소에 직접 요청합니다. 이 권한이 있으면 무엇이든 할 수 있습니다.",
        ],
        Beat::NeedsNobody(_) => {
            ["Nothing was asked of the cluster.", "클러스터에는 아무 요청도 보내지 않았습니다."]
        }
        Beat::Checks(..) => [
            "It checks who asks, whether they may, and whether the object is valid.",
            "누가 요청했는지, 권한이 있는지, 오브젝트가 올바른지 확인합니다.",
        ],
        Beat::Answers(_) => [
            "Nothing was written, so nobody else has anything to do.",
            "저장된 것이 없으므로 다른 구성 요소가 할 일도 없습니다.",
        ],
        Beat::Agree(_) => [
            "The leader sends the entry to the others. It counts once most of them have it on \
             disk. Then everybody who watches is told.",
            "리더가 항목을 다른 멤버에게 보냅니다. 과반수가 디스크에 기록하면 저장이 확정되고, \
             감시 중인 구성 요소에 변경이 전달됩니다.",
        ],
        Beat::Works(..) => [
            "Nobody called it. It watches the apiserver, saw what had changed, and brings what there \
             is closer to what is wanted.",
            "누가 호출한 것이 아닙니다. apiserver를 감시하다가 변경을 발견하고, 실제 상태를 \
             원하는 상태에 맞춥니다.",
        ],
        Beat::Places(..) => [
            "It leaves out the nodes that cannot take a Pod, ranks the others, and writes the name \
             of the best into the Pod.",
            "파드를 받을 수 없는 노드를 제외하고 나머지에 점수를 매긴 뒤, 가장 높은 노드의 이름을 \
             파드에 기록합니다.",
        ],
        Beat::Start(_) => [
            "It watches for Pods with the name of its node. It has the image pulled and the \
             containers started.",
            "자기 노드 이름이 적힌 파드를 발견하면 이미지를 내려받고 컨테이너를 시작합니다.",
        ],
        Beat::Stop(_) => [
            "The containers are asked to end, and are ended when their time is up.",
            "컨테이너에 종료를 요청하고, 유예 시간이 지나면 강제로 종료합니다.",
        ],
        Beat::End(_, 0) => ["Its work was done.", "할 일을 마쳤습니다."],
        Beat::End(..) => [
            "Its program failed. Whether it is started again is up to the Pod's restartPolicy.",
            "프로그램이 실패했습니다. 다시 시작할지는 파드의 restartPolicy에 따라 정해집니다.",
        ],
        Beat::Report(_) => [
            "It writes the state into the Pod. That is what kubectl get pods shows.",
            "상태를 파드에 기록합니다. kubectl get pods에 나오는 값이 이것입니다.",
        ],
    };
    texts.map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_of_both_kinds_say_where_a_packet_goes() {
        let check = |rules: &[&str], en: &str, ko: &str| {
            let rules = rules.iter().map(|rule| SmolStr::from(*rule)).collect();
            let told = Told::Beat(Beat::Routes("node-1".into(), rules));
            assert_eq!(plain(&Lang::En.step(&told)), format!("The rules on node-1 {en}"));
            assert_eq!(plain(&Lang::Ko.step(&told)), format!("node-1의 규칙이 패킷을 {ko}"));
        };
        let to_pod = "-A KUBE-SEP-A -p tcp -m tcp -j DNAT --to-destination 10.244.3.8:80";
        check(
            &["-A KUBE-SERVICES -j KUBE-SVC-A", to_pod],
            "send the packet to 10.244.3.8:80",
            "10.244.3.8:80으로 보냈다",
        );
        let one = "meta l4proto tcp dnat to 10.244.3.8:80";
        check(&[one], "send the packet to 10.244.3.8:80", "10.244.3.8:80으로 보냈다");
        let spread = "meta l4proto tcp dnat ip to numgen random mod 2 map \
                      { 0 : 10.244.3.8 . 80, 1 : 10.244.4.12 . 80 }";
        check(
            &[spread],
            "send the packet to one of 2 endpoints",
            "엔드포인트 2개 중 하나로 보냈다",
        );
        check(&["-A KUBE-MARK-MASQ -j MARK"], "pass the packet on", "통과시켰다");
    }
}

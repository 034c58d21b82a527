//! The examples: the manifests of the course notes as they stand there, mistakes included, and
//! scripts that tell of what they do.

use smol_str::{SmolStr, format_smolstr};

use crate::view::manuscript::{ExampleGroup, ExampleView, FileView};

pub use crate::scenario::with_words;

/// One example: its name, its title in English and Korean, its text.
struct Example(&'static str, [&'static str; 2], &'static str);

/// Lists examples by the names of their files.
macro_rules! examples {
    ($($name:literal $en:literal $ko:literal,)*) => {
        &[$(Example(
            $name,
            [$en, $ko],
            include_str!(concat!("../../examples/", $name, ".yaml")),
        ),)*]
    };
}

/// What works.
const WORKS: &[Example] = examples! {
    "deployment" "Deployment of three pods" "파드 3개짜리 디플로이먼트",
    "crowded" "More pods than the nodes can take" "노드에 다 들어가지 않는 파드",
    "pod" "One pod" "파드 1개",
    "two-containers" "Pod with two containers" "컨테이너가 2개인 파드",
    "picky" "Pod that fits on no node" "배치 가능한 노드가 없는 파드",
    "rc" "ReplicationController" "레플리케이션컨트롤러",
    "rs" "ReplicaSet" "레플리카셋",
    "nodeport" "Service of type NodePort" "NodePort 서비스",
    "clusterip" "Service of type ClusterIP" "ClusterIP 서비스",
    "caller" "Service, and a pod that calls it" "서비스와 그 서비스를 호출하는 파드",
    "loadbalancer" "Service of type LoadBalancer" "LoadBalancer 서비스",
    "namespace" "Namespace dev" "네임스페이스 dev",
    "pod-dev" "Pod in dev (create the namespace first)" "dev의 파드(네임스페이스를 먼저 생성)",
    "quota" "ResourceQuota in dev (create the namespace first)" "dev의 리소스쿼터(네임스페이스를 먼저 생성)",
};

/// Programs that are installed by manifest, each followed by something that needs it.
const INSTALLED: &[Example] = examples! {
    "flannel" "flannel: a network for pods, on a cluster without one" "flannel: 파드 네트워크가 없는 클러스터에 설치",
    "metallb" "MetalLB: addresses for LoadBalancer Services" "MetalLB: LoadBalancer 서비스에 주소 할당",
    "metallb-pool" "Addresses for MetalLB (install it first)" "MetalLB 주소 풀(MetalLB를 먼저 설치)",
    "metrics-server" "metrics-server: what nodes and pods use" "metrics-server: 노드와 파드의 사용량",
    "csi-hostpath" "CSI host path driver: disks on demand" "CSI 호스트 경로 드라이버: 필요할 때 디스크 생성",
    "disk" "A disk that follows its pod (install the driver first)" "파드를 따라다니는 디스크(위의 드라이버를 먼저 설치)",
    "csi-snapshots" "Snapshots of disks (install the driver first)" "디스크 스냅샷(위의 드라이버를 먼저 설치)",
    "csi-disk" "CSI driver whose disks belong to a zone" "디스크가 가용 영역에 속하는 CSI 드라이버",
    "class" "Default StorageClass for that driver" "위 드라이버를 쓰는 기본 스토리지클래스",
    "logging" "Fluent Bit and Loki: logs that outlive pods" "Fluent Bit과 Loki: 중앙 로그 수집",
    "ingress-nginx" "ingress-nginx: a controller for Ingresses" "ingress-nginx: 인그레스 컨트롤러",
    "ingress" "Ingress with two paths" "경로가 2개인 인그레스",
    "gateway-api" "Gateway API with NGINX Gateway Fabric" "Gateway API와 NGINX Gateway Fabric",
    "gateway" "Gateway that splits traffic (install it first)" "트래픽을 나누는 게이트웨이(위의 예제를 먼저 설치)",
};

/// What does not, and what Kubernetes answers.
const MISTAKES: &[Example] = examples! {
    "pod-namespace" "Misspelt: namepsace, port" "오타: namepsace, port",
    "rc-template" "Template without spec" "spec이 없는 템플릿",
    "rc-selector" "Selector that matches nothing" "일치하는 파드가 없는 셀렉터",
    "rs-template" "ReplicaSet without labels" "레이블이 없는 레플리카셋",
    "rs-version" "Wrong apiVersion" "잘못된 apiVersion",
    "rs-selector" "ReplicaSet without selector" "셀렉터가 없는 레플리카셋",
    "service-selector" "Service that no pod answers for" "응답할 파드가 없는 서비스",
    "service-label" "label instead of labels" "labels 대신 label",
    "service-kind" "type instead of kind" "kind 대신 type",
    "service-type" "Misspelt type" "잘못된 type 값",
};

/// How the file of a script is called that tells of what it does.
pub const SCRIPT: &str = ".case";

/// The group of lessons that are told on the Raft bench.
pub const RAFT: &str = "raft";

/// A script that tells: its name, its text, and its words in English and in Korean.
struct Lesson(&'static str, [&'static str; 3]);

/// Lists scripts that tell by the names of their files.
macro_rules! lessons {
    ($($name:literal,)*) => {
        &[$(Lesson(
            $name,
            [
                include_str!(concat!("../../examples/told/", $name, ".case")),
                include_str!(concat!("../../examples/told/", $name, ".en.md")),
                include_str!(concat!("../../examples/told/", $name, ".ko.md")),
            ],
        ),)*]
    };
}

/// What is told of Kubernetes.
const TOLD: &[Lesson] = lessons! {
    "spread",
    "pending",
    "lost-node",
    "autoscaler",
    "stuck-update",
    "over-quota",
    "lost-master",
    "bare-metal",
    "cloud",
};

/// What is told of etcd and Raft.
const TOLD_OF_RAFT: &[Lesson] = lessons! {
    "first-election",
    "leader-crash",
    "old-leader-returns",
    "split-vote",
    "pre-vote",
    "transfer",
    "quorum-lost",
    "partition",
    "figure-7",
    "figure-8",
    "membership",
    "snapshot",
    "restore",
};

/// The manifests of the library. They are there before the cluster is.
pub fn manifests() -> Vec<ExampleGroup> {
    let group = |id, title: [&str; 2], examples: &[Example]| ExampleGroup {
        id,
        title: title.map(SmolStr::from),
        examples: examples.iter().map(view).collect(),
    };
    let mistakes = ["Mistakes, and what Kubernetes answers", "흔한 실수와 쿠버네티스의 응답"];
    vec![
        group("works", ["Working examples", "정상 예제"], WORKS),
        group("mistakes", mistakes, MISTAKES),
    ]
}

/// The whole library: its lessons come with the cluster on which they are played, and so does what
/// can be installed there.
pub fn examples() -> Vec<ExampleGroup> {
    let group = |id, title: [&str; 2], lessons: &[Lesson]| ExampleGroup {
        id,
        title: title.map(SmolStr::from),
        examples: lessons.iter().map(lesson).collect(),
    };
    let mut groups = vec![
        group("told", ["Told step by step", "단계별 설명"], TOLD),
        group(RAFT, ["etcd and Raft, step by step", "etcd와 Raft 단계별 설명"], TOLD_OF_RAFT),
    ];
    groups.extend(manifests());
    groups.push(ExampleGroup {
        id: "installed",
        title: ["Installed by manifest", "매니페스트로 설치"].map(SmolStr::from),
        examples: INSTALLED.iter().map(view).collect(),
    });
    groups
}

/// The file of the example that has this name in links.
pub fn named(name: &str) -> Option<FileView> {
    let mut manifests = WORKS.iter().chain(MISTAKES).chain(INSTALLED);
    let example = manifests.find(|Example(known, ..)| *known == name);
    let lessons = || TOLD.iter().chain(TOLD_OF_RAFT);
    let told = || lessons().find(|Lesson(known, ..)| *known == name).map(lesson);
    example.map(view).or_else(told).map(|view| FileView { name: view.file, text: view.text })
}

/// The file that is open at first.
pub fn first() -> FileView {
    let view = view(&WORKS[0]);
    FileView { name: view.file, text: view.text }
}

fn lesson(lesson: &Lesson) -> ExampleView {
    let Lesson(name, [script, en, ko]) = lesson;
    let file = format_smolstr!("{name}{SCRIPT}");
    let title = |words: &str| {
        let first = words.lines().next().unwrap_or_default();
        SmolStr::from(first.trim_start_matches("# "))
    };
    // What stands between its title and its first beat.
    let about = |words: &str| {
        let lines = words.lines().skip(1).take_while(|line| !line.starts_with('#'));
        SmolStr::from(lines.collect::<Vec<_>>().join(" ").trim())
    };
    let beside = |name: &str| match name {
        _ if name.ends_with(".en.md") => Some((*en).to_owned()),
        _ => Some((*ko).to_owned()),
    };
    ExampleView {
        id: SmolStr::new_static(name),
        title: [title(en), title(ko)],
        about: [about(en), about(ko)],
        text: with_words(&file, script, beside),
        file,
    }
}

fn view(example: &Example) -> ExampleView {
    let Example(name, title, text) = example;
    ExampleView {
        id: SmolStr::new_static(name),
        file: format_smolstr!("{name}.yaml"),
        title: title.map(SmolStr::new_static),
        about: Default::default(),
        text: (*text).to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::rooms::manifest::Diagnoser;
    use crate::scenario::{self, Script};
    use crate::view::engine::manuscript::check;
    use crate::view::manuscript::{Severity, worst};

    #[test]
    fn what_is_told_comes_about_and_has_words_in_both_languages() {
        for told in TOLD.iter().chain(TOLD_OF_RAFT).map(lesson) {
            let (script, problems) = Script::parse(&told.text);
            assert_eq!(problems, [], "{}", told.id);
            let transcript = scenario::run(&script);
            let wrong: Vec<_> = transcript.differences().map(|(_, text)| text).collect();
            assert_eq!(wrong, [""; 0], "{}:\n{transcript}", told.id);
            for words in script.beats.iter().flat_map(|beat| &beat.words) {
                assert!(!words.heading.is_empty() && !words.text.is_empty(), "{}", told.id);
            }
        }
    }

    #[test]
    fn what_can_be_installed_is_what_scripts_install() {
        let scripts = [
            "balancer",
            "gateway",
            "ingress",
            "pod-network-installed",
            "storage-installed",
            "autoscaler-follows-load",
            "addons-installed",
        ];
        let read = |name| std::fs::read_to_string(format!("tests/scenarios/{name}.case")).unwrap();
        let scripts: String = scripts.into_iter().map(read).collect();
        for Example(name, _, text) in INSTALLED {
            let file = format!("file {name}.yaml <<EOF\n{text}EOF\n");
            assert!(scripts.contains(&file), "no script installs {name} as it is in the library");
        }
    }

    #[test]
    fn what_works_has_nothing_wrong() {
        for Example(name, _, text) in WORKS {
            let found = check(&mut Diagnoser::default(), text);
            let worst = worst(&found).map(|(severity, _)| severity);
            assert!(worst.is_none_or(|worst| worst > Severity::Error), "{name}: {found:#?}");
        }
    }
}

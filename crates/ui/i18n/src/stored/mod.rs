//! Messages of the picture of etcd.

pub mod command;

use orrery_view::stored::{Detail, Effect, Phrase, StoredObject, Trouble};
use orrery_view::subject::ObjectId;

use crate::{Lang, Message, Texts, story, texts};

pub use command::{OBJECT, pill, sentence};

texts! {
    TITLE = "Objects in etcd", "etcd에 저장된 오브젝트";
    NAMESPACE = "namespace", "네임스페이스";
    CLUSTER_WIDE = "cluster-wide", "클러스터 전체";
    OLD = "old", "이전";
    NEW = "new", "신규";
    NO_NODE = "no node yet", "노드 미정";
    VACANT = "nothing of yours", "내 오브젝트 없음";
    YOUR_APP = "your app", "내 앱";
    KEEPS_COPIES = "keeps copies", "파드 수 유지";
    PODS = "Pods", "파드";
    NO_APP_YET = "No app of yours is here.", "내 앱이 없습니다.";
    HOW_APPS_ARE_STORED = "Most apps are stored like this.", "앱은 보통 이렇게 저장됩니다.";
    OPEN_OBJECTS = "open Objects", "오브젝트 화면 열기";
    ADDONS = "add-ons", "애드온";
    NAMES = "names:", "이름:";
    addon_is_ready(name: &str) = "Add-on {name}: ready", "애드온 {name}: 준비됨";
    addon_is_not_ready(name: &str) = "Add-on {name}: not ready", "애드온 {name}: 준비 안 됨";
    wanted(count: u32) = "{count} wanted", "목표 {count}";
    ready(count: u32) = "{count} ready", "준비 {count}";
    done(count: u32) = "{count} done", "완료 {count}";
    ready_endpoints(count: u32) = "ready endpoints: {count}", "준비된 엔드포인트 {count}개";
    more(count: usize) = "{count} more", "{count}개 더";
    on_node(node: &str) = "on {node}", "{node}에 배정됨";
    uncreated(count: usize, reason: &str) = "{count} not created: {reason}",
        "{count}개 생성 실패: {reason}";
    unschedulable(count: usize, reason: &str) = "{count} without a node: {reason}",
        "{count}개 노드 미정: {reason}";
    failing(count: usize, status: &str) = "{count} failing: {status}", "{count}개 실패: {status}";
}

/// Words a text of the picture.
pub fn phrase(phrase: Phrase, lang: Lang) -> String {
    let message: Message = match phrase {
        Phrase::Kind(kind) => return short_kind(kind, lang).to_owned(),
        Phrase::Count(count, kind) => return count_of(count, short_kind(kind, lang), lang),
        Phrase::Description(object) => return description(object, lang),
        Phrase::Effect(effect) => effect_name(effect).into(),
        Phrase::Trouble(Trouble::Uncreated(count, reason)) => uncreated(*count, &reason[lang]),
        Phrase::Trouble(Trouble::Unschedulable(count, reason)) => unschedulable(*count, reason),
        Phrase::Trouble(Trouble::Failing(count, status)) => failing(*count, status),
        Phrase::Wanted(count) => wanted(count),
        Phrase::Ready(count) => ready(count),
        Phrase::Done(count) => done(count),
        Phrase::More(count) => more(count),
        Phrase::OpenObjects => OPEN_OBJECTS.into(),
        Phrase::Namespace => NAMESPACE.into(),
        Phrase::ClusterWide => CLUSTER_WIDE.into(),
        Phrase::Addon(it) if it.is_ready => addon_is_ready(&it.name),
        Phrase::Addon(it) => addon_is_not_ready(&it.name),
        Phrase::Addons => ADDONS.into(),
        Phrase::Names => NAMES.into(),
        Phrase::Old => OLD.into(),
        Phrase::New => NEW.into(),
        Phrase::NoNode => NO_NODE.into(),
        Phrase::Vacant => VACANT.into(),
        Phrase::YourApp => YOUR_APP.into(),
        Phrase::KeepsCopies => KEEPS_COPIES.into(),
        Phrase::Pods => PODS.into(),
        Phrase::NoAppYet => NO_APP_YET.into(),
        Phrase::HowAppsAreStored => HOW_APPS_ARE_STORED.into(),
    };
    message.brief(lang)
}

pub fn short_kind(kind: &str, lang: Lang) -> &str {
    match kind {
        "PersistentVolumeClaim" => "PVC",
        "HorizontalPodAutoscaler" => "HPA",
        "CustomResourceDefinition" => "CRD",
        "PodDisruptionBudget" => "PDB",
        "CertificateSigningRequest" => "CSR",
        _ => story::kind_name(kind, lang),
    }
}

/// Returns the English plural of a kind.
fn plural(kind: &str) -> String {
    match kind.strip_suffix('y') {
        Some(stem) if !stem.ends_with(['a', 'e', 'o']) => format!("{stem}ies"),
        _ if kind.ends_with("ss") || kind.ends_with("us") => format!("{kind}es"),
        _ if kind.ends_with('s') => kind.to_owned(),
        _ => format!("{kind}s"),
    }
}

pub fn count_of(count: usize, noun: &str, lang: Lang) -> String {
    match (lang, count) {
        (Lang::Ko, _) => format!("{noun} {count}개"),
        (Lang::En, 1) => format!("1 {noun}"),
        (Lang::En, _) => format!("{count} {}", plural(noun)),
    }
}

/// Names an object, or the kind of a list.
fn name_of(id: &ObjectId, lang: Lang) -> String {
    let kind = story::kind_name(&id.kind, lang);
    match (id.name.as_str(), lang) {
        ("", Lang::En) => plural(kind),
        ("", Lang::Ko) => kind.to_owned(),
        (name, _) => format!("{kind} {name}"),
    }
}

const fn effect_name(effect: Effect) -> Texts {
    match effect {
        Effect::Read => ["read", "조회됨"],
        Effect::Unchanged => ["unchanged", "변경 없음"],
        Effect::DryRun => ["dry run", "dry run"],
        Effect::NotFound => ["not found", "없음"],
        Effect::Refused => ["refused", "거부됨"],
        Effect::Changed => ["changed", "변경됨"],
        Effect::Deleted => ["deleted", "삭제됨"],
        Effect::Created => ["created", "생성됨"],
    }
}

fn description(object: &StoredObject, lang: Lang) -> String {
    if object.id.name.is_empty() {
        return count_of(0, story::kind_name(&object.id.kind, lang), lang);
    }
    let say = |it: Phrase| phrase(it, lang);
    let mut parts = match &object.detail {
        Detail::Note(text) | Detail::Schedule(text) => vec![text.to_string()],
        Detail::Replicas { wanted, ready } => {
            vec![say(Phrase::Wanted(*wanted)), say(Phrase::Ready(*ready))]
        }
        Detail::Completions { wanted, done } => {
            vec![say(Phrase::Wanted(*wanted)), say(Phrase::Done(*done))]
        }
        Detail::Pod { status, node, .. } => {
            vec![status.to_string(), node.as_deref().map_or(NO_NODE.into(), on_node).text(lang)]
        }
        Detail::Service { access, ready } => {
            vec![access.to_string(), ready_endpoints(*ready).text(lang)]
        }
        Detail::Quota(gauges) => {
            gauges.iter().map(|it| format!("{} {}/{}", it.resource, it.used, it.hard)).collect()
        }
        Detail::Vacant | Detail::Ghost => Vec::new(),
    };
    parts.insert(0, name_of(&object.id, lang));
    parts.extend(object.effect.map(|effect| say(Phrase::Effect(effect))));
    parts.extend(object.trouble.as_ref().map(|trouble| say(Phrase::Trouble(trouble))));
    parts.retain(|part| !part.is_empty());
    parts.join(", ")
}

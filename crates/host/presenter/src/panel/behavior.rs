//! The behavior panel of a pod or workload: says what is assumed of unknown images, and writes the
//! annotations or the image profile that override it.

use orrery_api::types::{Container, ObjectMeta, PodSpec};
use orrery_api::{Codec, Object, Value};
use orrery_cluster::{Cluster, Style};
use orrery_i18n::{Lang, Texts};
use orrery_images::assumed::{self, Expectations};
use orrery_images::behavior::{Behavior, Origin};
use orrery_images::{overrides, profile};
use orrery_protocol::host::Change;
use orrery_scenario::user_file;
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Block, ButtonAction, Cell, Form, FormField, run_button};
use orrery_view::editor::FileView;
use orrery_view::subject::{ObjectId, Subject};

use super::facts;
use crate::context::notice;
use crate::lookup::served;
use orrery_diagnosis::shell;
use orrery_i18n::behavior as texts;

const CHANGE: Texts = ["Change the behavior", "동작 바꾸기"];
const OF_POD: Texts = [
    "These annotations exist only in the simulation. They change this pod at once.",
    "시뮬레이션 전용 어노테이션입니다. 이 파드에 바로 적용됩니다.",
];
const OF_TEMPLATE: Texts = [
    "These annotations exist only in the simulation. They change the pod template, so they apply to new pods.",
    "시뮬레이션 전용 어노테이션입니다. 파드 템플릿을 바꾸므로 새 파드부터 적용됩니다.",
];
const RESET: Texts = ["Reset", "초기화"];
const SAVE: Texts = ["Save", "저장"];
/// The label of each of `overrides::all_keys`.
const LABELS: [Texts; 14] = [
    ["Ports", "포트"],
    ["Start-up time", "기동 시간"],
    ["Exit code", "종료 코드"],
    ["Exit after", "종료까지 시간"],
    ["Memory", "메모리"],
    ["Memory leak", "메모리 누수"],
    ["Log line", "로그"],
    ["HTTP status", "HTTP 상태 코드"],
    ["Response", "응답 본문"],
    ["Request time", "요청 처리 시간"],
    ["CPU per request", "요청당 CPU 시간"],
    ["On SIGTERM", "SIGTERM 처리"],
    ["Hang after", "응답 중단까지 시간"],
    ["Calls", "호출"],
];
/// The buttons, each with the annotations that it sets. A running pod has already started, so the
/// first is only for templates.
const PRESETS: [(Texts, &[(&str, &str)]); 4] = [
    (["Start slowly", "느리게 기동"], &[("startup", "45s")]),
    (["Crash", "크래시"], &[("exit-code", "1"), ("log", "FATAL: cannot connect to the database")]),
    (["Leak memory", "메모리 누수"], &[("memory-leak", "10Mi/s")]),
    (["Return 503", "503 응답"], &[("status", "503")]),
];

/// The pods that an object stands for.
struct Template {
    /// The path from the object to the template; empty for a pod.
    path: &'static [&'static str],
    spec: PodSpec,
    meta: ObjectMeta,
}

fn find<'a>(cluster: &'a Cluster, id: &ObjectId) -> Option<(&'a Object, Template)> {
    if !matches!(&*id.kind, "Pod" | "Deployment" | "StatefulSet" | "DaemonSet" | "CronJob") {
        return None;
    }
    let path = user_file::template_path(&id.kind);
    let object = served(cluster, id)?;
    let value = object.to_value();
    let template = value.at_path(path);
    let spec = PodSpec::load(template.at("spec"));
    let mut meta = template.at("metadata").clone();
    if id.kind == "CronJob" {
        // The pods get this owner, which makes their programs run to completion.
        let job = Value::map([("kind", "Job".into()), ("controller", true.into())]);
        *meta.entry("ownerReferences") = vec![job].into();
    }
    let meta = ObjectMeta::load(&meta);
    Some((object, Template { path, spec, meta }))
}

/// Returns the panel of a subject, or `None` if its programs cannot be changed.
pub(crate) fn blocks(cluster: &Cluster, subject: &Subject, lang: Lang) -> Option<Vec<Block>> {
    let Subject::Object(id) = subject else { return None };
    let (_, template) = find(cluster, id).filter(|_| cluster.config().style != Style::Bare)?;
    let Template { path, spec, meta } = &template;
    // Add-ons and control plane components are simulated outside their containers.
    let is_addon = spec.containers.iter().any(|it| orrery_addons::is_known(&it.image));
    if is_addon || meta.annotation("kubernetes.io/config.mirror").is_some() {
        return None;
    }
    let text = |texts: Texts| texts[lang].to_owned();
    let containers = spec.init_containers.iter().chain(spec.containers.iter());
    let mut blocks = Vec::new();
    let mut facts = Vec::new();
    let mut files = std::collections::BTreeSet::new();
    for container in containers {
        let behavior = Behavior::of(container, spec, meta, cluster.profiles());
        blocks.extend(assumption(container, &behavior, &template, lang));
        facts.extend(facts::blocks(container, &behavior, lang));
        for file in facts::profile_files(&behavior) {
            blocks.push(Block::Note(texts::is_described(&container.image, &file).brief(lang)));
            files.insert(file);
        }
    }
    blocks.dedup();
    let value = |key: &str| meta.annotation(&[overrides::PREFIX, key].concat()).unwrap_or_default();
    let current = meta
        .annotations
        .iter()
        .filter_map(|(name, value)| Some((name.strip_prefix(overrides::PREFIX)?, value.as_str())));
    let current: Vec<(&str, &str)> = current.collect();
    let presets = PRESETS.iter().skip(usize::from(path.is_empty()));
    let mut buttons: Vec<_> = presets
        .filter_map(|(label, values)| {
            Some(run_button(&text(*label), command(cluster, id, values)?))
        })
        .collect();
    if !current.is_empty() {
        let list: Vec<String> =
            current.iter().map(|(key, value)| format!("{key}={value}")).collect();
        blocks.push(Block::Note(texts::is_overridden(&list.join(", ")).brief(lang)));
        let removed: Vec<(&str, &str)> = current.iter().map(|(key, _)| (*key, "")).collect();
        buttons.extend(command(cluster, id, &removed).map(|line| run_button(&text(RESET), line)));
    }
    for file in files {
        let unload = ButtonAction::Send(Intent::UnloadProfile(file.to_string()));
        buttons.push((texts::unload(&file).brief(lang), unload));
    }
    blocks.extend(overrides::errors(spec, meta).into_iter().map(Block::Note));
    let field = |((key, example), label): ((&str, &str), Texts)| FormField {
        key: key.to_owned(),
        label: text(label),
        value: value(key).to_owned(),
        example: example.to_owned(),
    };
    let form = Block::Form(Box::new(Form {
        title: text(CHANGE),
        hint: text(if path.is_empty() { OF_POD } else { OF_TEMPLATE }),
        buttons: Cell::Buttons(buttons),
        object: id.clone(),
        fields: overrides::all_keys().zip(LABELS).map(field).collect(),
        submit: text(SAVE),
        write_profile: text(texts::WRITE_PROFILE),
        facts_title: text(texts::FACTS),
        facts,
    }));
    // The notes are one block, so that the form keeps its place and the focus when they change.
    Some(vec![Block::Columns(vec![blocks]), form])
}

/// Returns the note on what is assumed of a container, unless its image is well known.
fn assumption(
    container: &Container,
    behavior: &Behavior,
    template: &Template,
    lang: Lang,
) -> Option<Block> {
    if !behavior.is_assumed() {
        return None;
    }
    let Template { spec, meta, .. } = template;
    let ports: Vec<String> =
        Expectations::ports(container, spec).iter().map(u16::to_string).collect();
    let completes = assumed::runs_to_completion(container, spec, meta);
    let detail = match (completes, ports.len()) {
        (true, _) if behavior.overrides().exit().is_some() => ["", ""].into(),
        (false, _) if behavior.stated("ports").is_some() => ["", ""].into(),
        (true, _) => texts::COMPLETES.into(),
        (false, 0) => texts::FOLLOWS_SERVICES.into(),
        (false, 1) => texts::listens(&ports[0]),
        (false, _) => texts::listens_on_several(&ports.join(", ")),
    };
    Some(Block::Note(texts::assumed(&container.image, &detail.text(lang)).brief(lang)))
}

/// Returns the command that sets annotations by key. An empty value removes one.
pub(crate) fn command(cluster: &Cluster, id: &ObjectId, values: &[(&str, &str)]) -> Option<String> {
    let (object, Template { path, .. }) = find(cluster, id)?;
    let named = values.iter().map(|(key, value)| ([overrides::PREFIX, key].concat(), *value));
    if path.is_empty() {
        let arg = |(name, value): (String, &str)| match value {
            "" => shell::word(&format!("{name}-")),
            _ => shell::word(&format!("{name}={value}")),
        };
        let args = named.map(arg).collect::<Vec<_>>().join(" ");
        return Some(shell::kubectl("annotate", object, &format!("--overwrite {args}")));
    }
    let entry = |(name, value): (String, &str)| {
        (name.into(), if value.is_empty() { Value::Null } else { value.into() })
    };
    let annotations: orrery_api::Fields = named.map(entry).collect();
    let keys = path.iter().chain(&["metadata", "annotations"]).rev();
    let patch = keys.fold(Value::from(annotations), |inner, key| Value::map([(*key, inner)]));
    Some(shell::kubectl("patch", object, &format!("-p {}", shell::word(&patch.to_json()))))
}

/// Returns an object's template with changed annotations, or says which of them is invalid.
fn changed_template(
    cluster: &Cluster,
    id: &ObjectId,
    values: &[(String, String)],
    out: &mut Vec<Change>,
) -> Option<Template> {
    let (_, mut template) = find(cluster, id)?;
    let mut annotations = template.meta.annotations.dump();
    for (key, value) in values {
        let key = [overrides::PREFIX, key].concat();
        match value.as_str() {
            "" => _ = annotations.make_map().remove(&key),
            value => *annotations.entry(&key) = value.into(),
        }
    }
    template.meta.annotations = Codec::load(&annotations);
    let is_changed = |key: &str| values.iter().any(|it| key[overrides::PREFIX.len()..] == it.0);
    let invalid = overrides::invalid_annotations(&template.spec, &template.meta);
    if let Some(error) = invalid.iter().find(|it| is_changed(&it.key)) {
        out.push(notice(texts::not_applied(&format!("{}: {}", error.key, error.message))));
        return None;
    }
    Some(template)
}

/// Opens a profile that says of an object's images what its annotations say, with `values`.
pub(crate) fn write_profile(
    cluster: &Cluster,
    id: &ObjectId,
    values: &[(String, String)],
    out: &mut Vec<Change>,
) {
    let Some(Template { spec, meta, .. }) = changed_template(cluster, id, values, out) else {
        return;
    };
    let mut documents = Vec::new();
    for container in spec.containers.iter() {
        let mut facts = Behavior::of(container, &spec, &meta, &Default::default()).facts();
        facts.retain(|it| it.origin == Origin::Annotation);
        let (calls, others): (Vec<_>, Vec<_>) =
            facts.iter().partition(|it| it.key == overrides::CALLS.0);
        let calls = calls.iter().map(|it| &*it.value).collect::<Vec<_>>().join(", ");
        let mut values: Vec<_> = others.iter().map(|it| (it.key, &*it.value)).collect();
        values.push((overrides::CALLS.0, &calls));
        documents.push(profile::from_annotations(&[&container.image], &values));
    }
    let name = format!("{}-profile.yaml", id.name).into();
    out.push(Change::Open(FileView { name, text: documents.join("---\n") }));
    out.push(notice(texts::WROTE_PROFILE.into()));
}

/// Returns the line that sets an object's annotations by key, unless one is invalid.
pub(crate) fn override_line(
    cluster: &Cluster,
    id: &ObjectId,
    values: &[(String, String)],
    out: &mut Vec<Change>,
) -> Option<String> {
    changed_template(cluster, id, values, out)?;
    let values: Vec<(&str, &str)> = values.iter().map(|(key, value)| (&**key, &**value)).collect();
    command(cluster, id, &values)
}

//! Words what the last command did at the API server: as a sentence, and as the label of a wire.

use orrery_view::format::columns;
use orrery_view::stored::{CommandEffects, Effect, Gate, Query, Refusal};
use orrery_view::subject::ObjectId;

use super::{count_of, effect_name, name_of, short_kind};
use crate::{Lang, Message, Texts, texts};

/// The most columns of a label. A Korean letter takes two.
const PILL_COLUMNS_MAX: usize = 16;

texts! {
    OBJECT = "object", "오브젝트";
    both(first: &str, second: &str) = "{first} and {second}", "{first}{과} {second}";
    at_least(objects: &str) = "at least {objects}", "{objects} 이상";
    within(objects: &str, namespace: &str) = "{objects} in namespace {namespace}",
        "{namespace} 네임스페이스의 {objects}";
    RECEIVED = "The API server has received the request.", "API 서버가 요청을 받았습니다.";
    stored(objects: &str) = "The API server stored {objects} in etcd.",
        "API 서버가 {objects}{을} etcd에 저장했습니다.";
    changed(objects: &str) = "The API server changed {objects} in etcd.",
        "API 서버가 etcd의 {objects}{을} 변경했습니다.";
    deleted(objects: &str) = "The API server accepted the deletion of {objects}.",
        "API 서버가 {objects}의 삭제 요청을 받아들였습니다.";
    stored_and_deleted(stored: &str, deleted: &str) =
        "The API server stored {stored}, and accepted the deletion of {deleted}.",
        "API 서버가 {stored}{을} 저장하고 {deleted}의 삭제 요청을 받아들였습니다.";
    dry_run(objects: &str) = "The API server checked {objects} in a dry run, and stored nothing.",
        "API 서버가 {objects}{을} dry run으로 검사만 하고 저장하지 않았습니다.";
    unchanged(objects: &str) = "The API server changed nothing for {objects}.",
        "API 서버가 {objects}{을} 변경하지 않았습니다.";
    read(objects: &str) = "The API server returned {objects}, and stored nothing.",
        "API 서버가 {objects}{을} 조회만 했습니다.";
    no_match(objects: &str) = "The API server found no matching {objects}.",
        "API 서버가 조건에 맞는 {objects}{을} 찾지 못했습니다.";
    not_found(object: &str) = "The API server did not find {object}.",
        "API 서버가 {object}{을} 찾지 못했습니다.";
    relayed(part: &str, object: &str) = "The API server passed the {part} request for {object} on to a node.",
        "API 서버가 {object}의 {part} 요청을 노드로 전달했습니다.";
    token(account: &str) = "The API server issued a token for {account}, and stored nothing.",
        "API 서버가 {account}의 토큰을 저장 없이 발급했습니다.";
    REVIEWED = "The API server answered a question about a user's identity or permissions.",
        "API 서버가 사용자의 신원 또는 권한을 확인해 응답했습니다.";
    DISCOVERED = "The API server listed the kinds that it serves, and stored nothing.",
        "API 서버가 지원하는 리소스 종류만 알려 주었습니다.";
    answered(path: &str) = "The API server answered a request for {path}.",
        "API 서버가 {path} 요청에 응답했습니다.";
    REQUEST = "the request", "요청";
    request_for(object: &str) = "the request for {object}", "{object} 요청";
    refused(request: &str, reason: &str) = "The API server refused {request} ({reason}).",
        "API 서버가 {request}{을} 거부했습니다({reason}).";
    refused_at(request: &str, gate: &str, code: u16) = "The API server refused {request} at {gate} ({code}).",
        "API 서버가 {request}{을} {gate} 단계에서 거부했습니다({code}).";
    failed(request: &str, code: u16) = "The API server answered {request} with error {code}.",
        "API 서버가 {request}에 {code} 오류로 응답했습니다.";
    partly_refused(objects: &str, request: &str, reason: &str) =
        "The API server accepted changes to {objects}, but not {request} ({reason}).",
        "API 서버가 {objects}의 변경은 받아들였지만 {request}{은} 실패했습니다({reason}).";
    count_stored(count: &str) = "wrote {count}", "{count}개 저장";
    objects_stored(objects: &str) = "wrote {objects}", "{objects} 저장";
    count_changed(count: &str) = "changed {count}", "{count}개 변경";
    count_deleted(count: &str) = "deleted {count}", "{count}개 삭제";
    count_read(count: &str) = "read {count}", "{count}개 조회";
    kind_read(objects: &str) = "read {objects}", "{objects} 조회";
    NONE_FOUND = "none found", "결과 없음";
    TOKEN_ISSUED = "token issued", "토큰 발급";
    ACCESS_CHECK = "access check", "권한 확인";
    KINDS_LISTED = "kinds listed", "종류 조회";
    ANSWERED = "answered", "응답 완료";
    SENT = "request", "요청";
}

const WRITES: [Effect; 3] = [Effect::Created, Effect::Changed, Effect::Deleted];

const fn gate_name(gate: Gate) -> Texts {
    match gate {
        Gate::Authentication => ["authentication", "인증"],
        Gate::Authorization => ["authorization", "인가"],
        Gate::Admission => ["admission", "어드미션"],
        Gate::Validation => ["validation", "유효성 검사"],
        Gate::NotFound => ["not found", "없음"],
        Gate::Conflict => ["conflict", "충돌"],
        Gate::Other => ["error", "오류"],
    }
}

fn reason(refusal: &Refusal, lang: Lang) -> String {
    format!("{} {}", refusal.code, gate_name(refusal.gate)[lang])
}

/// Counts objects, by their kind if they have only one.
fn counted(ids: &[&ObjectId], lang: Lang) -> String {
    let first = ids.first().filter(|first| ids.iter().all(|id| id.kind == first.kind));
    count_of(ids.len(), first.map_or(OBJECT[lang], |id| short_kind(&id.kind, lang)), lang)
}

/// Names one or two objects, and counts more.
fn listed(command: &CommandEffects, effects: &[Effect], lang: Lang) -> String {
    let ids = command.with(effects);
    match ids[..] {
        _ if command.is_partial => at_least(&counted(&ids, lang)).text(lang),
        [only] => name_of(only, lang),
        [first, second] if first.kind != second.kind => {
            both(&name_of(first, lang), &name_of(second, lang)).text(lang)
        }
        _ => counted(&ids, lang),
    }
}

/// Adds to a text the namespace that all of `ids` share, if there is one.
fn located(text: String, ids: &[&ObjectId], lang: Lang) -> String {
    let namespace = ids.first().map_or("", |id| id.namespace.as_str());
    match !namespace.is_empty() && ids.iter().all(|id| id.namespace == namespace) {
        true => within(&text, namespace).text(lang),
        false => text,
    }
}

fn missing(id: &ObjectId, lang: Lang) -> Message {
    let text = located(name_of(id, lang), &[id], lang);
    if id.name.is_empty() { no_match(&text) } else { not_found(&text) }
}

fn refusal_sentence(command: &CommandEffects, refusal: &Refusal, lang: Lang) -> Message {
    let target = refusal.target.as_ref();
    let request = target.map_or(REQUEST.into(), |id| request_for(&name_of(id, lang))).text(lang);
    match (refusal.gate, target) {
        _ if command.wrote() => {
            partly_refused(&listed(command, &WRITES, lang), &request, &reason(refusal, lang))
        }
        (Gate::NotFound, Some(id)) => missing(id, lang),
        (Gate::NotFound | Gate::Other, _) => failed(&request, refusal.code),
        (Gate::Conflict, _) => refused(&request, &reason(refusal, lang)),
        (gate, _) => refused_at(&request, gate_name(gate)[lang], refusal.code),
    }
}

/// Says in one sentence what a command did.
pub fn sentence(command: &CommandEffects, lang: Lang) -> String {
    let has = |effect: Effect| !command.with(&[effect]).is_empty();
    let list = |effects: &[Effect]| listed(command, effects, lang);
    let message = match (&command.refusal, &command.query) {
        (Some(refusal), _) => refusal_sentence(command, refusal, lang),
        _ if has(Effect::Deleted) && (has(Effect::Created) || has(Effect::Changed)) => {
            let kept = list(&[Effect::Created, Effect::Changed]);
            stored_and_deleted(&kept, &list(&[Effect::Deleted]))
        }
        _ if has(Effect::Deleted) => deleted(&list(&WRITES)),
        _ if has(Effect::Created) => stored(&list(&WRITES)),
        _ if has(Effect::Changed) => changed(&list(&WRITES)),
        _ if has(Effect::DryRun) => dry_run(&list(&[Effect::DryRun])),
        _ if has(Effect::Unchanged) => unchanged(&list(&[Effect::Unchanged])),
        (_, Some(Query::Nothing(id))) => missing(id, lang),
        (_, Some(Query::Relayed(id, part))) => relayed(part, &name_of(id, lang)),
        (_, Some(Query::Token(id))) => token(&name_of(id, lang)),
        (_, Some(Query::Review)) => REVIEWED.into(),
        (_, Some(Query::Discovery)) => DISCOVERED.into(),
        (_, Some(Query::Path(path))) => answered(path),
        _ if has(Effect::Read) => {
            read(&located(list(&[Effect::Read]), &command.with(&[Effect::Read]), lang))
        }
        _ => RECEIVED.into(),
    };
    message.brief(lang)
}

/// Says in two or three words what a command did.
pub fn pill(command: &CommandEffects, lang: Lang) -> String {
    let has = |effect: Effect| !command.with(&[effect]).is_empty();
    let plus = if command.is_partial { "+" } else { "" };
    let count = |effects: &[Effect]| format!("{}{plus}", command.with(effects).len());
    let fits = |text: &str| columns(text) <= PILL_COLUMNS_MAX;
    let message = match (&command.refusal, &command.query) {
        (Some(refusal), _) => return reason(refusal, lang),
        _ if has(Effect::Created) && !has(Effect::Deleted) => {
            let written = count_of(command.with(&WRITES).len(), OBJECT[lang], lang);
            let named = Some(objects_stored(&written)).filter(|it| fits(&it.text(lang)));
            named.filter(|_| !command.is_partial).unwrap_or(count_stored(&count(&WRITES)))
        }
        _ if has(Effect::Created) || has(Effect::Changed) => count_changed(&count(&WRITES)),
        _ if has(Effect::Deleted) => count_deleted(&count(&WRITES)),
        _ if has(Effect::DryRun) => effect_name(Effect::DryRun).into(),
        _ if has(Effect::Unchanged) => effect_name(Effect::Unchanged).into(),
        (_, Some(Query::Nothing(_))) => NONE_FOUND.into(),
        (_, Some(Query::Relayed(_, part))) => return part.to_string(),
        (_, Some(Query::Token(_))) => TOKEN_ISSUED.into(),
        (_, Some(Query::Review)) => ACCESS_CHECK.into(),
        (_, Some(Query::Discovery)) => KINDS_LISTED.into(),
        (_, Some(Query::Path(path))) if fits(path) => return path.to_string(),
        (_, Some(Query::Path(_))) => ANSWERED.into(),
        _ if has(Effect::Read) => {
            let named = kind_read(&counted(&command.with(&[Effect::Read]), lang));
            let unnamed = kind_read(&count_of(command.objects.len(), OBJECT[lang], lang));
            let fitting = [named, unnamed].into_iter().find(|it| fits(&it.text(lang)));
            fitting.filter(|_| !command.is_partial).unwrap_or(count_read(&count(&[Effect::Read])))
        }
        _ => SENT.into(),
    };
    message.text(lang)
}

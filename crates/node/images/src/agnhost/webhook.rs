//! `agnhost webhook` and `agnhost crd-conversion-webhook`: the sample webhooks.
//!
//! Models test/images/agnhost/{webhook,crd-conversion-webhook}.

use crate::http::{Reply, plain};
use crate::launch::failed;
use crate::listeners::{Handler, Protocol};
use crate::servers::{option, serve};
use crate::view::View;
use orrery_api::{HttpRequest, HttpResponse, Str, Value, base64, quote};
use orrery_manifest::parse_json;
use orrery_sim::Duration;
use orrery_sim::support::Table;
use orrery_userland::ProgramState;
use orrery_userland::files::{Files, absolute_path};
use orrery_userland::getopt::{Flags, Style};

/// The label and data key by which an object asks to be refused.
const MARKER: &str = "webhook-e2e-test";
const DISALLOW: &str = "webhook-disallow";

/// The JSON patch operation that allows a request, if any, or the `status` that denies it.
type Verdict = Result<Option<Value>, Value>;

/// Starts the server of the subcommand `command`.
pub(super) fn start(view: &mut View<'_>, command: &'static str, args: &[Str]) -> ProgramState {
    let program = format!("agnhost {command}");
    let tables = [Table::of(include_str!("webhook.support"), &program)];
    let words: Vec<&str> = args.iter().map(Str::as_str).collect();
    let flags = match Flags::new(&program, &tables, Style::Pflag).parse(&words) {
        Ok(flags) => flags,
        Err(error) => return failed(error.code, error.message + "\n"),
    };
    for flag in ["tls-cert-file", "tls-private-key-file"] {
        let path = flags.value(flag).unwrap_or_default();
        if read(view, path).is_none() {
            return failed(255, format!("open {path}: no such file or directory\n"));
        }
    }
    let state = serve(view, flags.value("port").unwrap_or("443"), Handler::Agnhost(command));
    let container = view.container_mut();
    container.server_args = args.to_vec();
    container.listeners.iter_mut().for_each(|listener| listener.protocol = Protocol::Https);
    state
}

fn read(view: &View<'_>, path: &str) -> Option<Str> {
    view.entry(&absolute_path(&view.container().config.directory, path)).ok()?.kind.read().ok()
}

/// Responds to a review, or to the readiness probe.
pub(super) fn respond(view: &mut View<'_>, command: &str, http: &HttpRequest) -> Reply {
    let mut review = parse_json(&http.body).unwrap_or_default();
    let request = review.make_map().remove("request").unwrap_or_default();
    let sidecar = option(&view.container().server_args, "--sidecar-image");
    let response = match (command, http.path.as_str()) {
        (_, "/readyz") => return Reply::Ready(plain(200, "ok")),
        ("webhook", path) => admit(path, &request, sidecar).map(admission_response),
        (_, path) => (path == "/crdconvert").then(|| conversion_response(&request)),
    };
    let Some(response) = response else { return Reply::Ready(plain(404, "404 page not found\n")) };
    if request.is_null() {
        return Reply::Ready(plain(400, "Request could not be decoded\n"));
    }
    *review.entry("response") = response;
    *review.entry_path(&["response", "uid"]) = request.at("uid").clone();
    let mut response = HttpResponse::new(200, "application/json", review.to_json());
    // This header stands for the certificate in the TLS handshake with an apiserver.
    let path = option(&view.container().server_args, "--tls-cert-file").unwrap_or_default();
    let pem = read(view, path).filter(|_| http.header("user-agent").starts_with("kube-apiserver"));
    response.headers.extend(pem.map(|pem| ("x-orrery-certificate".into(), pem)));
    let due = match (http.path.as_str(), marker_label(request.at("object"))) {
        ("/always-allow-delay-5s", _) => Some(view.now + Duration::from_secs(5)),
        ("/pods", "wait-forever") => None,
        _ => return Reply::Ready(response),
    };
    let reply = view.calls.servers.next_reply();
    if let Some(due) = due {
        view.calls.servers.keep(reply, due, response);
    }
    Reply::Pending(reply)
}

fn marker_label(object: &Value) -> &str {
    object.at_path(&["metadata", "labels", MARKER]).text()
}

fn admission_response(verdict: Verdict) -> Value {
    let mut response = Value::map([("allowed", verdict.is_ok().into())]);
    match verdict {
        Ok(None) => {}
        Ok(Some(operation)) => {
            let patch = format!("[{}]", operation.to_json());
            *response.entry("patch") = base64::encode(patch.as_bytes()).into();
            *response.entry("patchType") = "JSONPatch".into();
        }
        Err(status) => *response.entry("status") = status,
    }
    response
}

/// Decides an AdmissionRequest as the handler of `path` does; `None` if there is no such handler.
fn admit(path: &str, request: &Value, sidecar: Option<&str>) -> Option<Verdict> {
    let is_delete = request.at("operation").text() == "DELETE";
    let object = request.at(if is_delete { "oldObject" } else { "object" });
    let name = request.at("name").text();
    let data = |key| object.at("data").at(key).text();
    let deny = |field: &'static str, text: &str| Err(Value::map([(field, text.into())]));
    let add = |path: &str, value: Value| {
        Ok(Some(Value::map([("op", "add".into()), ("path", path.into()), ("value", value)])))
    };
    let names = |list| object.at("spec").at(list).items().iter().map(|it| it.at("name").text());
    let container =
        |name: &str, image: &str| Value::map([("name", name.into()), ("image", image.into())]);
    let kind = if path == "/configmaps" { "configmap" } else { "custom resource" };
    Some(match path {
        "/always-deny" => deny("message", "this webhook denies all requests"),
        "/add-label" if object.at_path(&["metadata", "labels"]).is_empty() => {
            add("/metadata/labels", Value::map([("added-label", "yes".into())]))
        }
        "/add-label" => add("/metadata/labels/added-label", "yes".into()),
        "/pods" => {
            let label = (marker_label(object) == DISALLOW).then_some("label");
            let named = names("containers").filter(|name| name.contains(DISALLOW));
            let all = label.into_iter().chain(named.map(|_| "container name"));
            let text: String = all.map(|it| format!("the pod contains unwanted {it}; ")).collect();
            if text.is_empty() { Ok(None) } else { deny("message", text.trim_end()) }
        }
        "/pods/attach"
            if (name, object.at("container").text()) == ("to-be-attached-pod", "container1")
                && object.at("stdin").as_bool() == Some(true) =>
        {
            deny("message", &format!("attaching to pod '{name}' is not allowed"))
        }
        "/mutating-pods" if name == "webhook-to-be-mutated" => {
            let added = container("webhook-added-init-container", "webhook-added-image");
            let has_it = names("initContainers").any(|it| it == added.at("name").text());
            if has_it { Ok(None) } else { add("/spec/initContainers", vec![added].into()) }
        }
        "/mutating-pods-sidecar" => match sidecar {
            None => deny("message", "No image specified by the sidecar-image parameter"),
            Some(_) if names("containers").any(|it| it == "webhook-added-sidecar") => Ok(None),
            Some(image) => add("/spec/containers/-", container("webhook-added-sidecar", image)),
        },
        "/configmaps" | "/custom-resource" => match (data(MARKER), is_delete) {
            (DISALLOW, false) => {
                let what = if path == "/configmaps" { "key and value" } else { "data" };
                deny("reason", &format!("the {kind} contains unwanted {what}"))
            }
            ("webhook-nondeletable", true) => {
                let reason = "cannot be deleted because it contains unwanted key and value";
                deny("reason", &format!("the {kind} {reason}"))
            }
            _ => Ok(None),
        },
        "/mutating-configmaps" | "/mutating-custom-resource" => {
            match (data("mutation-start"), data("mutation-stage-1")) {
                (_, "yes") => add("/data/mutation-stage-2", "yes".into()),
                ("yes", _) => add("/data/mutation-stage-1", "yes".into()),
                _ => Ok(None),
            }
        }
        "/crd" if marker_label(object) == DISALLOW => {
            deny("message", "the crd contains unwanted label")
        }
        "/always-allow-delay-5s" | "/pods/attach" | "/mutating-pods" | "/crd" => Ok(None),
        _ => return None,
    })
}

fn conversion_response(request: &Value) -> Value {
    let to = request.at("desiredAPIVersion").text();
    let objects = request.at("objects").items().iter().map(|object| convert(object.clone(), to));
    let (objects, result) = match objects.collect::<Result<Value, String>>() {
        Ok(objects) => (objects, Value::map([("status", "Success".into())])),
        Err(error) => {
            (Value::Null, Value::map([("message", error.into()), ("status", "Failure".into())]))
        }
    };
    Value::map([("convertedObjects", objects), ("result", result)])
}

/// Converts between `hostPort` in v1 and `host` and `port` in v2.
fn convert(mut object: Value, to: &str) -> Result<Value, String> {
    const V1: &str = "stable.example.com/v1";
    const V2: &str = "stable.example.com/v2";
    let from = std::mem::replace(object.entry("apiVersion"), to.into());
    let fields = object.make_map();
    match (from.text(), to) {
        (V1, V2) => {
            if let Some(both) = fields.remove("hostPort") {
                let [host, port] = both.text().split(':').collect::<Vec<_>>()[..] else {
                    return Err(format!("invalid hostPort value `{}`", both.text()));
                };
                fields.insert("host", host.into());
                fields.insert("port", port.into());
            }
        }
        (V2, V1) => {
            let [host, port] = ["host", "port"].map(|key| fields.remove(key).unwrap_or_default());
            if !host.is_null() || !port.is_null() {
                fields.insert("hostPort", format!("{}:{}", host.text(), port.text()).into());
            }
        }
        (V1 | V2, other) | (other, _) => {
            return Err(format!("unexpected conversion version {}", quote(other)));
        }
    }
    Ok(object)
}

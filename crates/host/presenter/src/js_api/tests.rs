//! Tests the JavaScript API through the package's cluster.

use orrery_api::Value;
use orrery_manifest::parse_json;
use orrery_ui_model::js_api::Reply;

use super::{Headless, Outcome};

struct Client {
    cluster: Headless,
    last_id: u32,
    /// Each event of a watch, as `TYPE NAME`.
    events: Vec<String>,
}

impl Client {
    fn new() -> Self {
        let cluster = Headless::new(r#"{"masters": 1, "workers": 2}"#).unwrap();
        Self { cluster, last_id: 0, events: Vec::new() }
    }

    fn request(&mut self, method: &str, value: &str) -> Outcome {
        self.last_id += 1;
        self.cluster.request(self.last_id, method, value.into());
        loop {
            for reply in self.cluster.run_slice() {
                let message = parse_json(reply.json()).unwrap();
                if let Reply::Event(_) = reply {
                    let event = message.at("event");
                    let name = event.at_path(&["object", "metadata", "name"]).text();
                    self.events.push(format!("{} {name}", event.at("type").text()));
                    continue;
                }
                assert_eq!(message.at("id").as_int(), Some(self.last_id.into()));
                assert!(!self.cluster.is_busy());
                let error = message.at("error").as_str();
                return error.map_or(Ok(message.at("value").clone()), |it| Err(it.to_owned()));
            }
        }
    }

    fn try_run(&mut self, line: &str) -> Outcome {
        self.request("run", &Value::map([("line", line.into())]).to_json())
    }

    /// Returns the standard output, the standard error and the exit code.
    fn run(&mut self, line: &str) -> (String, String, i64) {
        let result = self.try_run(line).unwrap();
        let text = |name| result.at(name).text().to_owned();
        (text("stdout"), text("stderr"), result.at("exitCode").as_int().unwrap())
    }

    fn apply(&mut self, yaml: &str) -> Outcome {
        self.request("apply", &Value::from(yaml).to_json())
    }

    fn names(&mut self, selection: &str) -> Vec<String> {
        let objects = self.request("list", selection).unwrap();
        objects.items().iter().map(|it| it.at_path(&["metadata", "name"]).text().into()).collect()
    }

    fn now(&mut self) -> f64 {
        self.request("advance", "0").unwrap().to_json().parse().unwrap()
    }
}

#[test]
fn a_command_gives_its_streams_and_its_exit_code() {
    let mut client = Client::new();
    let not_found = "Error from server (NotFound): pods \"nope\" not found\n";
    for (line, stdout, stderr, code) in [
        ("false", "", "", 1),
        ("echo a; echo b >&2; (exit 3)", "a\n", "b\n", 3),
        ("printf a; echo b >&2", "a", "b\n", 0),
        ("kubectl get pod nope", "", not_found, 1),
        ("kubectl get pods", "", "No resources found in default namespace.\n", 0),
        ("kubectl get ns default -o jsonpath={.kind}", "Namespace", "", 0),
        ("x=1\ncat <<EOF\n$x\nEOF", "1\n", "", 0),
        ("echo $x", "1\n", "", 0),
        ("# nothing", "", "", 0),
        ("ssh node-1 hostname", "node-1\n", "", 0),
        ("sleep 600", "", "", 0),
    ] {
        assert_eq!(client.run(line), (stdout.into(), stderr.into(), code), "{line}");
    }
}

#[test]
fn the_output_is_longer_than_the_screen_and_has_no_hints() {
    let mut client = Client::new();
    assert_eq!(client.run("seq 6000").0.lines().count(), 6000);
    let (_, stderr, _) = client.run("curl -sS 10.96.0.10 --max-time 1");
    assert!(stderr.starts_with("curl: ") && stderr.lines().count() == 1, "{stderr}");
}

#[test]
fn a_seek_takes_back_the_commands_of_its_instant() {
    let mut client = Client::new();
    client.run("kubectl create cm a");
    for seconds in ["0", "20"] {
        let saved = client.request("advance", seconds).unwrap().to_json();
        client.run("kubectl delete cm a");
        client.request("advance", "20").unwrap();
        assert_eq!(client.request("seek", &saved).unwrap().to_json(), saved);
        assert_eq!(client.run("kubectl get cm a -o name").0, "configmap/a\n");
        client.request("advance", "30").unwrap();
        assert_eq!(client.names(r#"{"resource": "cm"}"#), ["a", "kube-root-ca.crt"]);
    }
}

#[test]
fn a_command_that_would_not_end_is_stopped() {
    let mut client = Client::new();
    let before = client.now();
    let watch = r#"{"line": "kubectl get nodes -w -o name", "options": {"timeout": 3}}"#;
    let result = client.request("run", watch).unwrap();
    assert_eq!(result.at("exitCode").as_int(), Some(124));
    assert!(result.at("stdout").text().contains("node/node-1\n"));
    assert!((client.now() - before - 3.0).abs() < 0.1);
    for (line, error) in [
        ("echo 'a", "incomplete"),
        ("cat", "waits for input"),
        ("ssh node-1", "waits for input"),
        ("kubectl edit namespace default", "waits for input"),
        ("kubectl proxy", "serves a port"),
        ("seq 100000 > n; for i in $(seq 9); do cat n; done", "more than 4 MiB"),
    ] {
        let message = client.try_run(line).expect_err(line);
        assert!(message.contains(error), "{line}: {message}");
        assert_eq!(client.run("hostname").0, "workstation\n", "after {line}");
    }
}

#[test]
fn apply_rejects_with_the_error_of_kubectl() {
    let mut client = Client::new();
    client.run("cd /tmp");
    client.apply("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}").unwrap();
    assert_eq!(client.names(r#"{"resource": "cm"}"#), ["a", "kube-root-ca.crt"]);
    let error = client.apply("{apiVersion: v1, kind: ConfigMap, metadata: {name: A}}").unwrap_err();
    assert!(error.starts_with("The ConfigMap \"A\" is invalid"), "{error}");
}

#[test]
fn a_list_has_the_objects_that_kubectl_gets() {
    let mut client = Client::new();
    client.run("kubectl create deployment web --image=nginx && sleep 20");
    client
        .apply(
            "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, \
         metadata: {name: cats.example.com}, spec: {group: example.com, scope: Namespaced, \
         names: {kind: Cat, plural: cats}, versions: [{name: v1, served: true, storage: true, \
         schema: {openAPIV3Schema: {type: object}}}]}}",
        )
        .unwrap();
    client.request("advance", "2").unwrap();
    client.apply("{apiVersion: example.com/v1, kind: Cat, metadata: {name: tom}}").unwrap();
    for resource in ["pods", "deployments.apps", "svc", "namespace", "cat"] {
        let (json, ..) =
            client.run(&format!("kubectl get {resource} -o json --show-managed-fields"));
        let listed = client.request("list", &format!(r#"{{"resource": "{resource}"}}"#)).unwrap();
        assert!(!listed.is_empty());
        assert_eq!(listed.to_json(), parse_json(&json).unwrap().at("items").to_json());
    }
    let system = client.names(r#"{"resource": "deploy", "options": {"namespace": "kube-system"}}"#);
    assert!(system.contains(&"coredns".into()) && !system.contains(&"web".into()));
    let all = client.names(r#"{"resource": "deploy", "options": {"allNamespaces": true}}"#);
    assert_eq!(all.len(), system.len() + 1);
}

#[test]
fn a_watch_sees_every_change_and_follows_a_seek() {
    let mut client = Client::new();
    client.request("watch", r#"{"resource": "configmaps"}"#).unwrap();
    let watch = client.last_id;
    assert_eq!(client.events.split_off(0), ["ADDED kube-root-ca.crt"]);
    let before = client.now();
    client.request("advance", "1").unwrap();
    client.run("kubectl create cm a; kubectl label cm a b=c; kubectl delete cm a");
    client.run("kubectl create cm b; kubectl create cm elsewhere -n kube-system");
    assert_eq!(client.events.split_off(0), ["ADDED a", "MODIFIED a", "DELETED a", "ADDED b"]);
    client.request("seek", &before.to_string()).unwrap();
    assert_eq!(client.events.split_off(0), ["DELETED b"]);
    assert_eq!(client.now(), before);
    assert_eq!(client.request("seek", "300").unwrap().to_json(), "300");
    assert_eq!(client.events.last().unwrap(), "ADDED b");
    client.events.clear();
    client.request("unwatch", &watch.to_string()).unwrap();
    client.run("kubectl delete cm b");
    assert!(client.events.is_empty());
}

#[test]
fn reading_leaves_no_trace_and_the_link_replays() {
    let link_after = |reads: bool| {
        let mut client = Client::new();
        if reads {
            client.request("watch", r#"{"resource": "pods"}"#).unwrap();
            client.names(r#"{"resource": "nodes"}"#);
        }
        client.run("kubectl create deployment web --image=nginx");
        client.request("advance", "20").unwrap();
        let link = client.request("getState", "null").unwrap().text().to_owned();
        let hash = format!("\n{:#x}\n", client.cluster.session().cluster().record_hash());
        assert!(crate::replay(&link).unwrap().contains(&hash));
        link
    };
    assert_eq!(link_after(true), link_after(false));
}

#[test]
fn bad_arguments_are_refused_by_name() {
    for (options, error) in [
        (r#"{"worker": 3}"#, "unknown option \"worker\"; the options are workers, masters, seed"),
        (r#"{"workers": 1.5}"#, "workers cannot be 1.5"),
        (r#"{"workers": "3"}"#, "workers cannot be \"3\""),
        (r#"{"workers": 0}"#, "1 to 5000 workers"),
        (r#"{"masters": 0}"#, "masters"),
        (r#"{"seed": -1}"#, "seed cannot be -1"),
        ("3", "the options must be an object"),
    ] {
        let message = Headless::new(options).err().expect(options);
        assert!(message.contains(error), "{options}: {message}");
    }
    let mut client = Client::new();
    for (method, value, error) in [
        ("run", r#"{"line": 1}"#, "the command must be a string"),
        ("run", r#"{"line": "ls", "options": {"timeout": -1}}"#, "timeout must be a number"),
        ("apply", "{}", "the manifest's YAML must be a string"),
        ("advance", "1e9", "seconds must be a number from 0 to 86400"),
        ("seek", "null", "seconds must be a number"),
        ("list", r#"{"resource": "pots"}"#, "no resource of the type \"pots\""),
        ("list", r#"{"resource": "componentstatuses"}"#, "run kubectl get"),
        ("watch", r#"{"resource": "pods", "options": {"ns": "a"}}"#, "unknown option \"ns\""),
        ("list", "{", "not JSON"),
    ] {
        let message = client.request(method, value).expect_err(value);
        assert!(message.contains(error), "{method} {value}: {message}");
    }
}

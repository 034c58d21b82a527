//! `orrery serve` with real clients: kubectl, and Python's TLS.

use std::env;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use libtest_mimic::Trial;

use crate::test_server::TestServer;
use crate::trials::{skipped, test};

pub(crate) fn trials() -> Vec<Trial> {
    vec![
        with_program("kubectl", "KUBECTL", kubectl_is_served),
        with_program("python3", "PYTHON", certificates_pass_strict_verification),
    ]
}

/// Returns a test that gets the path of `program`, from `variable` or else from `PATH`.
fn with_program(program: &str, variable: &str, body: fn(&Path)) -> Trial {
    let name = format!("real_clients::{program}");
    let file = format!("{program}{}", env::consts::EXE_SUFFIX);
    let path = env::var_os("PATH").unwrap_or_default();
    let in_path = env::split_paths(&path).map(|dir| dir.join(&file)).find(|file| file.is_file());
    match env::var_os(variable).map(PathBuf::from).or(in_path) {
        Some(found) => test(&name, move || body(&found)),
        None => skipped(&name, format!("install {program}, or set {variable} to its path")),
    }
}

fn certificates_pass_strict_verification(python: &Path) {
    const CLIENT: &str = "import socket, ssl, sys
context = ssl.create_default_context(cadata=sys.argv[1])
context.verify_flags |= ssl.VERIFY_X509_STRICT
context.wrap_socket(socket.create_connection(sys.argv[2:]), server_hostname=sys.argv[2])";
    let server = TestServer::start("python", 1);
    let ip = server.https.ip().to_string();
    let port = server.https.port().to_string();
    let ca = server.pem("certificate-authority-data");
    let output = Command::new(python).args(["-c", CLIENT, &ca, &ip, &port]).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

fn kubectl_is_served(kubectl: &Path) {
    let server = TestServer::start("kubectl", 3);
    let run = |line: &str, stdin: &str| {
        let output = kubectl_run(kubectl, &server.kubeconfig, line, stdin);
        let text = format!(
            "{}{}",
            String::from_utf8_lossy(&output.stdout),
            String::from_utf8_lossy(&output.stderr)
        );
        (output.status.success(), text)
    };
    let check = |line: &str, stdin: &str, part: &str| {
        let (_, text) = run(line, stdin);
        assert!(text.contains(part), "kubectl {line}\n{text}");
    };
    let web = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: 2\n  \
               selector: {matchLabels: {app: web}}\n  template:\n    metadata: {labels: {app: web}}\n    \
               spec: {containers: [{name: nginx, image: nginx}]}\n";
    check("get nodes", "", "master-3   Ready    control-plane");
    check("apply -f -", web, "deployment.apps/web created");
    check("rollout status deploy/web --timeout=30s", "", "successfully rolled out");
    check("apply -f -", web, "deployment.apps/web unchanged");
    check("apply --server-side --force-conflicts -f -", web, "serverside-applied");
    check("get pods -o wide", "", "NOMINATED NODE");
    check("get deploy web -o yaml", "", "kubectl.kubernetes.io/last-applied-configuration");
    check("get deploy web -o json", "", "\"kind\": \"Deployment\"");
    check("describe deploy web", "", "Scaled up replica set");
    check("scale deploy/web --replicas=3", "", "deployment.apps/web scaled");
    // Logs are available only after the container has started.
    check("rollout status deploy/web --timeout=30s", "", "successfully rolled out");
    check("logs deploy/web", "", "[notice] 1#1: nginx/");
    check("logs -f deploy/web --all-pods --limit-bytes=300", "", "/nginx] /docker-entrypoint.sh");
    check("logs nope", "", "error from server (NotFound): pods \"nope\" not found");
    check("exec deploy/web -- cat /etc/hosts", "", "# Kubernetes-managed hosts file.");
    check("exec deploy/web -- false", "", "command terminated with exit code 1");
    check("exec -i deploy/web -- cat", "piped", "piped");
    check("exec deploy/web -- nope", "", "exec: \"nope\": executable file not found in $PATH");
    check("expose deploy web --port=80", "", "service/web exposed");
    check("wait pod -l app=web --for=condition=Ready --timeout=30s", "", "condition met");
    check("get --raw /api/v1/namespaces/default/services/web/proxy/", "", "Welcome to nginx!");
    check("explain deploy.spec.strategy", "", "rollingUpdate\t<RollingUpdateDeployment>");
    check("explain deploy.spec.strategy", "", "    The deployment strategy to use to replace");
    check("apply -f -", WIDGETS, "widgets.example.com created");
    check("explain widgets", "", "    What it should be.");
    check("explain widgets.metadata.name", "", "    Name must be unique within a namespace.");
    check("run pod --image=nginx", "", "pod/pod created");
    check("wait pod/pod --for=condition=Ready --timeout=30s", "", "condition met");
    check("debug pod --image=busybox -c look --profile=general -- sleep 1d", "", "");
    check("get pod pod -o json", "", "\"ephemeralContainers\": [");
    check("describe pod pod", "", "Ephemeral Containers:\n  look:");
    check("api-resources", "", "deployments                         deploy");
    check("auth can-i create pods", "", "yes");
    check("auth can-i create pods --as=jane", "", "no");
    check("create configmap cm --from-literal=a=b", "", "configmap/cm created");
    // kubectl resolves the types of a List's items on the client side.
    let list = format!("apiVersion: v1\nkind: List\nitems:\n- {}", web.replace('\n', "\n  "));
    check("apply -f -", &list, "deployment.apps/web configured");
    check("apply -f -", &list.replace("replicas", "replicaz"), "unknown field \"replicaz\"");
    check("get --raw /api/v1/namespaces/default/configmaps/cm", "", "\"data\":{\"a\":\"b\"}");
    check("get cm -w --request-timeout=1s", "", "kube-root-ca.crt");
    check("get pods --field-selector=a=b", "", "field label not supported: a");
    check("apply --validate=strict -f -", &web.replace("replicas", "replicaz"), "unknown field");
    check("delete deploy web", "", "deployment.apps \"web\" deleted");
    check("get deploy", "", "No resources found");
}

const WIDGETS: &str = "apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object, properties: {
      spec: {type: string, description: What it should be.}}}}
";

fn kubectl_run(kubectl: &Path, kubeconfig: &Path, line: &str, stdin: &str) -> Output {
    let mut child = Command::new(kubectl)
        .args(line.split(' '))
        .env("KUBECONFIG", kubeconfig)
        .env("KUBECACHEDIR", kubeconfig.with_file_name("cache"))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(stdin.as_bytes()).unwrap();
    child.wait_with_output().unwrap()
}

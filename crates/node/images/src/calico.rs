//! Calico, a pod network installed by manifest: its CNI installer and the node agent's first step.
//!
//! Departures: pods get their addresses from the node's pod CIDR, not from Calico's IP pools, and
//! Calico's own resources have no effect. The plugin's token lasts a year, so the agent does not
//! renew it. The rest of its containers' behavior is assumed.

use super::assumed;
use super::images::BINARY;
use super::launch::{done, failed};
use super::view::View;
use orrery_api::{MicroTime, Str, Value, token};
use orrery_manifest as manifest;
use orrery_sim::wrap;
use orrery_userland::files::{FileKind, Files};
use orrery_userland::{ProgramState, Stream};

/// The file in which the node agent tells the CNI plugin the node's name.
const NODENAME_FILE: &str = "/var/lib/calico/nodename";
/// The node's file with the credentials of the CNI plugin.
const KUBECONFIG_FILE: &str = "/etc/cni/net.d/calico-kubeconfig";
/// The placeholder for that file in the template of the CNI configuration.
const KUBECONFIG_PLACEHOLDER: &str = "__KUBECONFIG_FILEPATH__";
const POD_TOKEN_FILE: &str = "/var/run/secrets/kubernetes.io/serviceaccount/token";
/// The service account of the CNI plugin since Calico 3.26.
const PLUGIN_ACCOUNT: &str = "calico-cni-plugin";

/// Starts a program of one of Calico's images.
pub(crate) fn start(view: &mut View<'_>) -> ProgramState {
    if let Some(template) = view.env_var("CNI_NETWORK_CONFIG").cloned() {
        return install_cni(view, &template);
    }
    let now = view.now;
    if let Some(name) = view.env_var("NODENAME").cloned() {
        if let Err(error) = view.write(NODENAME_FILE, FileKind::Text(name.clone())) {
            return failed(
                1,
                wrap!(error, "[FATAL] Unable to write to {NODENAME_FILE}: {error}\n"),
            );
        }
        let time = MicroTime::at(now).to_string().replace('T', " ");
        let text = format!(
            "{time:.23} [INFO][9] startup/utils.go 126: Using NODENAME environment for node name \
             {name}\nCalico node started successfully\n"
        );
        view.container_mut().log(now, Stream::Out, &text);
    }
    if !view.container().config.expected.runs_to_completion {
        let notice = "orrery: Calico's Felix, BGP, IP pools and controllers are not simulated; \
                      pods get their addresses from the node's pod CIDR\n";
        view.container_mut().log(now, Stream::Err, notice);
    }
    assumed::start_silently(view)
}

/// Returns the token for the CNI plugin. Unlike the pod's own, it outlives the pod.
fn plugin_token(view: &View<'_>, template: &str) -> Option<String> {
    let entry = view.entry(POD_TOKEN_FILE).ok()?;
    let json = token::read(entry.kind.text()?)?;
    let mut claims = manifest::parse_json(&json).ok()?;
    let namespace = claims.at_path(&["kubernetes.io", "namespace"]).clone();
    let mut account = claims.at_path(&["kubernetes.io", "serviceaccount"]).clone();
    // A manifest that gives the plugin no kubeconfig has no account for it either.
    if template.contains(KUBECONFIG_PLACEHOLDER) && has_plugin_account(view) {
        account = Value::map([("name", Value::from(PLUGIN_ACCOUNT))]);
        let user = format!("system:serviceaccount:{}:{PLUGIN_ACCOUNT}", namespace.text());
        *claims.entry("sub") = user.into();
    }
    *claims.entry("kubernetes.io") =
        Value::map([("namespace", namespace), ("serviceaccount", account)]);
    Some(token::signed(&claims))
}

/// Returns whether the container's release of Calico has [`PLUGIN_ACCOUNT`].
fn has_plugin_account(view: &View<'_>) -> bool {
    let version = view.container().config.image.split_once(":v3.");
    let minor = version.and_then(|(_, rest)| rest.split('.').next()?.parse::<u32>().ok());
    minor.is_none_or(|minor| minor >= 26)
}

/// Installs the CNI plugins and their configuration on the node.
fn install_cni(view: &mut View<'_>, template: &str) -> ProgramState {
    let value = |name: &str, default: &str| view.env_var(name).cloned().unwrap_or(default.into());
    let config = template
        .replacen("__KUBERNETES_NODE_NAME__", &value("KUBERNETES_NODE_NAME", ""), 1)
        .replacen("__CNI_MTU__", &value("CNI_MTU", "1500"), 1)
        .replacen(KUBECONFIG_PLACEHOLDER, KUBECONFIG_FILE, 1);
    let kubeconfig = format!(
        "apiVersion: v1\nkind: Config\nclusters:\n- name: local\n  cluster:\n    server: \
         https://{}:443\nusers:\n- name: calico\n  user:\n    token: \"{}\"\ncontexts:\n- name: \
         calico-context\n  context:\n    cluster: local\n    user: calico\ncurrent-context: \
         calico-context\n",
        value("KUBERNETES_SERVICE_HOST", "10.96.0.1"),
        plugin_token(view, template).unwrap_or_default(),
    );
    let kubeconfig_path = format!("/host{KUBECONFIG_FILE}");
    let config_path =
        format!("/host/etc/cni/net.d/{}", value("CNI_CONF_NAME", "10-calico.conflist"));
    for (path, text) in [
        ("/host/opt/cni/bin/calico", BINARY),
        ("/host/opt/cni/bin/calico-ipam", BINARY),
        ("/host/opt/cni/bin/bandwidth", BINARY),
        (&kubeconfig_path, &kubeconfig),
        (&config_path, &config),
    ] {
        if let Err(error) = view.write(path, FileKind::Text(Str::from(text))) {
            return failed(1, wrap!(error, "[FATAL] failed to install {path}: {error}\n"));
        }
    }
    done(0, format!("Created {config_path}\n"))
}

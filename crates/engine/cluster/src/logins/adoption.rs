//! Adoption of the running cluster, by which `minikube start` and `kind create cluster` replace
//! the creation of one.
//!
//! Invariant: the tools keep no state besides their entries in the kubeconfig.

use orrery_api::{Key, Object, Resource};
use orrery_sim::HostId;
use orrery_terminal::SERVER;

use super::shell_word;
use crate::{Cluster, Style, bootstrap};

/// Maximum number of nodes that are named.
const NAMES_MAX: usize = 8;
const MASTER_TAINT: &str = "node-role.kubernetes.io/control-plane";
/// The context that the workstation starts with.
const FIRST_CONTEXT: &str = "kubernetes-admin@kubernetes";
/// What remains after a command that would end the cluster.
pub(super) const KEPT: &str = "Orrery keeps the cluster running, with all its objects. Remove \
    them with kubectl delete, or reset the cluster in the page.";

impl Cluster {
    pub(super) fn served_object(
        &self,
        resource: Resource,
        namespace: &str,
        name: &str,
    ) -> Option<&Object> {
        self.collection(resource)?.get(&Key::new(namespace, name))
    }

    /// Returns the name of a StorageClass that is marked as the default.
    #[doc(hidden)]
    pub fn default_storage_class(&self) -> Option<&str> {
        const DEFAULT: &str = "storageclass.kubernetes.io/is-default-class";
        let mut classes = self.collection(Resource::STORAGECLASSES)?.iter();
        Some(classes.find(|it| it.meta().annotation(DEFAULT) == Some("true"))?.name())
    }

    /// Returns the lines that say which cluster stands in for a new one.
    pub(super) fn adoption_notice(&self) -> String {
        let nodes = self.collection(Resource::NODES).into_iter().flat_map(|all| all.iter());
        let mut names: Vec<&str> = nodes.map(Object::name).take(NAMES_MAX + 1).collect();
        if let Some(last) = names.get_mut(NAMES_MAX) {
            *last = "...";
        }
        format!(
            "* Using the running Kubernetes v{} cluster instead of creating one\n* Nodes: {}",
            self.config.version,
            names.join(", ")
        )
    }

    /// Returns the script that lets pods run on a node, if it is a master.
    pub(super) fn untaint(&self, name: &str) -> String {
        let node = self.served_object(Resource::NODES, "", name).map(Object::to_value);
        let mut taints = node.iter().flat_map(|it| it.at("spec").at("taints").items());
        match taints.any(|it| it.at("key").text() == MASTER_TAINT) {
            true => format!("kubectl taint node {name} {MASTER_TAINT}-\n"),
            false => String::new(),
        }
    }

    /// Returns the script that adds an administrator's context, with a cluster and a user of the
    /// same name. A master's context has the cluster and the user of kubeadm's kubeconfig instead.
    /// Fails on another node, where the workstation's address of the cluster does not work.
    pub(super) fn add_context(&self, name: &str, from: HostId) -> Result<String, String> {
        let name = shell_word(name);
        if self.config.style == Style::Kubeadm && self.topology.is_master(from) {
            return Ok(format!(
                "kubectl config set-context {name} --cluster=kubernetes --user=kubernetes-admin \
                 --namespace=default >/dev/null\n"
            ));
        }
        if from != self.topology.user_host() {
            return Err("run this command on the workstation".into());
        }
        let trust = match self.config.style {
            Style::Kubeadm => format!(
                "--embed-certs --certificate-authority=/dev/stdin <<'CA'\n{}\nCA",
                bootstrap::root_ca(&self.config, &self.topology).trim_end()
            ),
            _ => "--insecure-skip-tls-verify".into(),
        };
        Ok(format!(
            "kubectl config set-cluster {name} --server={SERVER} >/dev/null {trust}\n\
             kubectl config set-credentials {name} --token=admin >/dev/null\n\
             kubectl config set-context {name} --cluster={name} --user={name} \
             --namespace=default >/dev/null\n"
        ))
    }
}

/// Returns the script that makes a context the current one.
pub(super) fn use_context(name: &str) -> String {
    format!("kubectl config use-context {} >/dev/null\n", shell_word(name))
}

/// Returns the script that removes the contexts that these shell words name, with their clusters
/// and users. If one was current, kubectl returns to its first context.
pub(super) fn remove_contexts(words: &str) -> String {
    format!(
        r#"for name in {words}; do
  if kubectl config get-clusters | grep -qxF -- "$name"; then
    if [ "$(kubectl config view -o 'jsonpath={{.current-context}}')" = "$name" ]; then
      kubectl config set current-context {FIRST_CONTEXT} >/dev/null
    fi
    for section in contexts clusters users; do
      kubectl config unset "$section.$name" >/dev/null
    done
    echo "* Removed the context $name" >&2
  fi
done
"#
    )
}

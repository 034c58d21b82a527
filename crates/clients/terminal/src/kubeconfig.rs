//! Kubeconfig files: the one that the workstation starts with, and those that a shell names.

use std::sync::Arc;

use orrery_api::{Str, base64};
use orrery_cli_runtime::files::HOME;
use orrery_kubectl::config::{DEFAULT_PATH, KubeConfig};
use orrery_userland::files::Entry;
use orrery_userland::shell::Shell;

use crate::{ROOT_HOME, SERVER, Terminal};

impl Terminal {
    /// Gives the workstation an administrator's kubeconfig.
    pub(crate) fn create_kubeconfig(&mut self) {
        let entry = Entry::text(KubeConfig::administrator(SERVER).to_text()).with_mode(0o600);
        _ = self.own_files_mut().insert_with_parents(DEFAULT_PATH, entry);
    }

    /// Returns the workstation's `~/.kube/config`, which is empty if it is missing or invalid.
    #[doc(hidden)]
    pub fn default_kubeconfig(&self) -> &Arc<KubeConfig> {
        self.parsed_kubeconfig.get_or_init(|| {
            let text = self.own_files().get(DEFAULT_PATH);
            Arc::new(text.and_then(|text| KubeConfig::read(text).ok()).unwrap_or_default())
        })
    }

    /// Returns the workstation's kubeconfig, if its current context leads to the cluster.
    #[doc(hidden)]
    pub fn kubeconfig(&self) -> Option<&Arc<KubeConfig>> {
        let config = self.default_kubeconfig();
        let context = config.context(&config.current_context)?;
        let server = config.cluster(context.text("cluster"))?.text("server");
        (server == SERVER || Some(server) == self.clients.other_url()).then_some(config)
    }

    /// Makes a copy of a master's kubeconfig the workstation's. Its context, cluster and user all
    /// get one name, and its server a further URL.
    pub fn adopt_kubeconfig(&mut self, text: &str, name: &Str, url: &Str) {
        let Ok(mut config) = KubeConfig::read(text) else { return };
        for cluster in &mut config.clusters {
            cluster.fields.insert("server", url.clone().into());
        }
        for context in &mut config.contexts {
            context.fields.insert("cluster", name.clone().into());
            context.fields.insert("user", name.clone().into());
        }
        let entries =
            config.clusters.iter_mut().chain(&mut config.contexts).chain(&mut config.users);
        entries.for_each(|entry| entry.name = name.as_str().into());
        config.current_context = name.as_str().into();
        self.clients.add_url(url);
        _ = self.own_files_mut().put(DEFAULT_PATH, config.to_text());
    }

    /// Puts the cluster CA's certificate into the workstation's kubeconfig.
    pub fn trust(&mut self, authority: &str) {
        let old = self.default_kubeconfig().clone();
        let mut config = (*old).clone();
        for cluster in config.clusters.iter_mut().filter(|it| it.text("server") == SERVER) {
            let data = base64::encode(authority.as_bytes());
            cluster.fields.remove("insecure-skip-tls-verify");
            cluster.fields.insert("certificate-authority-data", data.into());
        }
        if config != *old {
            _ = self.own_files_mut().put(DEFAULT_PATH, config.to_text());
        }
    }
}

/// Returns the files of `$KUBECONFIG`, or else the one in the user's home on the machine `env_id`.
pub(crate) fn names(shell: &Shell, env_id: u16) -> Vec<String> {
    let variable = |wanted: &str| {
        let found = shell.exported().find(|(name, _)| *name == wanted);
        found.map_or("", |(_, value)| value.as_str())
    };
    let listed = variable("KUBECONFIG").split(':').filter(|name| !name.is_empty());
    let listed: Vec<String> = listed.map(str::to_owned).collect();
    if !listed.is_empty() {
        return listed;
    }
    let home = match variable("HOME") {
        "" if env_id == 0 => HOME,
        "" => ROOT_HOME,
        home => home,
    };
    vec![format!("{home}/.kube/config")]
}

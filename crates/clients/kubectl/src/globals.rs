//! kubectl's global flags, and the client configuration resolved from them and the kubeconfig.
//!
//! Models cli-runtime/pkg/genericclioptions/config_flags.go: the user, the server and the
//! namespace.

use super::config::{KubeConfig, get_or_insert};
use super::error::Error;
use super::flags::{Flag, FlagKind, Flags};
use super::process::ProcessSpec;
use crate::tls;
use orrery_api::rpc::{BEARER, Subject};
use orrery_api::{Str, quote};
use orrery_cli_runtime::files::Files;
use orrery_sim::{Address, Duration};

/// The flags every command accepts.
pub const FLAGS: &[Flag] = &[
    Flag::text("namespace", "The namespace to use.").short('n'),
    Flag::text("context", "The context of the kubeconfig to use."),
    Flag::text("cluster", "The cluster of the kubeconfig to use."),
    Flag::text("user", "The user of the kubeconfig to use."),
    Flag::text("server", "The URL of the API server.").short('s'),
    Flag::text("token", "The bearer token to authenticate with."),
    Flag::text("as", "The user to act as."),
    Flag::text("as-group", "A group to act as.").kind(FlagKind::Repeated),
    Flag::text("as-uid", "The UID to act as."),
    Flag::text("request-timeout", "Timeout of a single request; 0 means none.").default("0"),
    Flag::text("as-user-extra", "Extra attributes of the user to act as.").kind(FlagKind::Repeated),
    Flag::text("kubeconfig", "The kubeconfig to use."),
    Flag::text("kuberc", "The file of your preferences."),
    Flag::text("log-flush-frequency", "How often logs are written.")
        .kind(FlagKind::Duration)
        .default("5s"),
    Flag::text("profile", "The profile to capture.").default("none"),
    Flag::text("profile-output", "The file to write the profile to.").default("profile.pprof"),
    Flag::text("vmodule", "Log levels per source file."),
    Flag::text("cache-dir", "Where discovery is cached.").default("/home/user/.kube/cache"),
    Flag::text("certificate-authority", "The CA certificate file."),
    Flag::text("client-certificate", "The client certificate file."),
    Flag::text("client-key", "The client key file."),
    Flag::text("password", "The password for basic authentication."),
    Flag::text("username", "The name for basic authentication."),
    Flag::text("tls-server-name", "The name the server's certificate must have."),
    Flag::switch("insecure-skip-tls-verify", "Do not check the server's certificate."),
    Flag::switch("disable-compression", "Do not compress responses."),
    Flag::switch("match-server-version", "Require the server to match the client version."),
    Flag::switch("warnings-as-errors", "Fail when the server warns."),
    Flag::int("v", "0", "How much to log.").short('v'),
    Flag::switch("help", "Show help.").short('h'),
];

/// The client configuration resolved from the global flags and the kubeconfig.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Globals {
    /// The namespace to operate in.
    pub namespace: Str,
    /// Whether `--namespace` was set, in which case manifests must match it.
    pub namespace_given: bool,
    /// The user the client authenticates as.
    pub user: Str,
    /// The groups in that user's credentials.
    pub groups: Vec<Str>,
    /// The subject to impersonate, from `--as` and `--as-group`.
    pub impersonate: Option<Subject>,
    /// The server URL.
    pub server: Str,
    /// The server's network address; `None` if no known server has that URL.
    pub address: Option<Address>,
    /// The TLS verification error, if the server's certificate is rejected.
    pub tls_error: Option<Str>,
    /// Why the client's key does not go with its certificate. The first request fails with it.
    pub key_error: Option<Str>,
    /// Whether the client has no user for a TLS server, so that the first request asks for one.
    pub lacks_user: bool,
    /// The timeout of a single request; `None` waits forever.
    pub request_timeout: Option<Duration>,
    /// The value of `-v`.
    pub verbosity: i64,
    /// Whether a warning makes the command fail once it has run.
    pub warnings_as_errors: bool,
}

/// The server URL used when none is configured.
const DEFAULT_SERVER: Str = Str::new_static("http://localhost:8080");

impl Globals {
    /// Resolves the configuration from `flags` and `config`. `servers` maps reachable URLs to
    /// addresses.
    pub fn of(
        flags: &Flags,
        config: &KubeConfig,
        servers: &[(Str, Address)],
    ) -> Result<Self, Error> {
        let context_name = match flags.text("context") {
            "" => config.current_context.as_str(),
            name => name,
        };
        let context = config.context(context_name);
        if context.is_none() && flags.is_given("context") {
            return Err(Error::Bare(
                format!(
                    "Error in configuration: context was not found for specified context: \
                 {context_name}"
                )
                .into(),
            ));
        }
        let context = context.cloned().unwrap_or_default();
        let flag_value = |flag: &str, fallback: &str| match flags.text(flag) {
            // A command's own flag, like `kubectl create rolebinding --user`, does not configure
            // the client.
            _ if flags.is_local(flag) => Str::from(fallback),
            "" => Str::from(fallback),
            text => text.into(),
        };
        let cluster_name = flag_value("cluster", context.text("cluster"));
        let cluster = config.cluster(&cluster_name);
        let server = cluster.map_or("", |cluster| cluster.text("server"));
        let server = match flag_value("server", server) {
            server if !server.is_empty() => server,
            _ if flags.is_given("cluster") && !flags.is_local("cluster") => {
                let text = format!("no server found for cluster {}", quote(&cluster_name));
                return Err(Error::plain(text));
            }
            _ => DEFAULT_SERVER,
        };
        let user = flag_value("user", context.text("user"));
        let is_named = flags.is_given("user") && !flags.is_local("user");
        if is_named && !config.users.iter().any(|entry| entry.name == user) {
            let text = format!("auth info {} does not exist", quote(&user));
            return Err(Error::plain(text));
        }
        let (user, groups) = match flags.text("token") {
            "" => (user, Vec::new()),
            token => token_identity(token),
        };
        if flags.text("as").is_empty() && (flags.is_given("as-group") || flags.is_given("as-uid")) {
            return Err(Error::plain(format!(
                "requesting uid, groups or user-extra for {user} without impersonating a user"
            )));
        }
        let impersonate = (!flags.text("as").is_empty()).then(|| Subject {
            user: flags.text("as").into(),
            groups: flags.list("as-group").iter().map(Str::from).collect(),
        });
        let namespace = flag_value("namespace", context.text("namespace"));
        let namespace = if namespace.is_empty() { Str::new_static("default") } else { namespace };
        Ok(Self {
            tls_error: None,
            key_error: None,
            lacks_user: false,
            groups,
            impersonate,
            namespace_given: flags.is_given("namespace"),
            address: servers.iter().find(|(url, _)| *url == server).map(|(_, at)| *at),
            request_timeout: request_timeout(flags.text("request-timeout"))?,
            verbosity: flags.int("v"),
            warnings_as_errors: flags.is_on("warnings-as-errors"),
            namespace,
            user,
            server,
        })
    }

    /// Simulates mutual TLS: takes the identity from the client certificate, or else from the
    /// user's token, and verifies the server's certificate.
    ///
    /// # Errors
    ///
    /// Fails if the cluster's CA certificate cannot be parsed.
    pub fn tls_handshake(
        &mut self,
        flags: &Flags,
        config: &KubeConfig,
        start: &ProcessSpec,
    ) -> Result<(), Error> {
        let files = &start.files;
        let flag_value = |flag: &str| {
            Some(flags.text(flag)).filter(|it| !it.is_empty() && !flags.is_local(flag))
        };
        let context = flag_value("context").unwrap_or(&config.current_context);
        let named = config.context(context).map(|context| context.text("cluster"));
        let cluster = flag_value("cluster").or(named).unwrap_or_default();
        let mut config = config.clone();
        for (field, what) in [
            ("certificate-authority", "certificate-authority"),
            ("client-certificate", "client-cert"),
            ("client-key", "client-key"),
        ] {
            let Some(path) = flag_value(field) else { continue };
            let (all, name) = match field {
                "certificate-authority" => (&mut config.clusters, cluster),
                _ => (&mut config.users, self.user.as_str()),
            };
            if files.get(path).is_none() {
                let path = files.path(path);
                return Err(Error::plain(format!(
                    "unable to read {what} {path} for {name} due to open {path}: no such file or \
                     directory"
                )));
            }
            let fields = &mut get_or_insert(all, name).0.fields;
            fields.remove(&format!("{field}-data"));
            fields.insert(field, path.into());
        }
        let config = &config;
        if self.server.starts_with("https://") {
            self.key_error = tls::key_error(&self.user, config, files).map(Str::from);
            let has_entry = config.users.iter().any(|entry| entry.name == self.user);
            self.lacks_user = !has_entry && flags.text("token").is_empty();
        }
        if flags.text("token").is_empty()
            && let Some((user, groups)) = tls::identity(&self.user, config, files, files.now)
                .or_else(|| stored_token_identity(&self.user, config, files))
        {
            (self.user, self.groups) = (user, groups);
        }
        if !tls::is_ca_parsable(cluster, config, files) {
            let reason = "unable to load root certificates: unable to parse bytes as PEM block";
            return Err(Error::plain(reason));
        }
        if let Some(address) = self.address.filter(|_| !flags.is_on("insecure-skip-tls-verify")) {
            let server = (self.server.as_str(), address.host);
            let reason =
                tls::verification_error(server, cluster, config, files, &start.certificates);
            self.tls_error = reason.map(Str::from);
        }
        Ok(())
    }
}

/// Returns the user and groups that the token of a kubeconfig `user` stands for, if it has one.
fn stored_token_identity(
    user: &Str,
    config: &KubeConfig,
    files: &Files,
) -> Option<(Str, Vec<Str>)> {
    let Some(entry) = config.users.iter().find(|entry| entry.name == *user) else {
        // A name that only a context mentions authenticates nobody.
        return (!user.is_empty()).then(|| token_identity("none"));
    };
    let in_file = entry
        .fields
        .get("tokenFile")
        .and_then(|path| files.get(path.text()))
        .map(|text| text.trim());
    match in_file.unwrap_or(entry.text("token")) {
        "" => None,
        "admin" => Some((tls::ADMIN_USER.into(), Vec::new())),
        token => Some(token_identity(token)),
    }
}

/// Returns the user and groups that a bearer token stands for.
fn token_identity(token: &str) -> (Str, Vec<Str>) {
    match token {
        "jane" => (Str::new_static("jane"), vec![Str::new_static("dev")]),
        // The API server authenticates any other token.
        token => (format!("{BEARER}{token}").into(), Vec::new()),
    }
}

/// Parses `--request-timeout`. A number without a unit is in seconds.
fn request_timeout(text: &str) -> Result<Option<Duration>, Error> {
    let seconds = text.parse().ok().map(Duration::from_secs);
    let duration = match seconds {
        Some(duration) => duration,
        None => orrery_api::parse_duration(text).map_err(|_| {
            Error::plain(
                "Invalid timeout value. Timeout must be a single integer in seconds, or an integer \
                 followed by a corresponding time unit (e.g. 1s | 2m | 3h)",
            )
        })?,
    };
    Ok((!duration.is_zero()).then_some(duration))
}

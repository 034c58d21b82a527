//! kubeadm's configuration files: reads the documents and checks their keys.
//!
//! Models cmd/kubeadm/app/util/config. As upstream, an unknown key only causes a warning, except in
//! `kubeadm config validate`.

use super::arguments::is_default;
use super::{KubeadmArgs, MachineContext, warning};
use orrery_api::{Value, quote};
use orrery_manifest as manifest;
use orrery_sim::support::{Arity, Support, Table};
use orrery_sim::{Printout, declined};

const SUPPORT: &str = include_str!("configuration.support");
const CURRENT: &str = "kubeadm.k8s.io/v1beta4";
const DEPRECATED: &str = "kubeadm.k8s.io/v1beta3";
const MIGRATE: &str = "'kubeadm config migrate --old-config old-config-file --new-config \
    new-config-file', which will write the new, similar spec using a newer API version.";
/// The kinds that configure a new cluster.
const INIT_KINDS: [&str; 4] =
    ["InitConfiguration", "ClusterConfiguration", "KubeletConfiguration", "KubeProxyConfiguration"];
/// The keys that hold a list.
const LISTS: &str = "bootstrapTokens caCertHashes certSANs extraArgs extraEnvs extraVolumes groups \
    ignorePreflightErrors kubeletExtraArgs skipPhases taints usages";
/// Keys, and the flags that they are equivalent to.
const FLAGS: &str = "advertiseAddress=apiserver-advertise-address apiServerEndpoint=endpoint \
    caCertHashes=discovery-token-ca-cert-hash certificateKey=certificate-key \
    certificateRenewal=certificate-renewal certSANs=apiserver-cert-extra-sans \
    cleanupTmpDir=cleanup-tmp-dir contextLines=context-lines \
    controlPlaneEndpoint=control-plane-endpoint criSocket=cri-socket dryRun=dry-run \
    etcdUpgrade=etcd-upgrade force=force forceUpgrade=force \
    ignorePreflightErrors=ignore-preflight-errors imageRepository=image-repository \
    kubernetesVersion=kubernetes-version podSubnet=pod-network-cidr serviceSubnet=service-cidr \
    skipPhases=skip-phases tlsBootstrapToken=tls-bootstrap-token token=discovery-token \
    unsafeSkipCAVerification=discovery-token-unsafe-skip-ca-verification";

/// Reads the documents of a configuration file, and converts v1beta3 to v1beta4.
pub(super) fn read(
    path: &str,
    warnings: &mut Printout,
    ctx: &MachineContext<'_>,
) -> Result<Vec<Value>, Printout> {
    let text = ctx.read(path).ok_or_else(|| {
        format!(
            "unable to read config from {} : open {path}: no such file or directory",
            quote(path)
        )
    })?;
    let (documents, error) = manifest::read(&text);
    if let Some(error) = error {
        return Err(format!("error converting YAML to JSON: {}", error.message).into());
    }
    let mut all = Vec::new();
    for mut value in documents.into_iter().map(|it| it.value).filter(|it| !it.is_null()) {
        let version = value.at("apiVersion").text();
        let kind = value.at("kind").text();
        if version.is_empty() || kind.is_empty() {
            return Err(format!(
                "invalid configuration for GroupVersionKind {version}, Kind={kind}: kind and \
                 apiVersion is mandatory information that must be specified"
            )
            .into());
        }
        let spec = format!("API spec: {} (kind: {}). Please use", quote(version), quote(kind));
        if version == DEPRECATED {
            let text = format!("your configuration file uses a deprecated {spec} {MIGRATE}");
            *warnings += &warning("common.go:100", &text, ctx);
            convert(&mut value);
            *value.entry("apiVersion") = CURRENT.into();
        } else if version.starts_with("kubeadm.k8s.io/") && version != CURRENT {
            return Err(format!(
                "your configuration file uses an old {spec} kubeadm v1.22 instead and run {MIGRATE}"
            )
            .into());
        }
        all.push(value);
    }
    Ok(all)
}

/// Turns v1beta3's maps of arguments into lists, and drops its timeouts if they are the defaults.
fn convert(value: &mut Value) {
    if value.as_map().is_none() {
        return;
    }
    value.make_map().retain(|key, it| !(key.starts_with("timeout") && is_default(key, it.text())));
    for (key, inner) in value.make_map().iter_mut() {
        let item = |(name, value): (&orrery_api::Str, &Value)| {
            Value::map([("name", name.clone().into()), ("value", value.clone())])
        };
        match inner.as_map().filter(|_| key.ends_with("xtraArgs")) {
            Some(all) => *inner = all.iter().map(item).collect(),
            None => convert(inner),
        }
    }
}

/// Adds the documents that the command uses, and the flags that they imply, to `parsed`.
pub(super) fn load(
    path: &str,
    parsed: &mut KubeadmArgs<'_>,
    ctx: &MachineContext<'_>,
) -> Result<(), Printout> {
    let is_strict = parsed.words == ["config", "validate"];
    let kinds: &[&str] = match parsed.words[..] {
        ["join", ..] => &["JoinConfiguration"],
        ["reset", ..] => &["ResetConfiguration"],
        ["upgrade", ..] => &["UpgradeConfiguration"],
        _ => &INIT_KINDS,
    };
    for document in read(path, &mut parsed.warnings, ctx)? {
        let version = document.at("apiVersion").text();
        let kind = document.at("kind").text();
        if !is_strict && !kinds.contains(&kind) {
            let text = format!(
                "[config] WARNING: Ignored configuration document with GroupVersionKind {version}, \
                 Kind={kind}"
            );
            parsed.warnings += &warning("initconfiguration.go:363", &text, ctx);
            continue;
        }
        if !parsed.document(kind).is_null() {
            return Err(format!(
                "invalid configuration: kind {} is specified twice in YAML file",
                quote(kind)
            )
            .into());
        }
        if let Some(table) = Table::find(SUPPORT, &format!("kubeadm {kind}")) {
            Checker { kind, table, is_strict, parsed, ctx }.check_fields("", &document)?;
        } else if kind != "KubeletConfiguration" {
            return Err(format!("unknown configuration APIs: {version}, Kind={kind}").into());
        }
        parsed.documents.push(document);
    }
    let lacks = |kind: &&str| parsed.document(kind).is_null();
    match parsed.words[..] {
        ["init", ..] if INIT_KINDS[..2].iter().all(lacks) => Err(
            "no InitConfiguration or ClusterConfiguration kind was found in the configuration file"
                .into(),
        ),
        ["join" | "reset", ..] if lacks(&kinds[0]) => {
            Err(format!("no {} found in the supplied config", kinds[0]).into())
        }
        _ => Ok(()),
    }
}

/// Checks the keys of one document against its support table.
struct Checker<'a, 'b, 'c> {
    kind: &'a str,
    table: Table,
    /// Whether the file is only validated, so that what is simulated does not matter.
    is_strict: bool,
    parsed: &'a mut KubeadmArgs<'b>,
    ctx: &'a MachineContext<'c>,
}

impl Checker<'_, '_, '_> {
    /// Checks the fields of a map, whose paths begin with `prefix`.
    fn check_fields(&mut self, prefix: &str, value: &Value) -> Result<(), Printout> {
        let Some(fields) = value.as_map() else {
            return Err(self.type_error(prefix.trim_end_matches('.'), value, "struct").into());
        };
        for (key, value) in fields.iter() {
            if !prefix.is_empty() || key != "apiVersion" && key != "kind" {
                self.check(&format!("{prefix}{key}"), key, value)?;
            }
        }
        Ok(())
    }

    fn check(&mut self, path: &str, key: &str, value: &Value) -> Result<(), Printout> {
        let kind = self.kind;
        let prefix = format!("{path}.");
        let entry = self.table.get(path);
        if entry.is_none() && !self.table.entries().any(|it| it.names.starts_with(&prefix)) {
            let reason = format!("strict decoding error: unknown field {}", quote(path));
            let text = format!(
                "error unmarshaling configuration schema.GroupVersionKind{{Group:\"kubeadm.k8s.io\", \
                 Version:\"v1beta4\", Kind:\"{kind}\"}}: {reason}"
            );
            if self.is_strict {
                return Err(text.into());
            }
            self.parsed.warnings += &warning("initconfiguration.go:333", &text, self.ctx);
            return Ok(());
        }
        let is_list = LISTS.split(' ').any(|it| it == key);
        match (entry, value) {
            (_, Value::Null) => Ok(()),
            (_, _) if is_list && !matches!(value, Value::List(_)) => {
                Err(self.type_error(path, value, "slice").into())
            }
            (None, Value::List(all)) if is_list => {
                all.iter().try_for_each(|item| self.check_fields(&prefix, item))
            }
            (None, _) => {
                self.parsed
                    .implied
                    .extend((path == "controlPlane").then(|| ("control-plane", "".into())));
                self.check_fields(&prefix, value)
            }
            (Some(entry), _) if entry.arity == Arity::Value && value.as_str().is_none() => {
                Err(self.type_error(path, value, "string").into())
            }
            (Some(entry), _) => self.accept(path, key, entry.support, value),
        }
    }

    /// Records the flag that a key implies, or refuses a value that is not simulated.
    fn accept(
        &mut self,
        path: &str,
        key: &str,
        support: Support,
        value: &Value,
    ) -> Result<(), Printout> {
        let scalar = |it: &Value| it.as_str().map_or_else(|| it.to_json(), str::to_owned);
        let text = match value {
            Value::List(all) => all.iter().map(scalar).collect::<Vec<_>>().join(","),
            _ => scalar(value),
        };
        let section = self.parsed.words.get(1).copied().unwrap_or_default();
        let is_other_section = self.kind == "UpgradeConfiguration" && !path.starts_with(section);
        let is_unset = ["", "{}", "false", "0", "0s"].contains(&text.as_str());
        if support == Support::Honored && !text.is_empty() && !is_other_section {
            let flag = FLAGS.split(' ').find_map(|it| it.strip_prefix(key)?.strip_prefix('='));
            self.parsed.implied.extend(flag.map(|flag| (flag, text.into())));
        } else if support == Support::NotSimulated && !is_unset && !self.is_strict {
            if path == "nodeRegistration.name" {
                self.parsed.check_node_name(&text, self.ctx);
            } else if !is_default(key, &text) {
                return Err(declined!("{}: {path} is not simulated", self.kind));
            }
        }
        Ok(())
    }

    fn type_error(&self, path: &str, value: &Value, wanted: &str) -> String {
        let found = match value {
            Value::Map(_) => "object",
            Value::List(_) => "array",
            Value::Str(_) => "string",
            Value::Bool(_) => "bool",
            _ => "number",
        };
        let wanted = if path.ends_with("xtraArgs") { "[]v1beta4.Arg" } else { wanted };
        format!(
            "json: cannot unmarshal {found} into Go struct field {}.{path} of type {wanted}",
            self.kind
        )
    }
}

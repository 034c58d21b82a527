//! Argument parsing for kubeadm commands.
//!
//! Models spf13/cobra: flags may appear anywhere, and a command inherits those of its parents. The
//! keys of a `--config` file that have an equivalent flag count as that flag.

use super::{MachineContext, configuration};
use orrery_api::{Str, Value};
use orrery_sim::support::{Support, Table};
use orrery_sim::{Printout, SharedSort, declined};
use orrery_userland::getopt::{Flags, Style};

const SUPPORT: &str = include_str!("flags.support");
/// The defaults of the flags and keys whose other values are not simulated.
const DEFAULTS: &str = "apiserver-bind-port=6443 bindPort=6443 cert-dir=/etc/kubernetes/pki \
    certificatesDir=/etc/kubernetes/pki service-dns-domain=cluster.local dnsDomain=cluster.local \
    kubeconfig=/etc/kubernetes/admin.conf kubeconfig-dir=/etc/kubernetes output=text \
    caCertPath=/etc/kubernetes/pki/ca.crt dataDir=/var/lib/etcd encryptionAlgorithm=RSA-2048 \
    controlPlaneComponentHealthCheck=4m0s kubeletHealthCheck=4m0s timeoutForControlPlane=4m0s \
    discovery=5m0s timeout=5m0s tlsBootstrap=5m0s upgradeManifests=5m0s masqueradeBit=14";
/// The flags that may accompany `--config`, besides those that begin with `skip-`.
const MIXABLE: &str = "config ignore-preflight-errors dry-run upload-certs print-manifest v yes";

/// Parsed arguments.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct KubeadmArgs<'a> {
    /// The subcommands and their operands.
    pub words: Vec<&'a str>,
    /// The long names and values of the flags on the command line.
    typed: Vec<(&'a str, &'a str)>,
    /// The flags that the configuration file implies.
    pub implied: Vec<(&'static str, Str)>,
    /// The documents of the configuration file that the command uses.
    pub documents: Vec<Value>,
    /// The text for stderr about the arguments.
    pub warnings: Printout,
    /// The command's support tables, most specific first.
    tables: Vec<Table>,
}

/// Returns whether `value` is the default of the flag or key `name`.
pub(super) fn is_default(name: &str, value: &str) -> bool {
    DEFAULTS.split(' ').any(|it| it.split_once('=') == Some((name, value)))
}

/// Returns the tables of the command that `args` name and of its parents.
fn tables_of(args: &[&str]) -> Vec<Table> {
    let mut command = "kubeadm".to_owned();
    let mut tables = vec![Table::of(SUPPORT, "kubeadm")];
    for (at, arg) in args.iter().enumerate() {
        let follows_flag = at > 0 && ["-v", "--v", "--config"].contains(&args[at - 1]);
        if !arg.starts_with('-') && !follows_flag && command.len() < 50 {
            command = format!("{command} {arg}");
            tables.splice(..0, Table::find(SUPPORT, &command));
        }
    }
    tables
}

impl<'a> KubeadmArgs<'a> {
    /// Parses the arguments after `kubeadm`, and reads the `--config` file.
    ///
    /// # Errors
    ///
    /// Fails if a flag or key is unknown, invalid or not simulated.
    pub(super) fn read(args: &[&'a str], ctx: &MachineContext<'_>) -> Result<Self, Printout> {
        let mut read = Self::default();
        let args = read.without_defaults(args, ctx);
        read.tables = tables_of(&args);
        let flags = Flags::new(read.tables[0].name, &read.tables, Style::Pflag);
        let parsed = flags.parse(&args).map_err(|error| error.message)?;
        (read.words, read.typed) = (parsed.operands, parsed.flags);
        let Some(path) = read.value("config").map(Str::from) else { return Ok(read) };
        let is_mixed =
            |name: &&str| !name.starts_with("skip-") && !MIXABLE.split(' ').any(|it| it == *name);
        let mut mixed: Vec<&str> = read.typed.iter().map(|it| it.0).filter(is_mixed).collect();
        if !mixed.is_empty() && !matches!(read.words[..], ["config" | "kubeconfig", ..]) {
            mixed.shared_sort();
            return Err(
                format!("can not mix '--config' with arguments [{}]", mixed.join(" ")).into()
            );
        }
        configuration::load(&path, &mut read, ctx)?;
        Ok(read)
    }

    /// Removes the flags that restate a default, and the node name.
    fn without_defaults(&mut self, args: &[&'a str], ctx: &MachineContext<'_>) -> Vec<&'a str> {
        let mut kept = Vec::new();
        let mut rest = args;
        while let [arg, tail @ ..] = rest {
            let flag = arg.strip_prefix("--").unwrap_or_default();
            let ((name, value), after) = match (flag.split_once('='), tail) {
                (Some(pair), _) => (pair, tail),
                (None, [value, after @ ..]) => ((flag, *value), after),
                (None, []) => (("", ""), tail),
            };
            if name == "node-name" {
                self.check_node_name(value, ctx);
            } else if !is_default(name, value) {
                kept.push(*arg);
                rest = tail;
                continue;
            }
            rest = after;
        }
        kept
    }

    /// Warns about a node name other than the hostname. The rest of a guide works without it.
    pub(super) fn check_node_name(&mut self, name: &str, ctx: &MachineContext<'_>) {
        if !name.eq_ignore_ascii_case(ctx.hostname) {
            self.warnings += declined!(
                "kubeadm: the node name \"{name}\" is not simulated; the node is named after its \
                 host, \"{}\"\n",
                ctx.hostname
            );
        }
    }

    fn all(&self, name: &str) -> Vec<&str> {
        let implied = self.implied.iter().map(|(flag, value)| (*flag, value.as_str()));
        let all = implied.chain(self.typed.iter().copied());
        all.filter(|(flag, _)| *flag == name).map(|(_, value)| value).collect()
    }

    /// Returns the last value of a flag.
    pub(super) fn value(&self, name: &str) -> Option<&str> {
        self.all(name).pop()
    }

    /// Returns all values of a repeatable, comma-separated flag.
    pub(super) fn values(&self, name: &str) -> Vec<&str> {
        let all = self.all(name).into_iter().flat_map(|value| value.split(','));
        all.filter(|value| !value.is_empty()).collect()
    }

    /// Returns whether a boolean flag is set.
    pub(super) fn has(&self, name: &str) -> bool {
        self.value(name).is_some() && !self.is_off(name)
    }

    /// Returns whether a boolean flag is set to false.
    pub(super) fn is_off(&self, name: &str) -> bool {
        matches!(self.value(name), Some("false" | "False" | "FALSE" | "f" | "F" | "0"))
    }

    /// Returns the configuration document of a kind, or null.
    pub(super) fn document(&self, kind: &str) -> &Value {
        self.documents.iter().find(|it| it.at("kind").text() == kind).unwrap_or(Value::null())
    }

    /// Returns whether a phase such as `addon/coredns` is skipped, itself or with its parent.
    pub(super) fn skips(&self, phase: &str) -> bool {
        let parent = phase.split('/').next().unwrap_or_default();
        self.values("skip-phases").iter().any(|it| [phase, parent].contains(it))
    }

    /// Checks `--skip-phases` against the phases that can be skipped and the other top-level ones.
    pub(super) fn check_skipped(&self, skippable: &str, others: &str) -> Result<(), Printout> {
        let lists = |all: &str, name: &str| all.split(' ').any(|it| it == name);
        match self.values("skip-phases").into_iter().find(|name| !lists(skippable, name)) {
            None => Ok(()),
            Some(name) if lists(others, name.split('/').next().unwrap_or_default()) => {
                Err(declined!("skipping the phase {name} is not simulated"))
            }
            Some(name) => Err(format!("invalid phase name: {name}").into()),
        }
    }

    /// Returns the flags of the command line, for passing them on to a phase.
    pub(super) fn typed_flags(&self) -> impl Iterator<Item = String> {
        self.typed.iter().map(|(name, value)| format!("--{name}={value}"))
    }

    /// Returns the usage text, with the flags that can be used.
    pub(super) fn usage(&self) -> String {
        let mut out = format!("Usage:\n  kubeadm {} [flags]\n\nFlags:\n", self.words.join(" "));
        for entry in self.tables.iter().flat_map(|table| table.entries()) {
            let short = entry.names.split_once('|').map(|(_, short)| format!("-{short},"));
            let note = if entry.support == Support::NotSimulated { " (not simulated)" } else { "" };
            out += &format!("  {:3} --{}{note}\n", short.unwrap_or_default(), entry.name());
        }
        out
    }
}

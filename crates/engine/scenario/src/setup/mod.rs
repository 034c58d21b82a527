//! Cluster setup directives: parses and serializes the lines that describe a script's cluster.
//!
//! They come first, since the cluster is created once. Invariant: a serialized configuration parses
//! back to the same cluster.
//!
//! Two presets mirror recorded clusters. `real` is `kubelets` with CoreDNS, `master-1` and
//! `node-1`; as with cgroup v1, its OOM killer kills one process and not the container. `drill` is
//! kubeadm on `master-1` and `worker-1`, with a Deployment `web`.

mod addresses;
mod presets;
mod serialize;

use std::time::Duration;

pub use self::presets::PRESETS;
pub use self::serialize::written;
use super::tokens::{Token, Tokens};
use super::{Action, ScriptError, Step};
use orrery_api::{Quantity, Str};
use orrery_bundle::escape;
use orrery_cluster::{
    Config, Engine, Ground, Installer, Machine, Packages, Preinstalled, Style, Time, ZONE_LABEL,
    is_release,
};

/// The cluster configuration parsed so far.
#[derive(Clone, Debug)]
pub(crate) struct Setup {
    pub config: Config,
    /// Whether the script specifies workers, which replace those of a preset such as
    /// `cluster teaching`.
    named_workers: bool,
    /// Whether the script specifies masters, which replace those of a preset (three for
    /// `teaching`).
    named_masters: bool,
    /// Whether the preset is `cluster drill`, which is a few minutes old and runs a Deployment.
    pub is_drill: bool,
    /// Whether the preset is `cluster real`, on which add-ons were recorded.
    is_real: bool,
}

impl Setup {
    /// Creates the recordings' default setup: one master, no workers and stand-in kubelets.
    pub(crate) fn new() -> Self {
        Self {
            config: Config::bare(1, 0),
            named_workers: false,
            named_masters: false,
            is_drill: false,
            is_real: false,
        }
    }

    /// Makes these the only cloud instances that exist at the start.
    pub(crate) fn provision_only(&mut self, names: Vec<String>) {
        names.iter().for_each(|name| self.keep_spare(name.clone()));
        for worker in &mut self.config.workers {
            worker.is_spare = !names.iter().any(|name| *name == worker.name);
        }
        self.named_workers = true;
    }

    /// Adds a spare instance that the cloud can provision, sized like the first worker.
    pub(crate) fn keep_spare(&mut self, name: String) {
        if self.config.workers.len() < WORKERS_MAX {
            self.config.keep_spare(name.into());
        }
    }

    /// Adjusts for an add-on: `cluster real` then has two nodes in two zones, unless the script
    /// specifies nodes.
    pub(crate) fn adjust_for_addons(&mut self) {
        if self.is_real && !self.named_workers {
            let worker = self.config.workers.first().cloned().unwrap_or_else(|| Machine::new(""));
            self.config.workers = group(2, &worker, 2);
        }
    }

    /// Parses a setup directive. Returns `None` if `name` is not one.
    pub(crate) fn read(
        &mut self,
        name: Token<'_>,
        tokens: &mut Tokens<'_>,
    ) -> Option<Result<(), ScriptError>> {
        let read = match name.text {
            "nodes" => self.nodes(tokens),
            "node" => self.node(tokens),
            "masters" => self.masters(tokens),
            "master" => self.master(tokens),
            "spares" => self.spares(tokens),
            "image" => tokens.require("the name of an image").map(|token| {
                let images = &mut self.config.images;
                if images.len() < IMAGES_MAX {
                    images.push(escape::unescape(token.text).into());
                }
            }),
            "dns" => {
                self.config.has_dns = true;
                Ok(())
            }
            "assumed-calls" => tokens.require("yes or no").and_then(is_yes).map(|is_on| {
                self.config.assumes_calls = is_on;
            }),
            "outside-users" => tokens.require("yes or no").and_then(is_yes).map(|is_on| {
                self.config.has_outside_users = is_on;
            }),
            "lenient-etcd" => tokens.require("yes or no").and_then(is_yes).map(|is_on| {
                self.config.lenient_etcd = is_on;
            }),
            "kubeconfig" => self.kubeconfig(tokens),
            "seed" => tokens.require("a number").and_then(|token| {
                self.config.seed = token.number()?;
                Ok(())
            }),
            "cluster" => self.cluster(tokens),
            "started" | "began" => tokens.require("a start time").and_then(|token| {
                self.config.start = Time::from_micros(token.micros()?);
                match self.config.start.as_secs() {
                    0..=SECONDS_MAX => Ok(()),
                    _ => Err(token.error("must not be later than 2100")),
                }
            }),
            _ => return None,
        };
        Some(read.and_then(|()| tokens.end()))
    }

    /// Parses `kubeconfig NAME URL`.
    fn kubeconfig(&mut self, tokens: &mut Tokens<'_>) -> Result<(), ScriptError> {
        let name = tokens.require("the name of the context")?;
        let url = tokens.require("the URL of the API server")?;
        if self.config.style != Style::Kubeadm || self.config.installer != Installer::Kubeadm {
            return Err(name.error("only a cluster that kubeadm has installed has this directive"));
        }
        if !url.text.starts_with("https://") {
            return Err(url.error("expected a URL such as https://k8s.example:6443"));
        }
        self.config.context = Some((escape::unescape(name.text).into(), url.text.into()));
        Ok(())
    }

    /// Reads the directives of a preset, which a test has found to be valid.
    fn preset(&mut self, text: &str) {
        for line in text.lines() {
            let mut tokens = Tokens::of(0, line);
            if let Some(name) = tokens.next() {
                self.read(name, &mut tokens);
            }
        }
    }

    fn masters(&mut self, tokens: &mut Tokens<'_>) -> Result<(), ScriptError> {
        let token = tokens.require("a number of masters")?;
        let masters = token.number()?;
        match self.config.style {
            Style::Etcd if !(1..=MEMBERS_MAX).contains(&masters) => {
                return Err(token.error(format!("expected 1 to {MEMBERS_MAX} members")));
            }
            Style::Etcd => {}
            _ if ![1, 3, 5].contains(&masters) => {
                return Err(token.error("expected 1, 3 or 5 masters"));
            }
            _ => {}
        }
        self.config.masters = masters;
        self.named_masters = true;
        Ok(())
    }

    /// Parses `master NAME`, which adds a named master as in a real cluster.
    fn master(&mut self, tokens: &mut Tokens<'_>) -> Result<(), ScriptError> {
        let name = tokens.require("the name of the master")?;
        let plain = escape::unescape(name.text);
        let named = &mut self.config.named;
        if named.iter().any(|other| *other == plain) {
            return Err(name.error("duplicate master name"));
        }
        if named.len() == NAMED_MAX {
            return Err(name.error(format!("expected at most {NAMED_MAX} masters")));
        }
        named.push(plain.as_str().into());
        self.config.masters = named.len() as u8;
        let usual = Machine::master(plain);
        let machine = self.machine(usual.clone(), tokens)?;
        if (machine.has_joined, machine.is_spare, machine.runtime) != (true, false, usual.runtime) {
            return Err(name.error("a master has no joined=, provisioned= or runtime="));
        }
        if machine != usual {
            let Config { named, master_machines, .. } = &mut self.config;
            let earlier = &named[master_machines.len()..named.len() - 1];
            master_machines.extend(earlier.iter().cloned().map(Machine::master));
            master_machines.push(machine);
        }
        self.named_masters = true;
        Ok(())
    }

    fn spares(&mut self, tokens: &mut Tokens<'_>) -> Result<(), ScriptError> {
        let token = tokens.require("a number of spare machines")?;
        let spares = token.number()?;
        if spares >= self.config.masters {
            return Err(token.error("at least one master must not be a spare"));
        }
        self.config.spares = spares;
        Ok(())
    }

    fn cluster(&mut self, tokens: &mut Tokens<'_>) -> Result<(), ScriptError> {
        let token = tokens.require("a kind of cluster")?;
        match token.text {
            "bare" => self.style(Style::Bare),
            "kubelets" => self.style(Style::BareControlPlane),
            "kubeadm" => self.style(Style::Kubeadm),
            "etcd" => self.style(Style::Etcd),
            "teaching" | "real" | "drill" | "empty" | "hard-way" => {
                let seed = self.config.seed;
                let is_real = token.text != "teaching";
                let preset = match token.text {
                    "teaching" => Config::teaching(seed),
                    "real" => Config::real(seed),
                    "empty" => Config::empty(seed),
                    "hard-way" => Config::hard_way(seed),
                    _ => Config::drill(seed),
                };
                (self.is_drill, self.is_real) = (token.text == "drill", token.text == "real");
                let workers = std::mem::take(&mut self.config.workers);
                let masters = self.config.masters;
                let named = std::mem::take(&mut self.config.named);
                let is_named = self.named_masters || !is_real;
                self.config = Config {
                    packages: self.config.packages,
                    master_machines: std::mem::take(&mut self.config.master_machines),
                    named: if is_named { named } else { preset.named.clone() },
                    masters: if self.named_masters { masters } else { preset.masters },
                    workers: if self.named_workers { workers } else { preset.workers },
                    assumes_calls: self.config.assumes_calls,
                    has_outside_users: self.config.has_outside_users,
                    lenient_etcd: self.config.lenient_etcd,
                    ..preset
                };
            }
            name if let Some((_, text)) = PRESETS.iter().find(|it| it.0 == name) => {
                self.preset(text)
            }
            _ => {
                return Err(token.error(format!(
                    "expected bare, kubelets, kubeadm, teaching, empty, hard-way, real, drill, \
                     etcd, {}",
                    PRESETS.map(|it| it.0).join(", ")
                )));
            }
        }
        while let Some(token) = tokens.clone().next() {
            tokens.next();
            self.cluster_option(token)?;
        }
        Ok(())
    }

    /// Parses an option of `cluster`.
    fn cluster_option(&mut self, token: Token<'_>) -> Result<(), ScriptError> {
        if let Some(token) = token.strip_prefix("version=") {
            self.config.version = version(token)?;
            // The machines on which the drills were recorded had the new packages in place.
            if self.is_drill {
                self.config.packages = Packages::Newest;
            }
        } else if let Some(token) = token.strip_prefix("packages=") {
            self.config.packages = match token.text {
                "same" => Packages::Same,
                "newest" => Packages::Newest,
                _ => return Err(token.error("expected same or newest")),
            };
        } else if let Some(token) = token.strip_prefix("cni=") {
            self.config.has_network = is_yes(token)?;
        } else if let Some(token) = token.strip_prefix("joined=") {
            let has_joined = is_yes(token)?;
            self.config.workers.iter_mut().for_each(|worker| worker.has_joined = has_joined);
        } else if let Some(value) = token.strip_prefix("prepared=") {
            self.config.is_prepared = is_yes(value)?;
            if !self.config.is_prepared && self.config.installer != Installer::NotInstalled {
                return Err(token.error("only `cluster empty` can be unprepared"));
            }
        } else if let Some(token) = token.strip_prefix("cloud=") {
            let found = CLOUD_MODES.into_iter().find(|(name, _)| *name == token.text);
            self.config.ground =
                found.ok_or_else(|| token.error("expected yes, no or unmanaged"))?.1;
        } else if let Some(value) = token.strip_prefix("qps=") {
            let qps: u32 = value.number()?;
            if self.config.style != Style::Bare {
                return Err(token.error("only `cluster bare` has this option"));
            } else if !(100..=QPS_MAX).contains(&qps) || !qps.is_multiple_of(100) {
                return Err(value.error(format!("expected a multiple of 100, up to {QPS_MAX}")));
            }
            self.config.costs.controllers.rate_factor = qps / CONTROLLER_QPS;
            self.config.costs.scheduler.rate = (qps, qps * 2);
        } else if let Some(value) = token.strip_prefix("pods=") {
            self.config.pod_range = addresses::range(value, &self.config)?;
        } else if let Some(value) = token.strip_prefix("services=") {
            self.config.service_range = addresses::range(value, &self.config)?;
        } else if let Some(value) = token.strip_prefix("tainted=") {
            self.config.taints_masters = is_yes(value)?;
        } else if let Some(value) = token.strip_prefix("with=") {
            let addon = Preinstalled::ALL.into_iter().find(|it| it.name() == value.text);
            let addon = addon.ok_or_else(|| value.error("expected calico or local-path"))?;
            if self.config.style != Style::Kubeadm {
                return Err(token.error("only a kubeadm cluster has this option"));
            }
            self.config.preinstalled.retain(|it| *it != addon);
            self.config.preinstalled.push(addon);
        } else {
            let options = "version=, packages=, cni=, joined=, prepared=, cloud=, qps=, pods=, \
                           services=, tainted= or with=";
            return Err(token.error(format!("expected {options}")));
        }
        Ok(())
    }

    fn style(&mut self, style: Style) {
        (self.config.style, self.config.has_dns) = (style, style == Style::Kubeadm);
        self.config.installer = Installer::Kubeadm;
    }

    fn nodes(&mut self, tokens: &mut Tokens<'_>) -> Result<(), ScriptError> {
        let token = tokens.require("a number of nodes")?;
        let count: usize = token.number()?;
        if count > WORKERS_MAX {
            return Err(token.error(format!("expected at most {WORKERS_MAX} nodes")));
        }
        let mut machine = Machine::new("");
        let mut zones = 0;
        while let Some(token) = tokens.next() {
            if let Some(number) = token.strip_prefix("zones=") {
                zones = number.number()?;
                if !(1..=ZONES_MAX).contains(&zones) {
                    return Err(number.error(format!("expected 1 to {ZONES_MAX} zones")));
                }
            } else {
                machine_option(&mut machine, token)?;
            }
        }
        group(count, &machine, zones).into_iter().for_each(|machine| self.add(machine));
        self.named_workers = true;
        Ok(())
    }

    fn node(&mut self, tokens: &mut Tokens<'_>) -> Result<(), ScriptError> {
        let name = tokens.require("the name of the node")?;
        let plain = escape::unescape(name.text);
        // A preset's workers are about to be replaced, so they do not count as duplicates.
        if self.named_workers && self.config.workers.iter().any(|worker| worker.name == plain) {
            return Err(name.error("duplicate node name"));
        }
        let machine = self.machine(Machine::new(plain), tokens)?;
        self.add(machine);
        Ok(())
    }

    /// Parses the options of a machine that has a name.
    fn machine(
        &self,
        mut machine: Machine,
        tokens: &mut Tokens<'_>,
    ) -> Result<Machine, ScriptError> {
        while let Some(token) = tokens.next() {
            if let Some(label) = token.strip_prefix("label:") {
                let (key, value) = pair(label)?;
                machine.labels.push((escape::unescape(key).into(), escape::unescape(value).into()));
            } else if let Some(taint) = token.strip_prefix("taint:") {
                let (taint, effect) = taint
                    .text
                    .rsplit_once(':')
                    .ok_or_else(|| taint.error("a taint is KEY=VALUE:EFFECT"))?;
                let (key, value) = taint.split_once('=').unwrap_or((taint, ""));
                machine.taints.push((
                    escape::unescape(key).into(),
                    escape::unescape(value).into(),
                    escape::unescape(effect).into(),
                ));
            } else if let Some(ip) = token.strip_prefix("ip=") {
                machine.ip = self.address(ip)?;
            } else if let Some(port) = token.strip_prefix("ssh-port=") {
                machine.ports.push((port.number()?, Machine::SSH_PORT));
            } else if let Some(ports) = token.strip_prefix("port=") {
                let parsed = ports.text.split_once(':').and_then(|(workstation, own)| {
                    Some((workstation.parse().ok()?, own.parse().ok()?))
                });
                machine
                    .ports
                    .push(parsed.ok_or_else(|| ports.error("expected two ports: 8080:80"))?);
            } else {
                machine_option(&mut machine, token)?;
            }
        }
        Ok(machine)
    }

    fn add(&mut self, machine: Machine) {
        if !self.named_workers {
            self.config.workers.clear();
            self.named_workers = true;
        }
        self.config.workers.push(machine);
    }
}

/// The age of `cluster drill`. Its worker's last heartbeat is then a few seconds old, as it was
/// when the recordings measured how long a node stays Ready without a kubelet.
const DRILL_AGE: Duration = Duration::from_secs(245);

/// Returns the steps that prepare `cluster drill`. Without a pod network they only wait.
pub(crate) fn drill_steps(config: &Config) -> Vec<Step> {
    let line = "kubectl create deployment web --image=busybox:1.37 --replicas=2 -- sleep 100000";
    let step = |action| Step { line: 0, source: String::new(), action };
    if !config.has_network {
        return vec![step(Action::Wait(Duration::from_secs(60)))];
    }
    let run = Action::Run { line: line.to_owned(), expected: None, lines: String::new() };
    vec![step(run), step(Action::Wait(DRILL_AGE))]
}

/// Returns `count` identical workers named from `node-1`, spread over `zones` zones if that is not
/// zero.
fn group(count: usize, machine: &Machine, zones: u8) -> Vec<Machine> {
    let letter = |n: usize| char::from(b'a' + (n % usize::from(zones)) as u8);
    let one = |n: usize| {
        let mut machine = Machine { name: format!("node-{}", n + 1).into(), ..machine.clone() };
        if zones > 0 {
            machine.labels.push((ZONE_LABEL.into(), format!("zone-{}", letter(n)).into()));
        }
        machine
    };
    (0..count).map(one).collect()
}

/// The values of `cloud=`.
const CLOUD_MODES: [(&str, Ground); 3] =
    [("no", Ground::Own), ("yes", Ground::Managed), ("unmanaged", Ground::Cloud)];
/// Maximum number of pre-pulled images.
const IMAGES_MAX: usize = 100;
/// Maximum number of named masters.
const NAMED_MAX: usize = 5;
/// kube-controller-manager's default `--kube-api-qps`.
const CONTROLLER_QPS: u32 = 20;
/// Maximum value of `qps=`.
const QPS_MAX: u32 = 5000;
/// Maximum number of zones, which are named by letter.
const ZONES_MAX: u8 = 26;
/// The latest start time, in Unix seconds: the year 2100.
const SECONDS_MAX: u64 = 4_102_444_800;
/// Maximum number of workers: the documented limit of Kubernetes.
const WORKERS_MAX: usize = 5000;

fn pair(token: Token<'_>) -> Result<(&str, &str), ScriptError> {
    token.text.split_once('=').ok_or_else(|| token.error("KEY=VALUE is needed"))
}

/// Parses `yes` or `no`.
fn is_yes(token: Token<'_>) -> Result<bool, ScriptError> {
    match token.text {
        "yes" => Ok(true),
        "no" => Ok(false),
        _ => Err(token.error("expected yes or no")),
    }
}

/// Parses a supported Kubernetes version.
fn version(token: Token<'_>) -> Result<Str, ScriptError> {
    let plain = token.text.strip_prefix('v').unwrap_or(token.text);
    match is_release(plain) {
        true => Ok(plain.into()),
        false => Err(token.error("versions are 1.34.0 to 1.36.2")),
    }
}

fn quantity(token: Token<'_>) -> Result<Str, ScriptError> {
    let text = escape::unescape(token.text);
    match Quantity::parse(&text) {
        Some(parsed) if !parsed.is_negative() => Ok(text.into()),
        _ => Err(token.error("an amount such as 2 or 4Gi is needed")),
    }
}

/// Parses one machine option, such as `cpu=` or `runtime=`.
fn machine_option(machine: &mut Machine, token: Token<'_>) -> Result<(), ScriptError> {
    if let Some(cpu) = token.strip_prefix("cpu=") {
        machine.cpu = quantity(cpu)?;
    } else if let Some(memory) = token.strip_prefix("memory=") {
        machine.memory = quantity(memory)?;
    } else if let Some(disk) = token.strip_prefix("disk=") {
        machine.disk = quantity(disk)?;
    } else if let Some(pods) = token.strip_prefix("pods=") {
        machine.pods = pods.number()?;
    } else if let Some(joined) = token.strip_prefix("joined=") {
        machine.has_joined = is_yes(joined)?;
    } else if let Some(provisioned) =
        token.strip_prefix("provisioned=").or_else(|| token.strip_prefix("rented="))
    {
        machine.is_spare = !is_yes(provisioned)?;
    } else if let Some(name) = token.strip_prefix("runtime=") {
        let found = Engine::ALL.into_iter().find(|engine| engine.name() == name.text);
        machine.runtime =
            found.ok_or_else(|| name.error("a runtime is containerd, cri-o or docker"))?;
    } else {
        return Err(
            token.error("expected cpu=, memory=, disk=, pods=, joined=, provisioned= or runtime=")
        );
    }
    Ok(())
}

/// Maximum number of etcd members, small enough to take in at a glance.
const MEMBERS_MAX: u8 = 9;

#[cfg(test)]
mod tests {
    use super::super::Script;
    use super::*;

    /// Asserts that a configuration serializes as expected and parses back unchanged.
    #[track_caller]
    fn check(config: &Config, expected: &str) {
        let text = written(config);
        assert_eq!(text, expected);
        let (script, errors) = Script::parse(&text);
        assert_eq!(errors, []);
        assert_eq!(format!("{:?}", script.config), format!("{config:?}"));
    }

    #[test]
    fn cluster_configs_round_trip() {
        check(&Config::teaching(7), "cluster teaching\nseed 7\n");
        check(
            &Config::real(2),
            "cluster kubelets\nmaster master-1\nnodes 1 cpu=2 memory=24Gi\nimage busybox:1.37\n\
             image nginx:1.22\nimage redis:7\ndns\nseed 2\n",
        );
        check(&Config::etcd(1, 5, 4), "cluster etcd\nmasters 9\nspares 4\nseed 1\n");
        let lenient = Config { lenient_etcd: true, ..Config::teaching(7) };
        check(&lenient, "cluster teaching\nlenient-etcd yes\nseed 7\n");
        check(&Config::bare(3, 2), "cluster bare\nmasters 1\nnodes 2\nseed 3\n");
        let mut config = Config::new(1, 5, Style::Kubeadm);
        config.start = Time::from_micros(1_800_000_000_500_000);
        let small = Machine { cpu: "2".into(), memory: "4Gi".into(), ..Machine::new("") };
        config.workers = group(500, &small, 3);
        let text = "cluster kubeadm\nmasters 5\nnodes 500 cpu=2 memory=4Gi zones=3\n\
                    started 1800000000.5s\nseed 1\n";
        check(&config, text);
        config.workers.truncate(1);
        let mut other = Config { version: "1.35.4".into(), has_network: false, ..config.clone() };
        other.workers[0].has_joined = false;
        let text = "cluster kubeadm version=1.35.4 cni=no\nmasters 5\nnodes 1 cpu=2 memory=4Gi joined=no \
                    zones=1\nstarted 1800000000.5s\nseed 1\n";
        check(&other, text);
        (config.masters, config.named) = (2, vec!["cp-a".into(), "cp b".into()]);
        config.workers[0].labels = vec![("a/b".into(), "".into()), ("odd".into(), "x =y".into())];
        config.workers[0].taints = vec![("gpu".into(), "".into(), "NoSchedule".into())];
        config.workers[0].pods = 20;
        let text = "cluster kubeadm\nmaster cp-a\nmaster cp%20b\nnode node-1 cpu=2 memory=4Gi pods=20 label:a/b=% \
                    label:odd=x%20=y taint:gpu=%:NoSchedule\nstarted 1800000000.5s\nseed 1\n";
        check(&config, text);
    }
}

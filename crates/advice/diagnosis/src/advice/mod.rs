//! What Orrery advises for each fault of a workload, in a replay and in a stress test alike.
//!
//! A simulated app answers on any port and works as any number of copies, so no run can show that
//! a probe or a replica would harm the real one. The rules here read that from the manifest.

#[cfg(test)]
mod tests;

use std::time::Duration;

use orrery_api::types::{ObjectMeta, PodSpec};
use orrery_api::{Codec, Value};
use orrery_cluster::ZONE_LABEL;
use orrery_finding_texts::stress::advice as texts;
use orrery_images::behavior::Behavior;
use orrery_images::facts::Property;
use orrery_images::profile::Profiles;
use orrery_images::{Protocol, Reference, conventions};
use orrery_lang::Texts;

/// The shortest sleep that is advised, in seconds: real load balancers are slower than rules.
pub const SLEEP_MIN: i64 = 5;
const SLEEP_MARGIN: i64 = 2;
const PROBE_PERIOD: i64 = 2;

/// Why two pods of a workload should not run side by side.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Obstacle {
    /// It has a disk that its copies would not share.
    OwnDisk,
    /// Its manifest rules out a second pod.
    RunsOnce,
    /// It looks like a store, but the manifest cannot tell.
    MayKeepData,
    /// It looks like a program that acts by itself, and shows no leader election.
    MayRunOnce,
}

impl Obstacle {
    /// Reads a workload that has `replicas` pods. `is_shared` tells whether several nodes can
    /// mount the claim of a name.
    pub fn of(
        workload: &Value,
        replicas: i64,
        profiles: &Profiles,
        is_shared: &dyn Fn(&str) -> bool,
    ) -> Option<Self> {
        let spec = workload.at("spec");
        let pod = spec.at("template").at("spec");
        let volumes = pod.at("volumes").items().iter();
        let mut claims =
            volumes.filter_map(|it| it.at("persistentVolumeClaim").at("claimName").as_str());
        if !claims.all(is_shared) || !spec.at("volumeClaimTemplates").is_empty() {
            Some(Self::OwnDisk)
        } else if replicas > 1 {
            None
        } else if runs_once(workload) {
            Some(Self::RunsOnce)
        } else if may_keep_data(spec.at("template"), profiles) {
            Some(Self::MayKeepData)
        } else {
            let acts_alone =
                conventions::SINGLE_PROGRAMS.is_in(workload.at("metadata").at("name").text());
            (acts_alone && elects_leader(pod) != Some(true)).then_some(Self::MayRunOnce)
        }
    }

    /// Returns what to say in place of "run a second replica".
    pub fn advice(self) -> Texts {
        match self {
            Self::OwnDisk => texts::OWN_DISK,
            Self::RunsOnce => texts::RUNS_ONCE,
            Self::MayKeepData => texts::MAY_KEEP_DATA,
            Self::MayRunOnce => texts::MAY_RUN_ONCE,
        }
    }
}

/// Returns whether several nodes can mount a claim.
pub fn is_shared(claim: &Value) -> bool {
    claim.at("spec").at("accessModes").items().iter().any(|it| it.text().ends_with("Many"))
}

/// Returns whether a workload of one replica rules out a second pod.
pub fn runs_once(workload: &Value) -> bool {
    let strategy = workload.at("spec").at("strategy");
    let surge = strategy.at("rollingUpdate").at("maxSurge");
    strategy.at("type").text() == "Recreate"
        || surge.as_int() == Some(0)
        || surge.text() == "0%"
        || elects_leader(workload.at_path(&["spec", "template", "spec"])) == Some(false)
}

/// Returns whether a flag or a variable turns leader election on; `None` if none names it.
pub fn elects_leader(pod: &Value) -> Option<bool> {
    let mut settings = pod.at("containers").items().iter().flat_map(settings);
    settings.find_map(|setting| {
        let (name, value) = setting.split_once('=').unwrap_or((&setting, "true"));
        let name = name.replace(['-', '_', '.'], "");
        let is_switch = ["leaderelect", "leaderelection", "leaderelectionenabled"]
            .iter()
            .any(|it| name.ends_with(it));
        is_switch.then(|| (value == "false") == name.contains("disable"))
    })
}

/// Returns a container's arguments, and its variables as `name=value`, in lower case.
fn settings(container: &Value) -> impl Iterator<Item = String> {
    let words = ["command", "args"].into_iter().flat_map(|it| container.at(it).items());
    let variables = container.at("env").items().iter();
    let variables = variables.map(|it| [it.at("name").text(), it.at("value").text()].join("="));
    words.map(|it| it.text().to_owned()).chain(variables).map(|it| it.to_ascii_lowercase())
}

/// Returns whether a pod template has a program that is known to keep data, or looks like one.
fn may_keep_data(template: &Value, profiles: &Profiles) -> bool {
    let pod = template.at("spec");
    let spec = PodSpec::load(pod);
    let meta = ObjectMeta::load(template.at("metadata"));
    spec.containers.iter().zip(pod.at("containers").items()).any(|(container, value)| {
        let behavior = Behavior::of(container, &spec, &meta, profiles);
        let looks_so = || {
            has_port_of_store(value, &behavior)
                || settings(value).any(|it| conventions::EMBEDDED_DATABASES.is_in(&it))
                || has_data_folder(value, pod)
        };
        behavior.has(Property::KeepsData).is_some()
            || !behavior.denies(Property::KeepsData) && looks_so()
    })
}

fn has_port_of_store(container: &Value, behavior: &Behavior) -> bool {
    let image = Reference::parse(container.at("image").text());
    let is_proxy = behavior.has(Property::Forwards).is_some()
        || image.is_ok_and(|it| conventions::PROXY_IMAGES.is_in(&it.path));
    let mut ports = container.at("ports").items().iter();
    !is_proxy && ports.any(|it| protocol_of(it) == Some(Protocol::Tcp))
}

/// Returns whether a container writes to a volume of its pod or node that is named like data.
fn has_data_folder(container: &Value, pod: &Value) -> bool {
    container.at("volumeMounts").items().iter().any(|mount| {
        let mut volumes = pod.at("volumes").items().iter();
        let volume = volumes.find(|it| it.at("name") == mount.at("name")).and_then(Value::as_map);
        let is_local = volume.is_some_and(|volume| {
            ["emptyDir", "hostPath", "ephemeral"].iter().any(|it| volume.contains_key(it))
        });
        let names = [mount.at("name").text(), mount.at("mountPath").text()].join("/");
        is_local
            && mount.at("readOnly").as_bool() != Some(true)
            && conventions::DATA_FOLDERS.is_in(&names)
            && !conventions::SCRATCH_FOLDERS.is_in(&names)
    })
}

fn protocol_of(port: &Value) -> Option<Protocol> {
    let number = port.at("containerPort").as_int()?.try_into().ok()?;
    Protocol::of_port("", &[port.at("name").text()], &[number])
}

/// Returns the seconds of a `preStop` sleep for a pod that is still `needed` after its deletion.
pub fn sleep_seconds(needed: Duration) -> i64 {
    (needed.as_secs() as i64 + SLEEP_MARGIN).max(SLEEP_MIN)
}

/// Returns a `preStop` hook that needs no program in the image.
pub fn sleep_hook(seconds: i64) -> Value {
    Value::map([("sleep", Value::map([("seconds", seconds.into())]))])
}

/// Returns a readiness probe for a container's port, which is a number or a name. It repeats the
/// health check that another probe makes there. Without one it asks for `http_path`, which is
/// `None` unless the port speaks plain HTTP, or else it only connects.
pub fn readiness_probe(container: &Value, port: &Value, http_path: Option<&str>) -> Value {
    let mut ports = container.at("ports").items().iter();
    let declared = ports.find(|it| it.at("containerPort") == port || it.at("name") == port);
    let declared = declared.unwrap_or(Value::null());
    let aliases = [port, declared.at("containerPort"), declared.at("name")];
    let known = ["livenessProbe", "startupProbe"]
        .into_iter()
        .flat_map(|probe| ["httpGet", "grpc"].map(|key| (key, container.at(probe).at(key))))
        .find(|(_, action)| !action.is_null() && aliases.contains(&action.at("port")));
    let action = match (known, http_path) {
        (Some((key, action)), _) => (key, action.clone()),
        (_, Some(path)) => ("httpGet", Value::map([("path", path.into()), ("port", port.clone())])),
        _ => ("tcpSocket", Value::map([("port", port.clone())])),
    };
    Value::map([action, ("periodSeconds", PROBE_PERIOD.into())])
}

/// Returns the spec of a PodDisruptionBudget that suits any number of replicas.
pub fn budget(workload: &Value) -> Value {
    let selector = workload.at("spec").at("selector").clone();
    Value::map([("maxUnavailable", 1.into()), ("selector", selector)])
}

/// Returns a constraint that spreads each revision of a workload over the zones.
pub fn spread(workload: &Value, is_strict: bool) -> Value {
    let mut rule = Value::map([
        ("labelSelector", workload.at("spec").at("selector").clone()),
        ("maxSkew", 1.into()),
        ("topologyKey", ZONE_LABEL.into()),
        ("whenUnsatisfiable", if is_strict { "DoNotSchedule" } else { "ScheduleAnyway" }.into()),
    ]);
    if workload.at("kind").text() == "Deployment" {
        *rule.entry("matchLabelKeys") = vec!["pod-template-hash".into()].into();
    }
    if is_strict {
        // A lost zone would still count, and keep the replacements of its pods pending.
        *rule.entry("nodeTaintsPolicy") = "Honor".into();
    }
    rule
}

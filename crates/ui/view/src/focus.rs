//! What a lesson, a link or an embed chooses to show of the picture, and what it highlights.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::pod::{PodDisplayState, PodView};
use crate::pod_card::ProbeKind;
use orrery_bundle::picture::{
    BEATS, CHOICE, EVERYTHING, OUTPUT, RULES, STAGE, TAB, YOU, is_unknown_component,
};
pub use orrery_bundle::picture::{PARTS, SETTINGS, is_setting};

/// A part of the picture. Nodes and pods, with their names, are always drawn.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Part {
    /// The masters, the load balancer, kubectl and the messages between them.
    ControlPlane,
    Kubelet,
    Containerd,
    KubeProxy,
    /// A node's CPU and memory requests.
    Meters,
    Address,
    Labels,
    /// Whether a pod is among a Service's endpoints.
    Endpoints,
    /// Each container's name and state.
    Containers,
    Image,
    Ports,
    /// The restart count, the previous container and the back-off.
    Restarts,
    Cpu,
    Memory,
    Probes,
    Volumes,
    /// `preStop`, SIGTERM and SIGKILL.
    Termination,
    /// Drawn only where it is asked for, like `Env`.
    Namespace,
    /// Each container's environment variables.
    Env,
    /// One kind of probe, like the next two.
    Startup,
    Readiness,
    Liveness,
    /// One program of the control plane, like the next three.
    Apiserver,
    Scheduler,
    ControllerManager,
    Etcd,
    /// The members' logs, with the entry of a lesson's last command.
    Log,
}

impl Part {
    /// All parts, in the order of [`PARTS`].
    const ALL: [Self; PARTS.len()] = [
        Self::ControlPlane,
        Self::Kubelet,
        Self::Containerd,
        Self::KubeProxy,
        Self::Meters,
        Self::Address,
        Self::Labels,
        Self::Endpoints,
        Self::Containers,
        Self::Image,
        Self::Ports,
        Self::Restarts,
        Self::Cpu,
        Self::Memory,
        Self::Probes,
        Self::Volumes,
        Self::Termination,
        Self::Namespace,
        Self::Env,
        Self::Startup,
        Self::Readiness,
        Self::Liveness,
        Self::Apiserver,
        Self::Scheduler,
        Self::ControllerManager,
        Self::Etcd,
        Self::Log,
    ];

    const PLANE_PROGRAMS: [Self; 5] =
        [Self::Apiserver, Self::Scheduler, Self::ControllerManager, Self::Etcd, Self::Log];

    const PROBE_KINDS: [Self; 3] = [Self::Startup, Self::Readiness, Self::Liveness];

    /// Returns the part that names only this kind of probe.
    pub const fn of_probe(kind: ProbeKind) -> Self {
        match kind {
            ProbeKind::Startup => Self::Startup,
            ProbeKind::Readiness => Self::Readiness,
            ProbeKind::Liveness => Self::Liveness,
        }
    }

    /// Returns whether naming this part also names `other`.
    fn includes(self, other: Self) -> bool {
        self == other || self == Self::Probes && Self::PROBE_KINDS.contains(&other)
    }

    /// Returns the part that a lesson or a link calls by this name.
    pub fn named(name: &str) -> Option<Self> {
        Some(Self::ALL[PARTS.iter().position(|it| *it == name)?])
    }
}

/// The choice of what the picture shows. The default leaves everything to the page.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Focus {
    /// The only parts to draw, if they are limited.
    pub parts: Option<Vec<Part>>,
    /// The only workers to draw, or none for all.
    pub nodes: Vec<SmolStr>,
    pub highlighted: Vec<Part>,
    /// What the close-up shows: a pod or a workload as `NAME` or `NAMESPACE/NAME`, or
    /// `component:NAME`; or empty.
    pub zoom: SmolStr,
    /// The texts to mark in the terminal.
    pub output: Vec<SmolStr>,
    /// The node whose rules a Service's close-up shows; may be empty.
    pub rules: SmolStr,
    /// The tab of the Objects view; empty for its tree.
    pub tab: SmolStr,
    /// The stages that a close-up plays, or none for all.
    #[doc(hidden)]
    pub stages: Vec<SmolStr>,
    /// Whether the map plays what travelled since the step before.
    #[doc(hidden)]
    pub has_beats: bool,
    /// The value of a figure's control that the step belongs to, as `NAME: VALUE`; may be empty.
    #[doc(hidden)]
    pub choice: SmolStr,
    /// The component whose job the learner does; may be empty.
    #[doc(hidden)]
    pub role: SmolStr,
}

impl Focus {
    /// Changes one of the [`SETTINGS`]. Commas or spaces separate its values.
    ///
    /// # Errors
    /// Returns the first name that is no part, and changes nothing.
    pub fn set<'a>(&mut self, setting: &str, values: &'a str) -> Result<(), &'a str> {
        let names = values.split([',', ' ']).filter(|name| !name.is_empty());
        let parts: Result<Vec<Part>, &str> =
            names.clone().map(|name| Part::named(name).ok_or(name)).collect();
        match setting {
            "only" => self.parts = Some(parts?),
            "highlight" => self.highlighted = parts?,
            "nodes" => self.nodes = names.map(SmolStr::from).collect(),
            "zoom" if is_unknown_component(values) => return Err(values),
            "zoom" => self.zoom = values.into(),
            RULES => self.rules = values.into(),
            TAB => self.tab = values.into(),
            STAGE => self.stages = names.map(SmolStr::from).collect(),
            CHOICE => self.choice = values.into(),
            YOU => self.role = values.into(),
            OUTPUT => self.output.push(values.into()),
            _ => {}
        }
        Ok(())
    }

    /// Goes on to a lesson step that has these `show` lines. The parts, the nodes and the choice
    /// stay until a step changes them; all else lasts for one step.
    pub fn enter_step(&mut self, shown: &[String]) {
        let nodes = std::mem::take(&mut self.nodes);
        let choice = std::mem::take(&mut self.choice);
        *self = Self { parts: self.parts.take(), nodes, choice, ..Self::default() };
        for line in shown {
            if line == EVERYTHING {
                *self = Self { choice: self.choice.clone(), ..Self::default() };
            } else if line == BEATS {
                self.has_beats = true;
            } else if let Some((setting, values)) = line.split_once(' ') {
                // The script's parser has reported unknown names.
                _ = self.set(setting, values);
            }
        }
    }

    /// Removes the highlights from the picture and from the terminal. The masters and the meters
    /// stay, because they are drawn only while highlighted.
    pub fn clear_highlights(&mut self) {
        self.highlighted.retain(|it| matches!(it, Part::ControlPlane | Part::Meters));
        self.output.clear();
    }

    /// Returns the pod for the close-up: the one with that name, or else one of that workload.
    pub fn zoomed<'a>(&self, pods: &mut dyn Iterator<Item = &'a PodView>) -> Option<&'a PodView> {
        let (namespace, name) = self.zoom.split_once('/').unwrap_or(("default", &self.zoom));
        pods.filter(|pod| pod.namespace == namespace)
            .filter(|pod| pod.name == name || pod.owner.id.name == name)
            .min_by_key(|pod| {
                (pod.name != name, pod.look == PodDisplayState::Terminating, &pod.name)
            })
    }

    /// Returns the program in whose place the learner is drawn.
    #[doc(hidden)]
    pub fn replaced_program(&self) -> Option<crate::subject::Part> {
        match self.role.as_str() {
            "" => None,
            "scheduler" => Some(crate::subject::Part::Scheduler),
            _ => Some(crate::subject::Part::Controllers),
        }
    }

    /// Returns whether a part or a node is left out.
    pub fn is_limited(&self) -> bool {
        self.parts.is_some() || !self.nodes.is_empty()
    }

    /// Returns whether a part may be drawn.
    pub fn shows(&self, part: Part) -> bool {
        self.parts.is_none() || self.asks_for(part)
    }

    /// Returns whether the masters' picture leaves a program out. It does so only if the step
    /// limits its parts to some of the control plane's programs.
    pub fn omits(&self, program: crate::subject::Part) -> bool {
        let part = match program {
            crate::subject::Part::Scheduler => Part::Scheduler,
            crate::subject::Part::Controllers => Part::ControllerManager,
            crate::subject::Part::Kubelet => Part::Kubelet,
            _ => return false,
        };
        self.parts.iter().flatten().any(|it| Part::PLANE_PROGRAMS.contains(it)) && !self.shows(part)
    }

    /// Returns whether a part is named, and so is drawn even where the page would leave it out.
    pub fn asks_for(&self, part: Part) -> bool {
        // The control plane is drawn whole or not at all.
        let needs_plane =
            |it: &Part| part == Part::ControlPlane && Part::PLANE_PROGRAMS.contains(it);
        self.named().any(|it| it.includes(part) || needs_plane(it))
    }

    fn named(&self) -> impl Iterator<Item = &Part> {
        self.parts.iter().flatten().chain(&self.highlighted)
    }

    /// Returns whether a part of a pod is named, which only its card can show.
    pub fn asks_for_cards(&self) -> bool {
        use Part::{Containerd, ControlPlane, KubeProxy, Kubelet, Meters};
        let mut named = self.named().filter(|it| !Part::PLANE_PROGRAMS.contains(it));
        named.any(|it| !matches!(it, ControlPlane | Kubelet | Containerd | KubeProxy | Meters))
    }

    /// Returns whether any kind of probe is named.
    pub fn asks_for_probe(&self) -> bool {
        Part::PROBE_KINDS.into_iter().any(|part| self.asks_for(part))
    }

    /// Returns whether a worker is drawn.
    pub fn shows_node(&self, name: &str) -> bool {
        self.nodes.is_empty() || self.nodes.iter().any(|node| node == name)
    }

    /// Returns whether the value of a part is highlighted.
    pub fn highlights(&self, part: Part) -> bool {
        self.highlighted.iter().any(|it| it.includes(part))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_name_means_its_part() {
        for name in PARTS {
            let part = format!("{:?}", Part::named(name).unwrap());
            assert_eq!(part.to_lowercase(), name.replace('-', ""));
        }
    }

    #[test]
    fn an_unknown_part_is_reported_and_hides_nothing() {
        let mut focus = Focus::default();
        assert_eq!(focus.set("only", "cpu,adress"), Err("adress"));
        assert_eq!(focus, Focus::default());
    }

    #[test]
    fn parts_outlast_a_step_and_highlights_do_not() {
        let mut focus = Focus::default();
        let first = ["placement", "only image", "nodes node-1", "zoom shop", "highlight address"];
        focus.enter_step(&first.map(String::from));
        assert!(focus.shows(Part::Address) && !focus.shows(Part::Cpu));
        assert_eq!(focus.zoom, "shop");
        focus.enter_step(&[]);
        assert!(focus.shows(Part::Image) && !focus.shows(Part::Address));
        assert!(focus.zoom.is_empty() && !focus.shows_node("node-2"));
        focus.enter_step(&[EVERYTHING.into()]);
        assert_eq!(focus, Focus::default());
    }
}

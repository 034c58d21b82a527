//! Feature gates: the known gates, and parsing and validation of `--feature-gates`.
//!
//! Models component-base/featuregate.

use super::{Str, parse_bool};

const TABLE: &str = include_str!("gates.txt");

/// The feature gates that are set explicitly for a component.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Gates(Vec<(Str, bool)>);

/// A gate from the table.
struct Gate {
    name: &'static str,
    default: bool,
    /// `locked`, `alone`, or the name that sets all gates of its stage (`AllAlpha`, `AllBeta`).
    stage: &'static str,
    /// The gates it depends on, separated by `>`.
    dependencies: &'static str,
}

fn all() -> impl Iterator<Item = Gate> {
    TABLE.lines().filter(|line| !line.starts_with('#')).flat_map(|line| {
        let mut tokens = line.split(' ');
        let default = tokens.next() == Some("on");
        let stage = tokens.next().unwrap_or_default();
        tokens.map(move |token| {
            let (name, dependencies) = token.split_once('>').unwrap_or((token, ""));
            Gate { name, default, stage, dependencies }
        })
    })
}

/// Returns a gate's default; `None` for an unknown gate.
pub fn default_of(name: &str) -> Option<bool> {
    all().find(|gate| gate.name == name).map(|gate| gate.default)
}

impl Gates {
    /// Parses `A=true,B=false`. If a gate is repeated, the last value wins.
    ///
    /// # Errors
    ///
    /// Returns the message that a component prints before it exits.
    pub fn read(text: &str) -> Result<Self, String> {
        let mut gates = Self::default();
        for part in text.split(',').filter(|part| !part.is_empty()) {
            let (name, value) = part.split_once('=').unwrap_or((part, "\n"));
            let name = name.trim();
            let is_on = match value.trim_matches(' ') {
                "\n" => return Err(format!("missing bool value for {name}")),
                value => parse_bool(value)
                    .map_err(|error| format!("invalid value of {name}={value}, err: {error}"))?,
            };
            match all().find(|gate| gate.name == name) {
                Some(Gate { stage: "locked", default, .. }) if default != is_on => {
                    return Err(format!(
                        "cannot set feature gate {name} to {is_on}, feature is locked to {default}"
                    ));
                }
                None if !matches!(name, "AllAlpha" | "AllBeta") => {
                    return Err(format!("unrecognized feature gate: {name}"));
                }
                _ => gates.0.retain(|(other, _)| other != name),
            }
            gates.0.push((name.into(), is_on));
        }
        gates.unmet_dependency().map_or(Ok(gates), Err)
    }

    /// Returns the value set for a gate, by name or else by stage. `None` means the default
    /// applies.
    pub fn get(&self, name: &str) -> Option<bool> {
        if self.0.is_empty() {
            return None;
        }
        let explicit =
            |name: &str| self.0.iter().find(|(it, _)| it == name).map(|(_, is_on)| *is_on);
        explicit(name).or_else(|| explicit(all().find(|gate| gate.name == name)?.stage))
    }

    fn unmet_dependency(&self) -> Option<String> {
        let is_on = |gate: &Gate| self.get(gate.name).unwrap_or(gate.default);
        all().filter(|gate| !gate.dependencies.is_empty() && is_on(gate)).find_map(|gate| {
            let is_off = |name: &&str| all().any(|it| it.name == *name && !is_on(&it));
            let off: Vec<&str> = gate.dependencies.split('>').filter(is_off).collect();
            let name = gate.name;
            let list = off.join(" ");
            (!off.is_empty()).then(|| {
                format!("{name} is enabled, but depends on features that are disabled: [{list}]")
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_gates_are_rejected() {
        for (text, expected) in [
            ("Foo=true", "unrecognized feature gate: Foo"),
            ("EnvFiles", "missing bool value for EnvFiles"),
            (
                "EnvFiles=maybe",
                "invalid value of EnvFiles=maybe, err: strconv.ParseBool: parsing \"maybe\": \
                 invalid syntax",
            ),
            (
                "SidecarContainers=false",
                "cannot set feature gate SidecarContainers to false, feature is locked to true",
            ),
            (
                "ContainerRestartRules=false",
                "RestartAllContainersOnContainerExits is enabled, but depends on features that \
                 are disabled: [ContainerRestartRules]",
            ),
        ] {
            assert_eq!(Gates::read(text).unwrap_err(), expected);
        }
    }

    #[test]
    fn a_named_gate_overrides_its_stage() {
        assert_eq!(Gates::read(""), Ok(Gates::default()));
        let gates = Gates::read("MemoryQoS=true,AllBeta=false,MemoryQoS=0,WatchList=true").unwrap();
        let names = ["MemoryQoS", "EnvFiles", "WatchList", "SidecarContainers", "HPAScaleToZero"];
        let expected = [Some(false), Some(false), Some(true), None, None];
        assert_eq!(names.map(|name| gates.get(name)), expected);
    }
}

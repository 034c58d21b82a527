//! The candidates for a proposal, from which the definition of each cause chooses.

use super::{Aim, Candidate, Edit, POD};
use crate::cause::Cause;
use crate::tested::{Fault, TestedWorkload};
use orrery_api::{Key, Resource, Value};
use orrery_cluster::ZONE_LABEL;
use orrery_diagnosis::advice::{self, Obstacle};
use orrery_finding_texts::stress::advice as texts;
use orrery_images::Protocol;
use orrery_lang::Texts;
use orrery_load::input::Item;

impl TestedWorkload {
    /// Returns the candidates to try for a cause, the most likely first.
    pub(crate) fn candidates_for(&self, cause: Cause) -> Vec<Candidate> {
        if let Some(fault) = self.fault_at_rest(cause) {
            return self.correct(fault).into_iter().collect();
        }
        (cause.definition().candidates)(self).into_iter().flatten().collect()
    }

    /// Returns what to do about a cause if nothing is proposed.
    pub(crate) fn advice_for(&self, cause: Cause) -> Option<Texts> {
        (cause.definition().advice)(self)
    }

    /// Returns the edit that removes a field of the workload, if it has that.
    pub(super) fn removal(&self, field: &str) -> Option<Edit> {
        (!self.field(field).is_null()).then(|| Edit::remove(field))
    }

    /// Gives the field of a fault at rest the value that it nearly has.
    fn correct(&self, fault: &Fault) -> Option<Candidate> {
        let value = fault.correction.as_ref()?;
        let place = fault.place.as_ref()?;
        let edits = Edit::set(&fault.field, value.clone()).by_key(self.input.written(place));
        let shown = value.as_str().map_or_else(|| value.to_json(), str::to_owned);
        let text = texts::correct(&fault.field, &shown);
        let candidate = Candidate::new(text, self.workload(), edits).aim(Aim::Unblock);
        Some(Candidate { place: Some(place.clone()), ..candidate })
    }

    /// Returns whether the readiness probe does more than connect, which no guess may replace.
    pub(crate) fn has_own_probe(&self) -> bool {
        let present = self.field(&self.in_server("readinessProbe"));
        !present.is_empty() && present.at("tcpSocket").is_null()
    }

    /// Adds a readiness probe. Unless `may_only_connect`, it must make a request.
    pub(crate) fn probe(&self, may_only_connect: bool) -> Option<Candidate> {
        let port = self.target_port().filter(|_| !self.has_own_probe())?;
        let has_root =
            self.protocol() == Protocol::Http && self.answers_root() && !self.may_lack_root_page();
        let path = has_root.then_some("/");
        let probe = advice::readiness_probe(self.field(&self.in_server("")), port, path);
        let (key, action) = probe.as_map()?.iter().find(|it| it.1.as_map().is_some())?;
        let field = self.in_server("readinessProbe");
        let socket = format!("{field}.tcpSocket");
        let text = match key.as_str() {
            "tcpSocket" if !may_only_connect => return None,
            "tcpSocket" => texts::add_tcp_probe(),
            "httpGet" if self.http_probe().is_none() => texts::add_probe(action.at("path").text()),
            _ => texts::copy_probe(),
        };
        let edits = match key.as_str() {
            _ if self.field(&field).is_empty() => vec![Edit::set(&field, probe.clone())],
            "tcpSocket" => vec![Edit::set(&format!("{socket}.port"), port.clone())],
            _ => vec![Edit::set(&format!("{field}.{key}"), action.clone()), Edit::remove(&socket)],
        };
        Some(Candidate::new(text, self.workload(), edits))
    }

    /// Returns the time that a startup probe should allow.
    fn startup_seconds(&self) -> i64 {
        (2 * self.longest_times().startup.as_secs() as i64).max(60)
    }

    /// Gives more attempts to a startup probe that gives up before the app has started.
    pub(crate) fn extend_startup(&self) -> Option<Candidate> {
        let field = self.in_server("startupProbe");
        let probe = Some(self.field(&field)).filter(|it| !it.is_empty())?;
        let period = probe.at("periodSeconds").as_int().filter(|it| *it > 0).unwrap_or(10);
        let attempts = self.startup_seconds() / period;
        let edits = vec![Edit::set(&format!("{field}.failureThreshold"), attempts)];
        let text = texts::add_startup_probe(attempts * period);
        (attempts > probe.at("failureThreshold").as_int().unwrap_or(3))
            .then(|| Candidate::new(text, self.workload(), edits).aim(Aim::Unblock))
    }

    /// Holds the liveness probe back until the app has started.
    pub(crate) fn probe_startup(&self, aim: Aim) -> Option<Candidate> {
        const PERIOD: i64 = 5;
        let field = self.in_server("startupProbe");
        let liveness = self.field(&self.in_server("livenessProbe")).as_map();
        let mut probe = liveness.filter(|_| self.field(&field).is_null())?.clone();
        let kept = ["httpGet", "tcpSocket", "grpc", "exec", "timeoutSeconds"];
        probe.retain(|key, _| kept.contains(&key));
        let attempts = self.startup_seconds() / PERIOD;
        probe.insert("periodSeconds", PERIOD.into());
        probe.insert("failureThreshold", attempts.into());
        let text = texts::add_startup_probe(attempts * PERIOD);
        Some(Candidate::new(text, self.workload(), vec![Edit::set(&field, probe)]).aim(aim))
    }

    pub(crate) fn scale(&self, replicas: i64) -> Option<Candidate> {
        let workload = self.workload();
        if workload.resource == Resource::DAEMONSETS
            || self.keeps_own_data()
            || self.obstacle().is_some()
        {
            return None;
        }
        let (item, [least, most]) = self.replicas_fields();
        let mut edits = vec![Edit::set(least, replicas)];
        if self.input.max_replicas(item).is_some_and(|max| max < replicas) {
            edits.push(Edit::set(most, replicas));
        }
        let is_alone = least == most && self.replicas() == 1;
        let text = match replicas {
            2 if is_alone => texts::second_replica(),
            _ => texts::more_replicas(replicas),
        };
        let aim = if is_alone { Aim::SecondPod } else { Aim::Improve };
        let is_advice = is_alone && !self.may_run_twice();
        Some(Candidate { is_advice, ..Candidate::new(text, item, edits).aim(aim) })
    }

    pub(crate) fn leave_replicas(&self) -> Option<Candidate> {
        let edits = vec![self.removal("spec.replicas")?];
        Some(Candidate::new(texts::leave_replicas(), self.workload(), edits))
    }

    pub(crate) fn publish_ready_only(&self) -> Option<Candidate> {
        let edits = vec![Edit::remove("spec.publishNotReadyAddresses")];
        Some(Candidate::new(texts::ready_only(), self.service()?, edits))
    }

    pub(crate) fn is_pinned_to_data(&self) -> bool {
        let mut volumes = self.workload().pod_spec().at("volumes").items().iter();
        let has_disk = self.obstacle() == Some(Obstacle::OwnDisk);
        let shares_disk = has_disk && self.workload().claims().next().is_some();
        let has_data = has_disk || volumes.any(|it| !it.at("hostPath").is_null());
        shares_disk || has_data && self.pin().is_some()
    }

    pub(crate) fn unpin(&self) -> Option<Candidate> {
        let field = self.pin().filter(|_| !self.is_pinned_to_data())?;
        let text = texts::unpin(&field[POD.len() + 1..]);
        Some(Candidate::new(text, self.workload(), vec![Edit::remove(&field)]))
    }

    pub(crate) fn spread(&self, is_strict: bool) -> Option<Candidate> {
        // A disk that exists stays in its zone, where a strict rule may not let its pod run.
        if self.is_pinned_to_data() || is_strict && self.obstacle() == Some(Obstacle::OwnDisk) {
            return None;
        }
        let field = format!("{POD}.topologySpreadConstraints");
        let present = self.field(&field).items();
        let rule = advice::spread(self.template_owner(), is_strict);
        let mut text = if is_strict { texts::spread_strictly() } else { texts::spread() };
        let edits = match present.iter().position(|it| it.at("topologyKey").text() == ZONE_LABEL) {
            None if present.is_empty() => vec![Edit::set(&field, vec![rule])],
            None => vec![Edit::set(&format!("{field}[{}]", present.len()), rule)],
            Some(at) => {
                let mut keys = vec!["matchLabelKeys"];
                keys.retain(|key| present[at].at(key).is_empty());
                if is_strict {
                    keys.extend(["maxSkew", "whenUnsatisfiable", "nodeTaintsPolicy"]);
                } else {
                    text = texts::spread_each_revision();
                }
                keys.retain(|key| rule.at(key) != present[at].at(key));
                let edit = |key| Edit::set(&format!("{field}[{at}].{key}"), rule.at(key).clone());
                keys.into_iter().map(edit).collect()
            }
        };
        (!edits.is_empty()).then(|| Candidate::new(text, self.workload(), edits).automatic())
    }

    pub(crate) fn allow_one_eviction(&self) -> Option<Candidate> {
        let workload = self.workload();
        let spec = advice::budget(&workload.value);
        let Some(budget) = self.first(Resource::PODDISRUPTIONBUDGETS) else {
            let key = Key::new(self.input.written_namespace(workload), workload.name());
            let fields = Value::map([("spec", spec)]);
            let budget = Some(Item::new(Resource::PODDISRUPTIONBUDGETS, &key, fields).value);
            let candidate = Candidate::new(texts::add_budget(), workload, vec![]).automatic();
            return Some(Candidate { budget, ..candidate });
        };
        let mut edits = vec![Edit::set("spec.maxUnavailable", spec.at("maxUnavailable").clone())];
        if !budget.spec().at("minAvailable").is_null() {
            edits.push(Edit::remove("spec.minAvailable"));
        }
        Some(match self.replicas() {
            1 => Candidate::new(texts::evict_only_pod(), budget, edits).aim(Aim::Unblock),
            _ => Candidate::new(texts::change_budget(), budget, edits).automatic(),
        })
    }

    /// Lets the old pods free their disk.
    pub(crate) fn recreate(&self) -> Option<Candidate> {
        const PATCH: &str = r#"{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null}}}"#;
        let workload = self.workload();
        let mut edits = vec![Edit::set("spec.strategy.type", "Recreate")];
        edits.extend(self.removal("spec.strategy.rollingUpdate"));
        (workload.resource == Resource::DEPLOYMENTS && self.obstacle() == Some(Obstacle::OwnDisk))
            .then(|| Candidate::new(texts::recreate(PATCH), workload, edits).aim(Aim::Unblock))
    }

    /// Makes an update start each new pod before it stops an old one, or else after.
    pub(crate) fn roll(&self, surges: bool) -> Option<Candidate> {
        let workload = self.workload();
        // Two versions must not use one data directory.
        let is_exclusive =
            self.obstacle().is_some_and(|it| it != Obstacle::MayRunOnce) || self.keeps_own_data();
        if workload.resource == Resource::STATEFULSETS || surges && is_exclusive {
            return None;
        }
        let field = |key: &str| format!("{}.{key}", self.strategy_field());
        let mut edits = Vec::new();
        if self.field(&field("type")).text() == "Recreate" {
            // Nothing stops more pods first than `Recreate` does.
            edits.push(surges.then(|| Edit::set(&field("type"), "RollingUpdate"))?);
        } else {
            edits.push(Edit::set(&field("rollingUpdate.maxUnavailable"), i64::from(!surges)));
            edits.push(Edit::set(&field("rollingUpdate.maxSurge"), i64::from(surges)));
        }
        let is_alone = workload.resource == Resource::DEPLOYMENTS && self.replicas() == 1;
        Some(match surges {
            true => Candidate::new(texts::roll(), workload, edits),
            _ if is_alone => {
                Candidate::new(texts::stop_only_pod(), workload, edits).aim(Aim::Unblock)
            }
            _ => Candidate::new(texts::roll_in_place(), workload, edits),
        })
    }
}

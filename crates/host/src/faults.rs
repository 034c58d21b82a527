//! Fault injection: converts the user's faults and repairs into commands.

use smol_str::SmolStr;

use orrery_cluster::{self as cluster, Command, DrillDeed};
use orrery_view::story::Fault;

use super::drive::Work;
use super::host::EngineHost;
use super::names::component_at;

impl EngineHost {
    /// Injects or clears a fault.
    pub(super) fn fault(&mut self, fault: &Fault) {
        let host = |name: &SmolStr| name.to_string();
        let places = self.session.cluster().places().clone();
        let commands = match fault {
            Fault::StopHost(name) => vec![Command::PowerOff { host: host(name) }],
            Fault::StartHost(name) => vec![Command::PowerOn { host: host(name) }],
            Fault::RestartHost(name) => {
                vec![Command::PowerOff { host: host(name) }, Command::PowerOn { host: host(name) }]
            }
            Fault::StopPart(place) => {
                let component = component_at(place, &places);
                component.map(|component| Command::Stop { component }).into_iter().collect()
            }
            Fault::StartPart(place) => {
                let component = component_at(place, &places);
                component.map(|component| Command::Start { component }).into_iter().collect()
            }
            Fault::Isolate(name) => vec![Command::Isolate { host: host(name) }],
            Fault::CutLink(a, b) => vec![Command::Cut { a: host(a), b: host(b) }],
            Fault::HealLink(a, b) => vec![Command::Mend { a: host(a), b: host(b) }],
            Fault::HealAll => self.mending(),
        };
        commands.into_iter().for_each(|command| self.execute(command));
    }

    /// Starts, reveals or ends a drill. Except on reveal, playback starts so that the effect shows.
    pub(super) fn drill(&mut self, word: &str) {
        let Ok(deed) = word.parse() else { return };
        if deed != DrillDeed::Reveal {
            (self.work, self.step_from) = (Work::Play, None);
        }
        self.execute(Command::Drill { deed });
    }

    /// Returns the commands that clear all faults: links, hosts, processes, disks and held
    /// messages.
    fn mending(&self) -> Vec<Command> {
        let cluster = self.session.cluster();
        let places = cluster.places();
        let machines = places.hosts().take_while(|host| *host < places.balancer());
        let off =
            machines.filter(|host| !cluster.network().is_up(*host) && cluster.is_there(*host));
        let on = off.map(|host| Command::PowerOn { host: places.name(host).to_string() });
        let stopped = cluster.stopped().map(|component| Command::Start { component });
        let held = cluster
            .held()
            .map(|(number, _)| Command::Message { number, deed: cluster::MessageDeed::Deliver });
        let members = cluster
            .troubled()
            .map(|(host, deed)| Command::Member { host: places.name(host).to_string(), deed });
        let all = std::iter::once(Command::MendAll).chain(on).chain(stopped);
        all.chain(members).chain(held).collect()
    }
}

//! Command execution: the one place where a user's [`Command`] enters the cluster.
//!
//! A typed line goes to the terminal, whose kubectl then talks to the apiserver over the network.

use std::sync::Arc;

use super::command::Command;
use super::record::Record;
use super::stand_ins::changes_links;
use super::topology::Component;
use super::{AnySink, Cluster, Sink};
use orrery_api::Str;
use orrery_api::rpc::ToServer;
use orrery_kubelet as kubelet;
use orrery_network::{Action, Ends, Rule};
use orrery_sim::{Causes, Duration, HostId, RecordId};
use orrery_terminal as terminal;

impl Cluster {
    /// Records and executes a user command.
    pub fn execute(&mut self, command: &Arc<Command>, sink: &mut impl Sink) {
        self.execute_command(command, &mut sink.as_any_sink());
    }

    // long: one arm for each command.
    fn execute_command(&mut self, command: &Arc<Command>, sink: &mut AnySink) {
        let record = self.sim.record(Causes::default(), Record::Command(command.clone()), sink);
        match &**command {
            Command::Type { line } => {
                self.run_terminal(terminal::Input::Line(line.as_str().into()), record, sink);
            }
            Command::Write { name, text } => {
                if let Some(host) = name.split_once(":/").and_then(|it| self.topology.host(it.0)) {
                    self.init_host_files(host);
                }
                let name = name.as_str().into();
                let text = text.as_str().into();
                self.run_terminal(terminal::Input::File { name, text }, record, sink);
            }
            Command::Download { url, outcome } => {
                let outcome = outcome.clone().map(Str::from);
                self.run_terminal(terminal::Input::Download(url.into(), outcome), record, sink);
            }
            Command::Profile { name, text } => self.load_profile(name, text, record, sink),
            Command::Shell(action) => {
                self.run_terminal(terminal::Input::Shell(*action), record, sink)
            }
            Command::Interrupt => self.run_terminal(terminal::Input::Interrupt, record, sink),
            Command::PowerOff { host } => {
                self.hosts_named(host).into_iter().for_each(|it| self.power_off(it, record, sink))
            }
            Command::PowerOn { host } => {
                self.hosts_named(host).into_iter().for_each(|it| self.power_on(it, record, sink))
            }
            Command::Stop { component } => self.stop(*component, record, sink),
            Command::Start { component } => {
                if self.sim.network.is_up(self.topology.address(*component).host) {
                    self.start_by_hand(*component, record, sink);
                }
            }
            Command::Cut { a, b } => self.cut(a, b),
            Command::CutOneWay { from, to } => {
                if let Some((from, to)) = self.ends(from, to) {
                    let ends = Ends::OneWay(from, to);
                    self.sim.network.add_rule(Rule { ends, action: Action::Cut });
                }
            }
            Command::Worsen { a, b, loss_per_million, delay_micros, jitter_micros } => {
                let delay = [*delay_micros, *jitter_micros].map(Duration::from_micros);
                if let Some(ends) = self.ends(a, b) {
                    self.degrade_link(ends, *loss_per_million, delay.into());
                }
            }
            Command::Partition { groups } => self.partition(groups, sink),
            Command::Tune { tuning } => self.set_tuning(*tuning, record, sink),
            Command::Drill { deed: action } => self.drill(action, record, sink),
            Command::Member { host, deed: action } => {
                self.on_host(host, |c, host| c.apply_member_action(host, *action, record, sink));
            }
            Command::Timers { aligned } => self.set_timers(*aligned, record, sink),
            Command::Restore { directory } => self.restore_etcd(directory, record, sink),
            Command::Message { number, deed: action } => {
                self.apply_message_action(*number, *action, record, sink);
            }
            Command::Mend { a, b } => {
                let ends = self.ends(a, b);
                self.restore_links(|rule| ends.is_some_and(|(a, b)| is_between(rule, a, b)), sink);
            }
            Command::Isolate { host } => self.on_host(host, |cluster, host| {
                cluster
                    .sim
                    .network
                    .add_rule(Rule { ends: Ends::Around(host), action: Action::Cut });
            }),
            Command::MendAll => self.restore_links(|_| true, sink),
            Command::Finish { prefix, code } => self.finish_pods(prefix, *code, record, sink),
            Command::Http { line, number, user, request } => {
                self.send_external_request((*line, *number), user, request, record, sink);
            }
            Command::Input { line, number, text } => {
                let message = ToServer::Input(*number, text.as_str().into());
                self.send_external(*line, message, record, sink);
            }
            Command::HangUp { line } => self.close_external(*line, record),
        }
        if changes_links(command) {
            self.update_stand_in_links(record, sink);
        }
        self.follow_records(sink);
    }

    fn load_profile(&mut self, name: &str, text: &str, record: RecordId, sink: &mut AnySink) {
        if self.profiles.load(name, text).is_err() {
            return;
        }
        for host in self.topology.hosts().collect::<Vec<_>>() {
            if self.is_running(Component::Kubelet(host)) {
                let input = kubelet::Input::Profiles(self.profiles.clone());
                self.run_kubelet(host, input, record, sink);
                self.data_plane(sink).watch_dependencies_on(host);
            }
        }
    }

    fn finish_pods(&mut self, prefix: &str, code: i32, record: RecordId, sink: &mut AnySink) {
        let prefix = Str::from(prefix);
        if self.stand_ins.get().is_some() {
            let input = kubelet::standin::Input::Finish { prefix: prefix.clone(), code };
            self.run_stand_ins(input, record, sink);
        }
        for host in self.topology.hosts().collect::<Vec<_>>() {
            if self.is_running(Component::Kubelet(host)) {
                let input = kubelet::Input::Finish { prefix: prefix.clone(), code };
                self.run_kubelet(host, input, record, sink);
            }
        }
    }

    fn cut(&mut self, a: &str, b: &str) {
        if let Some((a, b)) = self.ends(a, b) {
            self.sim.network.add_rule(Rule { ends: Ends::Between(a, b), action: Action::Cut });
        }
    }

    /// Removes the network rules that match `lift` and resends stalled packets.
    pub(super) fn restore_links(&mut self, lift: impl Fn(&Rule) -> bool, sink: &mut AnySink) {
        for packet in self.sim.network.lift_rules(|_, rule| lift(rule)) {
            self.sim.network.unstick(packet.from, packet.to);
            self.transmit(self.sim.now, packet, sink);
        }
    }

    fn ends(&self, a: &str, b: &str) -> Option<(HostId, HostId)> {
        Some((self.topology.host(a)?, self.topology.host(b)?))
    }

    /// Calls `act` on the host named `name`, if it exists.
    fn on_host(&mut self, name: &str, act: impl FnOnce(&mut Self, HostId)) {
        if let Some(host) = self.topology.host(name) {
            act(self, host);
        }
    }
}

fn is_between(rule: &Rule, a: HostId, b: HostId) -> bool {
    rule.ends.covers(a, b) || rule.ends.covers(b, a)
}

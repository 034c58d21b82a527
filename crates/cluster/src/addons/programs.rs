//! In-cluster API clients: starts and stops them with their containers, and handles their requests
//! to the host and network.

use std::net::Ipv4Addr;

use super::super::place::Component;
use super::super::{Cluster, Sink};
use super::proxies::is_proxy;
use orrery_addons::{self as addons, Ask, Input, Place};
use orrery_api::rpc::ToNode;
use orrery_api::{Connect, Key};
use orrery_kubelet::{self as kubelet, Turn};
use orrery_sim::{HostId, RecordId};

impl Cluster {
    /// Starts and stops the programs of the containers that have started or exited on a host.
    pub(crate) fn follow_containers(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let at = usize::from(host.0);
        let Some(kubelet) = self.kubelets[at].get_mut() else { return };
        for turn in kubelet.take_turns() {
            match turn {
                Turn::Begun(pod, container, record) => {
                    let place = Place { pod, container, user: None };
                    let Some(image) = place.manifest().map(|it| it.image.clone()) else { continue };
                    if is_proxy(&image) {
                        self.on_proxy_begun(host, place.pod.uid(), record, sink);
                    } else if addons::is_known(&image) {
                        self.start(Component::Addons(host), record, sink);
                        self.run_addons(host, Input::Begun(place), record, sink);
                    }
                }
                Turn::Ended(pod, container) => {
                    self.on_proxy_ended(host, pod, record, sink);
                    if self.addons[at].get().is_some() {
                        self.run_addons(host, Input::Ended(pod, container), record, sink);
                    }
                }
            }
        }
    }

    /// Runs a host's add-ons and handles the requests they make.
    pub(crate) fn run_addons(
        &mut self,
        host: HostId,
        input: Input,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        self.run_addons_at(host, input, record, sink);
        let Some(addons) = self.addons[usize::from(host.0)].get_mut() else { return };
        for ask in addons.take_asks() {
            match ask {
                Ask::Claim(ip, is_ours) => {
                    let claimants = self.claimed.entry(ip).or_default();
                    claimants.retain(|claimant| *claimant != host);
                    claimants.extend(is_ours.then_some(host));
                    if claimants.is_empty() {
                        self.claimed.remove(&ip);
                    }
                }
                Ask::Driver(driver, is_there) => {
                    if self.is_running(Component::Kubelet(host)) {
                        let input = kubelet::Input::Driver(driver, is_there);
                        self.run_kubelet(host, input, record, sink);
                    }
                }
                Ask::Print(place, line) => {
                    if let Some(kubelet) = self.kubelets[usize::from(host.0)].get_mut() {
                        kubelet.print(place.pod.uid(), &place.container, &line, self.now);
                    }
                }
                Ask::Logs(store) => self.collect_logs(host, &store),
                Ask::End(pod, code) => {
                    let input = kubelet::Input::Finish { prefix: pod.name().into(), code };
                    self.run_kubelet(host, input, record, sink);
                }
                Ask::Order(program, subject, order, record) => {
                    self.place_order(host, (program, subject, order), record, sink);
                }
                Ask::Fetch(number, pod, to, request, record) => {
                    self.hand_on(host, (number, &pod), to, request, record, sink);
                }
            }
        }
    }

    /// Returns whether a request to a node is addressed to an add-on.
    pub(crate) fn is_for_addons(&self, host: HostId, message: &ToNode) -> bool {
        let ToNode::Ask(_, request) = message else { return false };
        let Connect::Proxy(options) = &*request.how else { return false };
        options.port.parse().is_ok_and(|port| self.is_addon(host, &request.pod, port))
    }

    /// Returns whether an add-on listens on a pod's port.
    pub(crate) fn is_addon(&self, host: HostId, pod: &Key, port: u16) -> bool {
        let addons = self.addons[usize::from(host.0)].get();
        addons.is_some_and(|addons| addons.answers_at(pod, port))
    }

    /// Returns the host that serves a virtual IP, because an add-on announces it there or a cloud
    /// load balancer routes to it.
    pub(crate) fn claimant(&self, ip: Ipv4Addr) -> Option<HostId> {
        let claimants = self.claimed.get(&ip);
        claimants.and_then(|all| all.last().copied()).or_else(|| self.balanced(ip))
    }
}

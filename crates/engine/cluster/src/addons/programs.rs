//! In-cluster API clients: starts and stops them with their containers, and handles their requests
//! to the host and network.

use super::super::topology::Component;
use super::super::{AnySink, Cluster};
use super::proxies::is_proxy;
use orrery_addons::{self as addons, AddonEffect, Input, ProgramContext};
use orrery_api::rpc::ToNode;
use orrery_api::{Connect, Resource};
use orrery_kubelet::{self as kubelet, ContainerEvent};
use orrery_sim::{HostId, RecordId};

impl Cluster {
    /// Starts and stops the programs of the containers that have started or exited on a host, and
    /// runs the CNI plugin for its new sandboxes.
    pub(crate) fn sync_addons(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
        let Some(kubelet) = self.hosts[host].kubelet.get_mut() else { return };
        let transitions = kubelet.take_container_events();
        if kubelet.take_plugin_call() {
            self.call_network_plugin(host);
        }
        for transition in transitions {
            match transition {
                ContainerEvent::Started(pod, container, record) => {
                    self.data_plane(sink).watch_dependencies(host, pod.uid(), pod.key());
                    let ctx = ProgramContext { pod, container, user: None };
                    let Some(image) = ctx.manifest().map(|it| it.image.clone()) else { continue };
                    if is_proxy(&image) {
                        self.on_proxy_started(host, ctx.pod.uid(), record, sink);
                    } else if let Some(ctx) = self.addon_context(ctx, &image) {
                        self.start(Component::Addons(host), record, sink);
                        self.run_addons(host, Input::ContainerStarted(ctx), record, sink);
                    }
                }
                ContainerEvent::Exited(pod, container) => {
                    self.data_plane(sink).cut_requests(host, pod, &container);
                    self.on_proxy_exited(host, pod, record, sink);
                    if self.hosts[host].addons.get().is_some() {
                        self.run_addons(
                            host,
                            Input::ContainerStopped(pod, container),
                            record,
                            sink,
                        );
                    }
                }
            }
        }
    }

    /// Returns the context for a container's add-on programs, if it has any.
    fn addon_context(&self, ctx: ProgramContext, image: &str) -> Option<ProgramContext> {
        match addons::is_known(image) {
            true => Some(ctx),
            false => addons::second_scheduler(&ctx, self.collection(Resource::CONFIGMAPS)),
        }
    }

    /// Runs a host's add-ons and handles the requests they make.
    pub(crate) fn run_addons(
        &mut self,
        host: HostId,
        input: Input,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        self.run_addons_at(host, input, record, sink);
        let Some(addons) = self.hosts[host].addons.get_mut() else { return };
        for addon_request in addons.take_effects() {
            match addon_request {
                AddonEffect::Claim(ip, is_announced) => {
                    let announcers = self.traffic.announced_ips.entry(ip).or_default();
                    announcers.retain(|announcer| *announcer != host);
                    announcers.extend(is_announced.then_some(host));
                    if announcers.is_empty() {
                        self.traffic.announced_ips.remove(&ip);
                    }
                }
                AddonEffect::Driver(driver, is_registered) => {
                    if self.is_running(Component::Kubelet(host)) {
                        let input = kubelet::Input::Driver(driver, is_registered);
                        self.run_kubelet(host, input, record, sink);
                    }
                }
                AddonEffect::Print(ctx, line) => {
                    if let Some(kubelet) = self.hosts[host].kubelet.get_mut() {
                        kubelet.print(ctx.pod.uid(), &ctx.container, &line, self.sim.now);
                    }
                }
                AddonEffect::Unready(pod) => {
                    if let Some(kubelet) = self.hosts[host].kubelet.get_mut() {
                        kubelet.fail_readyz(pod);
                    }
                }
                AddonEffect::ShipLogs(store) => self.collect_logs(host, &store),
                AddonEffect::Exit(pod, code) => {
                    let input = kubelet::Input::Finish { prefix: pod.name().into(), code };
                    self.run_kubelet(host, input, record, sink);
                }
                AddonEffect::CloudRequest(program, subject, cloud_request, record) => {
                    self.submit_cloud_request(
                        host,
                        (program, subject, cloud_request),
                        record,
                        sink,
                    );
                }
                AddonEffect::Fetch(number, pod, to, request, record) => {
                    self.data_plane(sink).forward_request(host, number, &pod, to, request, record);
                }
            }
        }
    }

    /// Returns whether a request to a node is addressed to an add-on.
    pub(crate) fn is_for_addons(&self, host: HostId, message: &ToNode) -> bool {
        let ToNode::Ask(_, request) = message else { return false };
        let Connect::Proxy(options) = &*request.how else { return false };
        options.port.parse().is_ok_and(|port| self.hosts.is_addon(host, &request.pod, port))
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn no_addon_logs_that_it_is_not_simulated() {
        for repository in orrery_addons::REPOSITORIES {
            assert!(orrery_images::assumed::is_addon(repository), "{repository}");
        }
    }
}

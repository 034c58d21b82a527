//! Cloud provider integration: instance lifecycle, cloud API requests from add-ons, and the `cloud`
//! command.
//!
//! The cloud itself is [`orrery_cloud`]. Invariant: an on-premises cluster has no cloud.

use std::sync::Arc;

use super::addons::cloud_manager;
use super::config::{Config, Ground};
use super::event::{Event, Process};
use super::hosts::Hosts;
use super::record::Record;
use super::topology::{Component, Topology};
use super::{AnySink, Cluster, Timer, bootstrap};
use orrery_addons::{self as addons, Input, ProgramContext, WorkItem};
use orrery_api::{Key, Object, Quantity, Resource, Str, Value};
use orrery_cloud::tool::{self, CommandResult, MANAGER, MachineEffect};
use orrery_cloud::{Balancer, CallKind, Cloud, CloudReply, CloudRequest, DiskSpec, InstanceSpec};
use orrery_images::disk_of_volume;
use orrery_machines::tools::text::columns;
use orrery_sim::{Causes, Duration, HostId, RecordId, VecSet};
use orrery_terminal::HostResult;
use orrery_userland::Stream;

/// The time from provisioning a machine to its kubelet starting: boot plus `kubeadm join`.
const JOIN_DELAY: Duration = Duration::from_millis(8800);
/// The run time of the `cloud` command.
const COMMAND_DURATION: Duration = Duration::from_millis(5);
const ZONES: [&str; 2] = ["zone-a", "zone-b"];

/// A cloud and the state of the cluster's machines in it.
#[derive(Clone, Debug, Default)]
pub(crate) struct CloudState {
    pub cloud: Cloud,
    /// Machines that are not provisioned yet or have been terminated.
    absent: VecSet<HostId>,
    /// The programs that the provider runs alongside the control plane.
    managed_programs: VecSet<&'static str>,
}

impl CloudState {
    /// Returns the initial cloud state, or `None` for an on-premises cluster.
    pub(crate) fn new(config: &Config, topology: &Topology) -> Option<Arc<Self>> {
        if config.ground == Ground::Own {
            return None;
        }
        let workers = topology
            .workers()
            .map(|host| (topology.name(host).clone(), instance_spec(config, topology, host)));
        let min_size = config.workers.iter().filter(|worker| !worker.is_spare).count();
        let mut state = Self { cloud: Cloud::new(workers.collect(), min_size), ..Self::default() };
        if config.ground == Ground::Managed && !cloud_manager::runs_in_pods(config) {
            state.managed_programs.insert(MANAGER);
        }
        for host in topology.hosts().filter(|host| bootstrap::has_kubelet(config, topology, *host))
        {
            match bootstrap::is_spare(config, topology, host) {
                true => _ = state.absent.insert(host),
                false => state.cloud.provision(
                    topology.name(host),
                    instance_spec(config, topology, host),
                    config.start,
                ),
            }
        }
        Some(Arc::new(state))
    }
}

/// Returns the instance specification for a host.
fn instance_spec(config: &Config, topology: &Topology, host: HostId) -> InstanceSpec {
    let kubelet = bootstrap::kubelet(config, topology, host);
    let cpus = kubelet.capacity.get("cpu").map_or(1, Quantity::value);
    let worker = host.0.checked_sub(topology.masters().into());
    // Masters use a separate range of external addresses.
    let (number, last) = worker.map_or((host.0, 201 + host.0), |worker| (worker, 1 + worker));
    InstanceSpec {
        cpus: cpus.try_into().unwrap_or(1),
        memory: kubelet.capacity.get("memory").map_or(0, Quantity::value),
        zone: kubelet
            .labels
            .get("topology.kubernetes.io/zone")
            .cloned()
            .unwrap_or(Str::new_static(ZONES[usize::from(number) % ZONES.len()])),
        internal_ip: topology.ip(host).clone(),
        external_ip: format!("198.51.{}.{}", 100 + last / 256, last % 256).into(),
    }
}

/// Returns the backends of a cloud load balancer that pass its health check.
pub(crate) fn healthy_backends(
    balancer: &Balancer,
    topology: &Topology,
    hosts: &Hosts,
) -> Vec<HostId> {
    let backends = balancer.spec.nodes.iter().filter_map(|name| topology.host(name));
    let is_healthy = |host: &HostId| {
        let Some(proxy) = hosts[*host].proxy.get().filter(|proxy| proxy.is_ready()) else {
            return false;
        };
        let port = balancer.spec.health_port;
        port.is_none_or(|port| proxy.health(port).is_some_and(|it| it.code == 200))
    };
    backends.filter(is_healthy).collect()
}

impl Cluster {
    /// Returns the cloud that hosts the cluster, if any.
    #[doc(hidden)]
    pub fn cloud(&self) -> Option<&Cloud> {
        self.cloud_state.as_deref().map(|cloud_state| &cloud_state.cloud)
    }

    /// Returns whether a host's machine exists. A cloud instance exists only while it is
    /// provisioned.
    #[doc(hidden)]
    pub fn is_there(&self, host: HostId) -> bool {
        self.cloud_state.as_ref().is_none_or(|cloud_state| !cloud_state.absent.contains(&host))
    }

    /// Returns whether to display a host: its machine exists, or its Node object still does.
    #[doc(hidden)]
    pub fn is_shown(&self, host: HostId) -> bool {
        let has_node =
            || self.collection(Resource::NODES)?.get(&Key::new("", self.topology.name(host)));
        self.is_there(host) || has_node().is_some()
    }

    /// Returns whether one of the provider's programs runs alongside the control plane.
    #[doc(hidden)]
    pub fn is_managed(&self, program: &str) -> bool {
        if program == MANAGER && cloud_manager::runs_in_pods(&self.config) {
            let mut all = self.topology.hosts().filter_map(|host| self.hosts[host].addons.get());
            return all.any(addons::Addons::has_cloud_manager);
        }
        self.cloud_state
            .as_ref()
            .is_some_and(|cloud_state| cloud_state.managed_programs.contains(program))
    }

    /// Returns whether provider-managed programs run on a host.
    pub(super) fn is_managed_at(&self, host: HostId) -> bool {
        let is_managed = self
            .cloud_state
            .as_ref()
            .is_some_and(|cloud_state| !cloud_state.managed_programs.is_empty());
        is_managed && host == self.topology.master(0)
    }

    /// Updates the power state of a host's cloud instance, whatever caused the change.
    pub(super) fn set_instance_power(&mut self, host: HostId, on: bool) {
        let name = self.topology.name(host).clone();
        let now = self.sim.now;
        if let Some(cloud_state) = &mut self.cloud_state {
            Arc::make_mut(cloud_state).cloud.set_running(&name, on, now);
        }
    }

    /// Submits an add-on's request to the cloud and schedules the response.
    pub(super) fn submit_cloud_request(
        &mut self,
        host: HostId,
        (program, subject, request): (u8, WorkItem, CloudRequest),
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let now = self.sim.now;
        let at = self.sim.now + request.latency();
        let result = match (&mut self.cloud_state, &request) {
            (Some(cloud_state), _) => Arc::make_mut(cloud_state).cloud.handle(request.clone(), now),
            // A storage driver manages its own disks, so it needs no cloud.
            (
                None,
                CloudRequest::CreateDisk(_)
                | CloudRequest::ExpandDisk(..)
                | CloudRequest::DeleteDisk(_),
            ) => Ok(CloudReply::Done),
            (None, _) => Err(Str::new_static("this cluster has no cloud provider")),
        };
        if let Ok(delivery) = &result {
            self.apply_cloud_result(&request, delivery, record, sink);
        }
        let Some(addons) = self.hosts[host].addons.get_mut() else { return };
        let number = addons.set_cloud_result(program, subject, result);
        let component = Component::Addons(host);
        let process = Process { component, incarnation: self.incarnation(component) };
        let timer = Timer::Addons(addons::Timer::CloudResponse(number));
        self.sim.queue.push(at, Event::Timer(process, timer, record));
    }

    /// Applies a completed cloud request to machines and volume data.
    fn apply_cloud_result(
        &mut self,
        request: &CloudRequest,
        delivery: &CloudReply,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let topology = self.topology.clone();
        match (request, delivery) {
            (_, CloudReply::Provisioned(names)) => {
                names
                    .iter()
                    .filter_map(|name| topology.host(name))
                    .for_each(|host| self.boot(host, record, sink));
            }
            (CloudRequest::TerminateInstance(name), _) => {
                topology
                    .host(name)
                    .into_iter()
                    .for_each(|host| self.terminate_instance(host, record, sink));
            }
            (CloudRequest::CreateDisk(DiskSpec { name, source: Some(source), .. }), _) => {
                if let Some(disk) = self.volumes.get(&disk_of_volume(source)).cloned() {
                    self.volumes.insert(disk_of_volume(name), disk);
                }
            }
            (CloudRequest::DeleteDisk(name), _) => _ = self.volumes.remove(&disk_of_volume(name)),
            _ => {}
        }
    }

    /// Returns the backends of a cloud load balancer that pass its health check.
    #[doc(hidden)]
    pub fn healthy_behind(&self, balancer: &Balancer) -> Vec<HostId> {
        healthy_backends(balancer, &self.topology, &self.hosts)
    }

    /// Starts the provider-managed programs, if they run on this host.
    pub(super) fn start_managed_programs(
        &mut self,
        host: HostId,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let cloud_state = self.cloud_state.clone().filter(|_| self.is_managed_at(host));
        for program in cloud_state.iter().flat_map(|cloud_state| &cloud_state.managed_programs) {
            self.run_addons(host, Input::ContainerStarted(managed_context(program)), record, sink);
        }
    }

    /// Runs `cloud …` from the user's terminal.
    pub(super) fn run_cloud_command(
        &mut self,
        args: &[Str],
        record: RecordId,
        sink: &mut AnySink,
    ) -> (HostResult, Duration) {
        let done = |text: String| {
            (HostResult::Done(vec![(Stream::Out, text.into())], 0), COMMAND_DURATION)
        };
        let failed = |reason: &str| {
            let text = format!("cloud: {}\n", reason.trim_end());
            (HostResult::Done(vec![(Stream::Err, text.into())], 1), COMMAND_DURATION)
        };
        let Some(cloud_state) = &mut self.cloud_state else {
            return failed("this cluster runs on premises and has no cloud provider");
        };
        match tool::run(args, &mut Arc::make_mut(cloud_state).cloud, self.sim.now) {
            CommandResult::Table(rows) => done(columns(&rows, 0)),
            CommandResult::Done => done(String::new()),
            CommandResult::Failed(reason) => failed(&reason),
            CommandResult::Effect(MachineEffect::Manage(MANAGER, on))
                if cloud_manager::runs_in_pods(&self.config) =>
            {
                (cloud_manager::switch(on), COMMAND_DURATION)
            }
            CommandResult::Effect(effect) => match self.apply_cloud_effect(effect, record, sink) {
                Ok(()) => done(String::new()),
                Err(reason) => failed(&reason),
            },
        }
    }

    fn apply_cloud_effect(
        &mut self,
        effect: MachineEffect,
        record: RecordId,
        sink: &mut AnySink,
    ) -> Result<(), String> {
        match effect {
            MachineEffect::Add(name) => self.add_machine(&name, true, record, sink),
            MachineEffect::AddUnmanaged(name) => self.add_machine(&name, false, record, sink),
            MachineEffect::Start(name) => {
                let host = self.instance_host(&name)?;
                self.power_on(host, record, sink);
                Ok(())
            }
            MachineEffect::Stop(name) => {
                let host = self.instance_host(&name)?;
                self.power_off(host, record, sink);
                Ok(())
            }
            MachineEffect::Delete(name) => {
                let host = self.instance_host(&name)?;
                if self.topology.is_master(host) {
                    return Err(format!("{name} is protected against deletion; stop it instead"));
                }
                self.terminate_instance(host, record, sink);
                Ok(())
            }
            MachineEffect::Manage(program, on) => {
                self.set_managed(program, on, record, sink);
                Ok(())
            }
        }
    }

    /// Returns the host of a provisioned instance.
    fn instance_host(&self, name: &str) -> Result<HostId, String> {
        let is_provisioned = self.cloud().is_some_and(|cloud| cloud.instance(name).is_some());
        let host = self.topology.host(name).filter(|_| is_provisioned);
        host.ok_or_else(|| format!("there is no instance \"{name}\""))
    }

    /// Adds a machine: a cloud instance, or an unmanaged machine unknown to the cloud.
    fn add_machine(
        &mut self,
        name: &Str,
        is_provisioned: bool,
        record: RecordId,
        sink: &mut AnySink,
    ) -> Result<(), String> {
        let host = self.topology.host(name);
        if host.is_some_and(|host| self.is_there(host)) {
            return Err(format!("there is a machine \"{name}\" already"));
        }
        let config = self.config.clone();
        let topology = self.topology.clone();
        let now = self.sim.now;
        let Some((host, cloud_state)) = host.zip(self.cloud_state.as_mut().map(Arc::make_mut))
        else {
            let free = self.cloud_state.iter().flat_map(|cloud_state| &cloud_state.absent);
            let free: Vec<&str> = free.map(|host| topology.name(*host).as_str()).collect();
            return Err(match free[..] {
                [] => "quota exceeded: no more instances can be created".to_owned(),
                _ => format!("no quota for \"{name}\"; available: {}", free.join(", ")),
            });
        };
        match cloud_state.cloud.failure(CallKind::Instances) {
            _ if !is_provisioned => cloud_state.cloud.exclude_worker(name),
            Some(error) => return Err(error.to_string()),
            None => cloud_state.cloud.provision(name, instance_spec(&config, &topology, host), now),
        }
        self.boot(host, record, sink);
        Ok(())
    }

    /// Powers on a new machine and schedules its kubelet to join the cluster.
    fn boot(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
        if let Some(cloud_state) = &mut self.cloud_state {
            Arc::make_mut(cloud_state).absent.remove(&host);
        }
        self.sim.network.set_up(host, true);
        self.sim.record(Causes::one(record), Record::Power(host, true), sink);
        self.sim.queue.push(self.sim.now + JOIN_DELAY, Event::Start(Component::Kubelet(host)));
    }

    /// Terminates an instance and discards all its data.
    fn terminate_instance(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
        self.power_off(host, record, sink);
        let name = self.topology.name(host);
        let now = self.sim.now;
        if let Some(cloud_state) = &mut self.cloud_state {
            let cloud_state = Arc::make_mut(cloud_state);
            cloud_state.cloud.terminate(name, now);
            cloud_state.absent.insert(host);
        }
        self.hosts[host].stopped_kubelet = None;
        self.hosts[host].state = None;
        Arc::make_mut(&mut self.terminal).remove_host(host);
    }

    /// Starts or stops a provider-managed program.
    fn set_managed(
        &mut self,
        program: &'static str,
        on: bool,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let Some(cloud_state) = self.cloud_state.as_mut().map(Arc::make_mut) else { return };
        let changed = if on {
            cloud_state.managed_programs.insert(program)
        } else {
            cloud_state.managed_programs.remove(program)
        };
        let host = self.topology.master(0);
        let ctx = managed_context(program);
        match on {
            _ if !changed => {}
            false => self.run_addons(
                host,
                Input::ContainerStopped(ctx.pod.uid(), ctx.container),
                record,
                sink,
            ),
            true if self.is_running(Component::Addons(host)) => {
                self.run_addons(host, Input::ContainerStarted(ctx), record, sink)
            }
            true => self.start(Component::Addons(host), record, sink),
        }
    }
}

/// Returns the context of a provider-managed program, which runs outside any pod of the cluster.
fn managed_context(program: &str) -> ProgramContext {
    // There is only one instance, so it needs no election.
    let args = ["--allocate-node-cidrs=true", "--leader-elect=false"];
    let container = Value::map([
        ("args", args.into_iter().map(Value::from).collect()),
        ("image", program.into()),
        ("name", program.into()),
    ]);
    let pod = Value::map([
        ("metadata", Value::map([("name", program.into()), ("namespace", "kube-system".into())])),
        ("spec", Value::map([("containers", vec![container].into())])),
    ]);
    let user = Some("kubernetes-admin".into());
    ProgramContext { pod: Object::load(Resource::PODS, &pod), container: program.into(), user }
}

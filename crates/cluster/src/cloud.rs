//! Cloud provider integration: instance lifecycle, cloud API requests from add-ons, and the `cloud`
//! command.
//!
//! The cloud itself is [`orrery_cloud`]. Invariant: an on-premises cluster has no cloud.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::config::{Config, Ground};
use super::event::{Event, Process};
use super::place::{Component, Places};
use super::record::Record;
use super::{Cluster, Sink, Timer, bootstrap};
use orrery_addons::{self as addons, Input, Place, Subject};
use orrery_api::{Key, Object, Quantity, Resource, Str, Value};
use orrery_cloud::tool::{self, Deed, MANAGER, Said};
use orrery_cloud::{Balancer, Blank, Calls, Cloud, Delivery, Order, Rented};
use orrery_kubelet::workload::disk_of_volume;
use orrery_machines::tools::text::columns;
use orrery_programs::Stream;
use orrery_sim::{Causes, Duration, HostId, RecordId, VecSet};
use orrery_terminal::Upshot;

/// The time from provisioning a machine to its kubelet starting: boot plus `kubeadm join`.
const JOIN: Duration = Duration::from_millis(8800);
/// The run time of the `cloud` command.
const TOOL: Duration = Duration::from_millis(5);
const ZONES: [&str; 2] = ["zone-a", "zone-b"];

/// A cloud and the state of the cluster's machines in it.
#[derive(Clone, Debug, Default)]
pub struct Tenancy {
    cloud: Cloud,
    /// Machines that are not provisioned yet or have been terminated.
    absent: VecSet<HostId>,
    /// The programs that the provider runs alongside the control plane.
    managed: VecSet<&'static str>,
}

impl Tenancy {
    /// Returns the initial cloud state, or `None` for an on-premises cluster.
    pub fn begin(config: &Config, places: &Places) -> Option<Arc<Self>> {
        if config.ground == Ground::Own {
            return None;
        }
        let workers =
            places.workers().map(|host| (places.name(host).clone(), rented(config, places, host)));
        let least = config.workers.iter().filter(|worker| !worker.is_spare).count();
        let mut new = Self { cloud: Cloud::new(workers.collect(), least), ..Self::default() };
        new.managed.extend((config.ground == Ground::Managed).then_some(MANAGER));
        for host in places.hosts().filter(|host| bootstrap::has_kubelet(config, places, *host)) {
            match bootstrap::is_spare(config, places, host) {
                true => _ = new.absent.insert(host),
                false => {
                    new.cloud.rent(places.name(host), rented(config, places, host), config.start)
                }
            }
        }
        Some(Arc::new(new))
    }
}

/// Returns the instance specification for a host.
fn rented(config: &Config, places: &Places, host: HostId) -> Rented {
    let kubelet = bootstrap::kubelet(config, places, host);
    let cpus = kubelet.capacity.get("cpu").map_or(1, Quantity::value);
    let worker = host.0.checked_sub(places.masters().into());
    // Masters use a separate range of external addresses.
    let (number, last) = worker.map_or((host.0, 201 + host.0), |worker| (worker, 1 + worker));
    Rented {
        cpus: cpus.try_into().unwrap_or(1),
        memory: kubelet.capacity.get("memory").map_or(0, Quantity::value),
        zone: kubelet
            .labels
            .get("topology.kubernetes.io/zone")
            .cloned()
            .unwrap_or(Str::new_static(ZONES[usize::from(number) % ZONES.len()])),
        internal: places.ip(host).clone(),
        external: format!("198.51.{}.{}", 100 + last / 256, last % 256).into(),
    }
}

impl Cluster {
    /// Returns the cloud that hosts the cluster, if any.
    pub fn cloud(&self) -> Option<&Cloud> {
        self.tenancy.as_deref().map(|tenancy| &tenancy.cloud)
    }

    /// Returns whether a host's machine exists. A cloud instance exists only while it is
    /// provisioned.
    pub fn is_there(&self, host: HostId) -> bool {
        self.tenancy.as_ref().is_none_or(|tenancy| !tenancy.absent.contains(&host))
    }

    /// Returns whether to display a host: its machine exists, or its Node object still does.
    pub fn is_shown(&self, host: HostId) -> bool {
        let has_node =
            || self.collection(Resource::NODES)?.get(&Key::new("", self.places.name(host)));
        self.is_there(host) || has_node().is_some()
    }

    /// Returns whether the provider runs this program alongside the control plane.
    pub fn is_managed(&self, program: &str) -> bool {
        self.tenancy.as_ref().is_some_and(|tenancy| tenancy.managed.contains(program))
    }

    /// Returns whether provider-managed programs run on a host.
    pub(super) fn is_managed_at(&self, host: HostId) -> bool {
        let is_managed = self.tenancy.as_ref().is_some_and(|tenancy| !tenancy.managed.is_empty());
        is_managed && host == self.places.master(0)
    }

    /// Updates the power state of a host's cloud instance, whatever caused the change.
    pub(super) fn switch_instance(&mut self, host: HostId, on: bool) {
        let (name, now) = (self.places.name(host).clone(), self.now);
        if let Some(tenancy) = &mut self.tenancy {
            Arc::make_mut(tenancy).cloud.switch(&name, on, now);
        }
    }

    /// Submits an add-on's request to the cloud and schedules the response.
    pub(super) fn place_order(
        &mut self,
        host: HostId,
        (program, subject, order): (u8, Subject, Order),
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let (now, at) = (self.now, self.now + order.takes());
        let delivered = match (&mut self.tenancy, &order) {
            (Some(tenancy), _) => Arc::make_mut(tenancy).cloud.deliver(order.clone(), now),
            // A storage driver manages its own disks, so it needs no cloud.
            (None, Order::Disk(_) | Order::Enlarge(..) | Order::DeleteDisk(_)) => {
                Ok(Delivery::Done)
            }
            (None, _) => Err(Str::new_static("this cluster has no cloud provider")),
        };
        if let Ok(delivery) = &delivered {
            self.follow_order(&order, delivery, record, sink);
        }
        let Some(addons) = self.addons[usize::from(host.0)].get_mut() else { return };
        let number = addons.deliver(program, subject, delivered);
        let component = Component::Addons(host);
        let process = Process { component, incarnation: self.incarnation(component) };
        let timer = Timer::Addons(addons::Timer::Delivered(number));
        self.queue.push(at, Event::Timer(process, timer, record));
    }

    /// Applies a completed cloud request to machines and volume data.
    fn follow_order(
        &mut self,
        order: &Order,
        delivery: &Delivery,
        record: RecordId,
        sink: &mut impl Sink,
    ) {
        let places = self.places.clone();
        match (order, delivery) {
            (_, Delivery::Rented(names)) => {
                names
                    .iter()
                    .filter_map(|name| places.host(name))
                    .for_each(|host| self.boot(host, record, sink));
            }
            (Order::GiveBack(name), _) => {
                places.host(name).into_iter().for_each(|host| self.give_back(host, record, sink));
            }
            (Order::Disk(Blank { name, source: Some(source), .. }), _) => {
                if let Some(disk) = self.volumes.get(&disk_of_volume(source)).cloned() {
                    self.volumes.insert(disk_of_volume(name), disk);
                }
            }
            (Order::DeleteDisk(name), _) => _ = self.volumes.remove(&disk_of_volume(name)),
            _ => {}
        }
    }

    /// Returns the backends of a cloud load balancer that pass its health check.
    pub fn healthy_behind(&self, balancer: &Balancer) -> Vec<HostId> {
        let hosts = balancer.wanted.nodes.iter().filter_map(|name| self.places.host(name));
        let answers = |host: &HostId| {
            let Some(proxy) = self.proxy(*host).filter(|proxy| proxy.is_ready()) else {
                return false;
            };
            balancer
                .wanted
                .health_port
                .is_none_or(|port| proxy.health(port).is_some_and(|it| it.code == 200))
        };
        hosts.filter(answers).collect()
    }

    /// Picks the backend for a new connection to the cloud load balancer at `ip`.
    pub(super) fn balanced(&self, ip: Ipv4Addr) -> Option<HostId> {
        let healthy = self.healthy_behind(self.cloud()?.balancer_at(ip)?);
        let mut luck = self.rng.split(&format!("balancing at {}", self.position));
        healthy.get(luck.below(healthy.len().max(1) as u64) as usize).copied()
    }

    /// Starts the provider-managed programs, if they run on this host.
    pub(super) fn begin_manager(&mut self, host: HostId, record: RecordId, sink: &mut impl Sink) {
        let tenancy = self.tenancy.clone().filter(|_| self.is_managed_at(host));
        for program in tenancy.iter().flat_map(|tenancy| &tenancy.managed) {
            self.run_addons(host, Input::Begun(managed(program)), record, sink);
        }
    }

    /// Runs `cloud …` from the user's terminal.
    pub(super) fn use_cloud(
        &mut self,
        args: &[Str],
        record: RecordId,
        sink: &mut impl Sink,
    ) -> (Upshot, Duration) {
        let done = |text: String| (Upshot::Done(vec![(Stream::Out, text)], 0), TOOL);
        let failed = |why: &str| {
            let text = format!("cloud: {}\n", why.trim_end());
            (Upshot::Done(vec![(Stream::Err, text)], 1), TOOL)
        };
        let Some(tenancy) = &mut self.tenancy else {
            return failed("this cluster runs on premises and has no cloud provider");
        };
        match tool::run(args, &mut Arc::make_mut(tenancy).cloud, self.now) {
            Said::Table(rows) => done(columns(&rows, 0)),
            Said::Done => done(String::new()),
            Said::Failed(why) => failed(&why),
            Said::Deed(deed) => match self.befall_cloud(deed, record, sink) {
                Ok(()) => done(String::new()),
                Err(why) => failed(&why),
            },
        }
    }

    fn befall_cloud(
        &mut self,
        deed: Deed,
        record: RecordId,
        sink: &mut impl Sink,
    ) -> Result<(), String> {
        match deed {
            Deed::Add(name) => self.add(&name, true, record, sink),
            Deed::AddStranger(name) => self.add(&name, false, record, sink),
            Deed::Start(name) => {
                let host = self.rented(&name)?;
                self.power_on(host, record, sink);
                Ok(())
            }
            Deed::Stop(name) => {
                let host = self.rented(&name)?;
                self.power_off(host, record, sink);
                Ok(())
            }
            Deed::Delete(name) => {
                let host = self.rented(&name)?;
                if self.places.is_master(host) {
                    return Err(format!("{name} is protected against deletion; stop it instead"));
                }
                self.give_back(host, record, sink);
                Ok(())
            }
            Deed::Manage(program, on) => {
                self.manage(program, on, record, sink);
                Ok(())
            }
        }
    }

    /// Returns the host of a provisioned instance.
    fn rented(&self, name: &str) -> Result<HostId, String> {
        let is_rented = self.cloud().is_some_and(|cloud| cloud.instance(name).is_some());
        let host = self.places.host(name).filter(|_| is_rented);
        host.ok_or_else(|| format!("there is no instance \"{name}\""))
    }

    /// Adds a machine: a cloud instance, or an unmanaged machine unknown to the cloud.
    fn add(
        &mut self,
        name: &Str,
        is_rented: bool,
        record: RecordId,
        sink: &mut impl Sink,
    ) -> Result<(), String> {
        let host = self.places.host(name);
        if host.is_some_and(|host| self.is_there(host)) {
            return Err(format!("there is a machine \"{name}\" already"));
        }
        let (config, places, now) = (self.config.clone(), self.places.clone(), self.now);
        let Some((host, tenancy)) = host.zip(self.tenancy.as_mut().map(Arc::make_mut)) else {
            let free = self.tenancy.iter().flat_map(|tenancy| &tenancy.absent);
            let free: Vec<&str> = free.map(|host| places.name(*host).as_str()).collect();
            return Err(match free[..] {
                [] => "quota exceeded: no more instances can be created".to_owned(),
                _ => format!("no quota for \"{name}\"; available: {}", free.join(", ")),
            });
        };
        match tenancy.cloud.failure(Calls::Instances) {
            _ if !is_rented => tenancy.cloud.disown(name),
            Some(error) => return Err(error.to_string()),
            None => tenancy.cloud.rent(name, rented(&config, &places, host), now),
        }
        self.boot(host, record, sink);
        Ok(())
    }

    /// Powers on a new machine and schedules its kubelet to join the cluster.
    fn boot(&mut self, host: HostId, record: RecordId, sink: &mut impl Sink) {
        if let Some(tenancy) = &mut self.tenancy {
            Arc::make_mut(tenancy).absent.remove(&host);
        }
        self.network.set_up(host, true);
        self.record(Causes::one(record), Record::Power(host, true), sink);
        self.queue.push(self.now + JOIN, Event::Start(Component::Kubelet(host)));
    }

    /// Terminates an instance and discards all its data.
    fn give_back(&mut self, host: HostId, record: RecordId, sink: &mut impl Sink) {
        self.power_off(host, record, sink);
        let (name, now) = (self.places.name(host), self.now);
        if let Some(tenancy) = &mut self.tenancy {
            let tenancy = Arc::make_mut(tenancy);
            tenancy.cloud.give_back(name, now);
            tenancy.absent.insert(host);
        }
        self.rested[usize::from(host.0)] = None;
        self.heeded.remove(&host);
        Arc::make_mut(&mut self.terminal).forget(host);
    }

    /// Starts or stops a provider-managed program.
    fn manage(&mut self, program: &'static str, on: bool, record: RecordId, sink: &mut impl Sink) {
        let Some(tenancy) = self.tenancy.as_mut().map(Arc::make_mut) else { return };
        let is_new =
            if on { tenancy.managed.insert(program) } else { tenancy.managed.remove(program) };
        let (host, place) = (self.places.master(0), managed(program));
        match on {
            _ if !is_new => {}
            false => {
                self.run_addons(host, Input::Ended(place.pod.uid(), place.container), record, sink)
            }
            true if self.is_running(Component::Addons(host)) => {
                self.run_addons(host, Input::Begun(place), record, sink)
            }
            true => self.start(Component::Addons(host), record, sink),
        }
    }
}

/// Returns the context of a provider-managed program, which runs outside any pod of the cluster.
fn managed(program: &str) -> Place {
    let container = Value::map([
        ("args", vec!["--allocate-node-cidrs=true".into()].into()),
        ("image", program.into()),
        ("name", program.into()),
    ]);
    let pod = Value::map([
        ("metadata", Value::map([("name", program.into()), ("namespace", "kube-system".into())])),
        ("spec", Value::map([("containers", vec![container].into())])),
    ]);
    let user = Some("kubernetes-admin".into());
    Place { pod: Object::load(Resource::PODS, &pod), container: program.into(), user }
}

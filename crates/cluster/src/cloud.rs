//! The cloud in which the machines of a cluster stand, if they do: who is rented, who asks the
//! cloud for something, and what a person does to it.
//!
//! The cloud itself is [`orrery_cloud`]. Invariant: a cluster on machines of its own has none.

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

/// How long a new machine takes until its kubelet runs: it boots, and `kubeadm join` runs.
const JOIN: Duration = Duration::from_millis(8800);
/// How long the command takes.
const TOOL: Duration = Duration::from_millis(5);
/// The zones of the cloud.
const ZONES: [&str; 2] = ["zone-a", "zone-b"];

/// A cloud, and which machines of a cluster it has.
#[derive(Clone, Debug, Default)]
pub struct Tenancy {
    cloud: Cloud,
    /// Machines that nobody has rented yet, or that have been given back.
    absent: VecSet<HostId>,
    /// The programs that the provider runs beside the control plane.
    managed: VecSet<&'static str>,
}

impl Tenancy {
    /// What a cluster has in its cloud when it begins.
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

/// What is rented for a host.
fn rented(config: &Config, places: &Places, host: HostId) -> Rented {
    let kubelet = bootstrap::kubelet(config, places, host);
    let cpus = kubelet.capacity.get("cpu").map_or(1, Quantity::value);
    let worker = host.0.checked_sub(places.masters().into());
    // Masters have their own part of the addresses.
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
    /// The cloud beneath the cluster, if there is one.
    pub fn cloud(&self) -> Option<&Cloud> {
        self.tenancy.as_deref().map(|tenancy| &tenancy.cloud)
    }

    /// Whether there is such a machine: one that may be rented is not there before.
    pub fn is_there(&self, host: HostId) -> bool {
        self.tenancy.as_ref().is_none_or(|tenancy| !tenancy.absent.contains(&host))
    }

    /// Whether a host belongs on a map: its machine is there, or its Node still is.
    pub fn is_shown(&self, host: HostId) -> bool {
        let has_node =
            || self.collection(Resource::NODES)?.get(&Key::new("", self.places.name(host)));
        self.is_there(host) || has_node().is_some()
    }

    /// Whether the provider runs this program beside the control plane.
    pub fn is_managed(&self, program: &str) -> bool {
        self.tenancy.as_ref().is_some_and(|tenancy| tenancy.managed.contains(program))
    }

    /// Whether programs of the provider run beside the control plane of a host.
    pub(super) fn is_managed_at(&self, host: HostId) -> bool {
        let is_managed = self.tenancy.as_ref().is_some_and(|tenancy| !tenancy.managed.is_empty());
        is_managed && host == self.places.master(0)
    }

    /// The machine of a rented host has been switched on or off, by whomever.
    pub(super) fn switch_instance(&mut self, host: HostId, on: bool) {
        let (name, now) = (self.places.name(host).clone(), self.now);
        if let Some(tenancy) = &mut self.tenancy {
            Arc::make_mut(tenancy).cloud.switch(&name, on, now);
        }
    }

    /// Places an order of a program on a host with the cloud.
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
            // A driver has disks of its own.
            (None, Order::Disk(_) | Order::Enlarge(..) | Order::DeleteDisk(_)) => {
                Ok(Delivery::Done)
            }
            (None, _) => Err(Str::new_static("this cluster is in no cloud")),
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

    /// What an order that was carried out does to machines and to data.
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

    /// The machines behind a balancer of the cloud that pass its health check.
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

    /// The machine to which the balancer at this address leads a connection that begins now.
    pub(super) fn balanced(&self, ip: Ipv4Addr) -> Option<HostId> {
        let healthy = self.healthy_behind(self.cloud()?.balancer_at(ip)?);
        let mut luck = self.rng.split(&format!("balancing at {}", self.position));
        healthy.get(luck.below(healthy.len().max(1) as u64) as usize).copied()
    }

    /// Starts the provider's programs, where they are to run.
    pub(super) fn begin_manager(&mut self, host: HostId, record: RecordId, sink: &mut impl Sink) {
        let tenancy = self.tenancy.clone().filter(|_| self.is_managed_at(host));
        for program in tenancy.iter().flat_map(|tenancy| &tenancy.managed) {
            self.run_addons(host, Input::Begun(managed(program)), record, sink);
        }
    }

    /// `cloud …`, as typed in the person's terminal.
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
            return failed("this cluster stands on machines of its own, in no cloud");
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

    /// The host of a machine that is rented.
    fn rented(&self, name: &str) -> Result<HostId, String> {
        let is_rented = self.cloud().is_some_and(|cloud| cloud.instance(name).is_some());
        let host = self.places.host(name).filter(|_| is_rented);
        host.ok_or_else(|| format!("there is no instance \"{name}\""))
    }

    /// A machine comes: one of the cloud, or one that the cloud does not know.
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
                [] => "quota exceeded: no more machines can be rented".to_owned(),
                _ => format!("no quota for \"{name}\"; free are: {}", free.join(", ")),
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

    /// A new machine is switched on, and joins the cluster.
    fn boot(&mut self, host: HostId, record: RecordId, sink: &mut impl Sink) {
        if let Some(tenancy) = &mut self.tenancy {
            Arc::make_mut(tenancy).absent.remove(&host);
        }
        self.network.set_up(host, true);
        self.record(Causes::one(record), Record::Power(host, true), sink);
        self.queue.push(self.now + JOIN, Event::Start(Component::Kubelet(host)));
    }

    /// A machine goes back to the cloud, with all that was on it.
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

    /// The provider runs one of its programs, or does so no longer.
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

/// A program as the provider runs it: in no pod of the cluster.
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

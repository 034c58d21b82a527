//! The controller runtime of one add-on: its informers, work queue, API client and event recorder.
//!
//! Invariant: an item is reconciled again only after all of its requests have received a response.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::caches::{CacheUpdate, Caches};
use super::http::{error_page, limit_proxying};
use super::installed::Installed;
use super::machine::{AddonEffect, Out, Timer, Wake};
use super::program::{
    Addon, Enqueuer, Handshake, HttpReply, ProgramContext, ReconcileContext, ServeContext, WorkItem,
};
use super::record::{Record, RecordKind};
use super::response::ResponseFilter;
use super::verdict::RoutingVerdict;
use super::{cloud, gateway, metallb, unsimulated};
use orrery_api::rpc::{Response, ToClient};
use orrery_api::{HttpRequest, Status, Str, volumes};
use orrery_client::{
    Client, DELAYS, Delta, EventSpec, Identity, Inbound, Recorder, Source, WorkQueue,
};
use orrery_cloud::{CloudReply, CloudRequest};
use orrery_sim::{Address, Causes, Duration, RecordId, Rng, VecMap, VecSet};
use orrery_telemetry::klog;

/// Maximum number of items in progress at once.
const WORKERS: usize = 5;
/// Client rate limit: QPS and burst.
const RATE_LIMIT: (u32, u32) = (20, 30);
/// Delay between an input and the requests that it causes.
const PROCESSING_DELAY: Duration = Duration::from_micros(500);

/// The purpose of an API request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Token {
    /// The informer at this index.
    Cache(usize),
    /// The reconcile of this item.
    Task(WorkItem),
    /// Recording an event.
    Event,
}

/// The outstanding API requests of one item.
#[derive(Clone, Debug)]
struct PendingRequests {
    /// Number of responses still expected.
    remaining: usize,
    /// The first error, if a request failed.
    error: Option<Str>,
    /// The cloud request to send once all API requests have succeeded.
    order: Option<CloudRequest>,
}

/// A running program.
#[derive(Clone, Debug)]
pub(crate) struct ProgramRunner {
    pub ctx: Arc<ProgramContext>,
    program: Installed,
    /// The ID that distinguishes its requests and timers from those of other programs on the
    /// machine.
    id: u8,
    caches: Caches,
    client: Client<Token>,
    tasks: WorkQueue<WorkItem>,
    pending: VecMap<WorkItem, PendingRequests>,
    recorder: Recorder,
    /// The addresses that it announces on the node network.
    claimed: VecSet<Ipv4Addr>,
    /// The CSI driver that it has registered with the kubelet.
    driver: Option<volumes::Driver>,
    /// Effects that the `Addons` component has not collected yet.
    pub effects: Vec<AddonEffect>,
    has_synced: bool,
    rng: Rng,
}

impl ProgramRunner {
    /// Creates the runner for a program in a newly started container.
    pub(crate) fn new(
        program: Installed,
        ctx: Arc<ProgramContext>,
        (server, id): (Address, u8),
        rng: Rng,
    ) -> Self {
        let source = program.program().source();
        let identity = Identity { user: ctx.user_name(), agent: source.clone() };
        let component = source;
        let host = Str::default();
        Self {
            caches: Caches::new(program.program().watches()),
            program,
            id,
            client: Client::new(server, identity, RATE_LIMIT, id),
            tasks: WorkQueue::new(WORKERS, DELAYS),
            pending: VecMap::new(),
            recorder: Recorder::new(Source { component, host, series: false }),
            claimed: VecSet::new(),
            driver: None,
            effects: Vec::new(),
            has_synced: false,
            rng,
            ctx,
        }
    }

    /// Starts the informers, unless the program refuses its flags. A program that has none starts
    /// reconciling at once.
    pub(crate) fn start(&mut self, out: &mut Out) {
        let flags = self.ctx.flags();
        if let Some((message, code)) = flags.error.or(self.program().startup_error()) {
            self.print(format!("{message}\n"));
            return self.effects.push(AddonEffect::Exit(self.ctx.pod.key(), code));
        }
        let kinds = match flags.program {
            gateway::NAME => unsimulated::kinds(gateway::SUPPORT),
            metallb::NAME => unsimulated::kinds(metallb::SUPPORT),
            _ => Vec::new(),
        };
        for options in [flags.unsimulated, kinds].iter().filter(|it| !it.is_empty()) {
            self.print(klog::line('W', out.now(), 1, "orrery", &unsimulated::message(options)));
        }
        if self.program().is_never_ready() {
            self.effects.push(AddonEffect::Unready(self.ctx.pod.uid()));
        }
        self.caches.start(&mut self.client, out);
        self.on_changes(&[], out);
        self.process_queue(out);
    }

    /// Stops the program with its container: abandons pending requests, withdraws its addresses and
    /// deregisters its driver.
    pub(crate) fn stop(mut self, out: &mut Out) -> Vec<AddonEffect> {
        self.client.abandon(out, |_| true);
        self.effects.extend(self.claimed.into_iter().map(|ip| AddonEffect::Claim(ip, false)));
        self.effects.extend(self.driver.map(|driver| AddonEffect::Driver(driver, false)));
        self.effects
    }

    /// Returns whether the program announces an address on the node network.
    pub(crate) fn claims(&self, ip: Ipv4Addr) -> bool {
        self.claimed.contains(&ip)
    }

    /// Returns whether the program serves a port itself.
    pub(crate) fn serves_port(&self, port: u16) -> bool {
        self.program().serves_port(port, &self.caches)
    }

    pub(crate) fn handshake(&self, host: &str, port: u16) -> Handshake {
        self.program().handshake(host, port, &self.caches)
    }

    /// Serves an HTTP request from `client`. Responds with 404 until the caches have synced.
    pub(crate) fn serve(
        &mut self,
        (client, port): (Ipv4Addr, u16),
        request: &HttpRequest,
        out: &mut Out,
    ) -> (HttpReply, ResponseFilter) {
        let now = out.now();
        let caches = &self.caches;
        let filter = ResponseFilter::default();
        let mut ctx = ServeContext { now, peer: client, client, port, caches, filter };
        let reply = match self.has_synced {
            true => self.program.program_mut().serve(request, &mut ctx),
            false => error_page(404, RoutingVerdict::Starting),
        };
        let reply = limit_proxying(request, reply);
        let (HttpReply::Respond(_, verdict) | HttpReply::Proxy(_, _, verdict)) = &reply;
        let causes = Causes::one(out.current());
        out.record_now(causes, self.to_record(RecordKind::Served(verdict.clone())));
        (reply, ctx.filter)
    }

    /// Handles a message for the API client.
    pub(crate) fn receive(&mut self, message: ToClient, out: &mut Out) {
        let Some(inbound) = self.client.receive(message) else { return };
        if let Inbound::Response(Token::Cache(_), response) = &inbound
            && let Err(status) = &response.result
            && status.code == 403
        {
            let text = format!("failed to list: {}", status.message);
            self.print(klog::line('E', out.now(), 1, "reflector.go", &text));
        }
        match inbound {
            Inbound::Response(Token::Event, response) => self.recorder.on_response(&response),
            Inbound::Response(Token::Task(item), response) => {
                self.on_response(&item, &response, out);
            }
            Inbound::Response(Token::Cache(at), _)
            | Inbound::Events(Token::Cache(at), _)
            | Inbound::WatchClosed(Token::Cache(at), _) => {
                let with = (&mut self.client, &mut self.rng);
                let update = self.caches.receive(at, inbound, with, out);
                self.on_cache_update(at, update, out);
            }
            _ => {}
        }
        self.process_queue(out);
    }

    /// Handles a lost connection, which fails all pending requests.
    pub(crate) fn disconnected(&mut self, out: &mut Out) {
        let status = Status::unavailable("the connection to the server was lost");
        let lost = Response::refused(status);
        for token in self.client.disconnected(out.now()) {
            match token {
                Token::Cache(at) => {
                    let update = self.caches.on_disconnect(at, &mut self.rng);
                    self.on_cache_update(at, update, out);
                }
                Token::Task(item) => self.on_response(&item, &lost, out),
                Token::Event => {}
            }
        }
        self.process_queue(out);
    }

    /// Handles a timer.
    pub(crate) fn wake(&mut self, wake: Wake, out: &mut Out) {
        match wake {
            Wake::Cache(at) => self.caches.start_one(at, &mut self.client, out),
            Wake::Tasks => self.tasks.wake(out.now()),
        }
        self.process_queue(out);
    }

    fn program(&self) -> &dyn Addon {
        self.program.program()
    }

    fn print(&mut self, line: String) {
        self.effects.push(AddonEffect::Print(self.ctx.clone(), line.into()));
    }

    fn to_record(&self, kind: RecordKind) -> Record {
        Record { pod: self.ctx.pod.key(), kind }
    }

    /// Emits a record and also prints it to the container's log.
    fn log(&mut self, kind: RecordKind, out: &mut Out) -> RecordId {
        let source = self.program().source();
        let line = match cloud::is_manager(&self.ctx) {
            true => kind.klog_line(&source, out.now()),
            false => kind.log_line(&source, out.now()),
        };
        self.effects.push(AddonEffect::Print(self.ctx.clone(), line));
        out.record(self.to_record(kind))
    }

    fn on_cache_update(&mut self, at: usize, update: CacheUpdate, out: &mut Out) {
        match update {
            CacheUpdate::Changes(deltas) => self.on_changes(&deltas, out),
            CacheUpdate::RetryAfter(after) => {
                out.timer(after, Timer::Wake(self.id, Wake::Cache(at)));
            }
            CacheUpdate::Nothing => {}
        }
    }

    fn on_changes(&mut self, deltas: &[Delta], out: &mut Out) {
        if self.has_synced {
            self.caches.remember(deltas, out.now());
            let program = self.program.program_mut();
            let mut tasks = Enqueuer::new(&mut self.tasks, out.current());
            for delta in deltas {
                program.on_change(delta, &self.caches, &mut tasks);
            }
            for (item, change) in tasks.recorded {
                let record = self.log(RecordKind::Queued(item.clone(), change), out);
                self.tasks.add(item, record);
            }
        } else if self.caches.are_synced() {
            self.has_synced = true;
            let record = self.log(RecordKind::Started, out);
            let program = self.program.program_mut();
            program.on_synced(&self.caches, &mut Enqueuer::new(&mut self.tasks, record));
        }
    }

    /// Reconciles queued items until none is ready.
    fn process_queue(&mut self, out: &mut Out) {
        while let Some((item, causes)) = self.tasks.take() {
            self.reconcile(item, causes, None, out);
        }
        self.tasks.arm(out, Timer::Wake(self.id, Wake::Tasks));
        if let Some(code) = self.program.program().exit_code() {
            self.effects.push(AddonEffect::Exit(self.ctx.pod.key(), code));
        }
    }

    /// Reconciles an item with the result of its cloud request.
    pub(crate) fn on_cloud_result(
        &mut self,
        item: WorkItem,
        cloud_result: Result<CloudReply, Str>,
        out: &mut Out,
    ) {
        self.reconcile(item, Causes::one(out.current()), Some(cloud_result), out);
        self.process_queue(out);
    }

    fn reconcile(
        &mut self,
        item: WorkItem,
        causes: Causes,
        cloud_result: Option<Result<CloudReply, Str>>,
        out: &mut Out,
    ) {
        let mut work =
            ReconcileContext { cloud_result, ..ReconcileContext::new(out.now(), &self.caches) };
        self.program.program_mut().reconcile(&item, &mut work);
        let ReconcileContext { calls, events, claims, driver, enqueued, requeue, log, .. } = work;
        let order = work.cloud_request;
        self.effects.extend(work.logs_to.map(AddonEffect::ShipLogs));
        log.into_iter().for_each(|line| self.print(line));
        let is_idle = calls.is_empty()
            && events.is_empty()
            && claims.is_empty()
            && order.as_ref().is_none_or(CloudRequest::is_read_only);
        let reason = causes.trigger;
        let before = match is_idle {
            // A reconcile that did nothing leaves no record.
            true => out.resume(reason),
            false => out.record_now(causes, self.to_record(RecordKind::Synced(item.clone()))),
        };
        let current = out.current();
        for other in enqueued {
            self.tasks.add(other, current);
        }
        if let Some(after) = requeue {
            self.tasks.add_at(item.clone(), out.now() + after, current);
        }
        if let Some(driver) = driver {
            self.effects.push(AddonEffect::Driver(driver.clone(), true));
            self.driver = Some(driver);
        }
        self.apply_claims(claims);
        match order {
            order if !calls.is_empty() => {
                let pending = PendingRequests { remaining: calls.len(), error: None, order };
                self.pending.insert(item.clone(), pending);
            }
            Some(order) => {
                self.effects.push(AddonEffect::CloudRequest(self.id, item.clone(), order, current))
            }
            None => {
                self.tasks.forget(&item);
                self.tasks.done(&item);
            }
        }
        for call in calls {
            self.client.call_after(PROCESSING_DELAY, out, call, Token::Task(item.clone()));
        }
        for events in events {
            self.record_event(events, out);
        }
        out.resume(before);
    }

    /// Claims or releases each IP address and emits the matching effect.
    fn apply_claims(&mut self, claims: Vec<(Ipv4Addr, bool)>) {
        for (ip, is_ours) in claims {
            match is_ours {
                true => self.claimed.insert(ip),
                false => self.claimed.remove(&ip),
            };
            self.effects.push(AddonEffect::Claim(ip, is_ours));
        }
    }

    fn record_event(&mut self, event: EventSpec, out: &mut Out) {
        let record = self.log(RecordKind::Event(event.clone()), out);
        let before = out.resume(record);
        self.recorder.record(&mut self.client, out, &event, Token::Event);
        out.resume(before);
    }

    /// Handles the response to one of an item's API requests.
    fn on_response(&mut self, item: &WorkItem, response: &Response, out: &mut Out) {
        match &response.result {
            Ok(body) => self.program.program_mut().on_response(item, body),
            Err(status) => self.program.program_mut().on_error(item, &status.message),
        }
        let Some(PendingRequests { remaining, error, .. }) = self.pending.get_mut(item) else {
            return;
        };
        *remaining -= 1;
        // AlreadyExists counts as a successful create.
        if let Err(status) = &response.result
            && !status.is_already_exists()
        {
            error.get_or_insert_with(|| status.message.clone());
        }
        if *remaining > 0 {
            return;
        }
        match self.pending.remove(item) {
            Some(PendingRequests { error: Some(error), .. }) => {
                let record = self.log(RecordKind::Failed(item.clone(), error), out);
                self.tasks.retry(item.clone(), out.now(), record);
            }
            Some(PendingRequests { order: Some(order), .. }) => {
                let effect = AddonEffect::CloudRequest(self.id, item.clone(), order, out.current());
                return self.effects.push(effect);
            }
            _ => {
                self.tasks.forget(item);
                self.program.program_mut().on_success(item);
            }
        }
        self.tasks.done(item);
    }
}

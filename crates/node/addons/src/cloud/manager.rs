//! The process of cloud-controller-manager: its flags, and the election that its controllers await.
//!
//! Models staging/src/k8s.io/cloud-provider/app/controllermanager.go. As there, a manager that
//! stops does not release its Lease, so the next one waits until that expires.

use std::sync::Arc;

use crate::installed::run_by;
use crate::unsimulated::message;
use crate::{AddonEffect, Out, ProgramContext, Timer, Wake};
use orrery_api::quote;
use orrery_api::rpc::ToClient;
use orrery_api::types::Uid;
use orrery_client::{Client, Election, Elector, ElectorStep, Identity, Inbound};
use orrery_cloud::tool::MANAGER;
use orrery_sim::{Address, Rng, Time};
use orrery_telemetry::klog;

/// The flags that have their effect, or need none.
const KNOWN_FLAGS: &str = "--allocate-node-cidrs --cloud-provider --configure-cloud-routes \
    --leader-elect --leader-elect-resource-name --v";
/// Client rate limit: QPS and burst.
const RATE_LIMIT: (u32, u32) = (20, 30);

/// Returns whether a container runs cloud-controller-manager.
pub(crate) fn is_manager(ctx: &ProgramContext) -> bool {
    ctx.manifest().and_then(run_by) == Some(MANAGER)
}

/// Returns whether a container runs a manager whose controllers must wait for the Lease.
pub(crate) fn needs_lease(ctx: &ProgramContext) -> bool {
    is_manager(ctx) && ctx.flag("--leader-elect=").is_none_or(|value| value != "false")
}

/// Returns the log line about a manager's flags that are not simulated, if it has any.
pub(crate) fn flag_warning(ctx: &Arc<ProgramContext>, now: Time) -> Option<AddonEffect> {
    let container = ctx.manifest().filter(|_| is_manager(ctx))?;
    let args = container.command.iter().chain(container.args.iter());
    let names = args.filter_map(|arg| arg.split('=').next()).filter(|it| it.starts_with("--"));
    let unknown = names.filter(|name| KNOWN_FLAGS.split(' ').all(|known| known != *name));
    let unknown: Vec<String> = unknown.map(str::to_owned).collect();
    if unknown.is_empty() {
        return None;
    }
    let line = klog::line('W', now, 1, "orrery", &message(&unknown));
    Some(AddonEffect::Print(ctx.clone(), line.into()))
}

/// A manager's part in the election.
#[derive(Clone, Debug)]
pub(crate) struct Candidate {
    pub ctx: Arc<ProgramContext>,
    /// The ID that distinguishes its requests and timers from those of the machine's programs.
    id: u8,
    /// The name of the Lease in kube-system.
    lease: String,
    client: Client<()>,
    elector: Elector,
    has_lost: bool,
    rng: Rng,
    /// Effects that the `Addons` component has not collected yet.
    pub effects: Vec<AddonEffect>,
}

impl Candidate {
    /// Creates the candidate of a container that starts at `now`.
    pub(crate) fn new(
        ctx: Arc<ProgramContext>,
        (server, id): (Address, u8),
        rng: &Rng,
        now: Time,
    ) -> Self {
        // Each run of the container has an identity of its own.
        let mut rng = rng.split(&format!("candidate {}", now.as_micros()));
        let holder = format!("{}_{}", ctx.node(), Uid::random(rng.next_u64(), rng.next_u64()));
        let named = ctx.flag("--leader-elect-resource-name=");
        let lease = named.as_deref().unwrap_or(MANAGER).to_owned();
        let identity = Identity { user: ctx.user_name(), agent: MANAGER.into() };
        Self {
            client: Client::new(server, identity, RATE_LIMIT, id),
            elector: Elector::new(Election::default(), &lease, holder.into()),
            has_lost: false,
            effects: Vec::new(),
            ctx,
            id,
            lease,
            rng,
        }
    }

    /// Makes the first attempt to acquire the Lease.
    pub(crate) fn start(&mut self, out: &mut Out) -> ElectorStep {
        let text = format!("\"Attempting to acquire leader lease...\" {}", self.lock());
        self.print('I', "leaderelection.go:258", &text, out.now());
        self.attempt(out)
    }

    /// Tries to acquire or renew the Lease, and schedules the next attempt.
    pub(crate) fn attempt(&mut self, out: &mut Out) -> ElectorStep {
        let (step, delay) = match self.has_lost {
            true => (ElectorStep::Unchanged, Election::default().retry_period),
            false => {
                out.nested(|out| self.elector.attempt(&mut self.client, out, (), &mut self.rng))
            }
        };
        out.timer(delay, Timer::Wake(self.id, Wake::Tasks));
        if step == ElectorStep::Lost {
            self.has_lost = true;
            self.print('E', "controllermanager.go:267", "\"leaderelection lost\"", out.now());
        }
        // This repeats because only a running kubelet ends the container.
        if self.has_lost {
            self.effects.push(AddonEffect::Exit(self.ctx.pod.key(), 1));
        }
        step
    }

    /// Handles a message for the API client.
    pub(crate) fn receive(&mut self, message: ToClient, out: &mut Out) -> ElectorStep {
        let inbound = self.client.receive(message).filter(|_| !self.has_lost);
        let Some(Inbound::Response((), response)) = inbound else { return ElectorStep::Unchanged };
        if let Err(status) = &response.result
            && !matches!(status.code, 404 | 409)
        {
            let error = quote(&status.message);
            let text = format!("\"Error retrieving lease lock\" err={error} {}", self.lock());
            self.print('E', "leaderelection.go:452", &text, out.now());
        }
        let step = out.nested(|out| self.elector.on_response(&response, &mut self.client, out, ()));
        if step == ElectorStep::Won {
            let text = format!("\"Successfully acquired lease\" {}", self.lock());
            self.print('I', "leaderelection.go:272", &text, out.now());
        }
        step
    }

    /// Handles a lost connection. The next attempt opens another.
    pub(crate) fn disconnected(&mut self, now: Time) {
        self.client.disconnected(now);
    }

    fn lock(&self) -> String {
        format!("lock=\"kube-system/{}\"", self.lease)
    }

    fn print(&mut self, level: char, source: &str, text: &str, now: Time) {
        let line = klog::line(level, now, 1, source, text);
        self.effects.push(AddonEffect::Print(self.ctx.clone(), line.into()));
    }
}

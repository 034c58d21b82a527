//! The service account tokens that a pod mounts.
//!
//! Models pkg/kubelet/token. Departure: the kubelet signs them itself, and is told the UID of the
//! account without a request.

use super::Kubelet;
use super::node_context::NodeContext;
use super::worker::PodWorker;
use orrery_api::token::{self, PodToken};
use orrery_api::types::{Pod, Uid};
use orrery_api::{Collection, Key, Object, Typed, Value};
use orrery_sim::{Duration, Time};
use std::sync::Arc;

/// The age at which even a token with a long lifetime is renewed.
const AGE_MAX: Duration = Duration::from_secs(24 * 3600);

/// What a pod's current tokens were issued from.
#[derive(Clone, Default, Debug)]
pub(crate) struct Tokens {
    issued: Time,
    account: Option<Uid>,
    node: Option<Uid>,
    /// The time at which they are renewed, if the pod has any.
    renewal: Option<Time>,
    /// Whether one of them expires unless it is renewed.
    is_short_lived: bool,
}

impl Tokens {
    /// Returns the token of a `serviceAccountToken` projection.
    pub(crate) fn token(&self, pod: &Typed<Pod>, node: &str, source: &Value) -> String {
        let token = PodToken {
            namespace: pod.namespace(),
            account: (&pod.spec.service_account_name, self.account),
            pod: (pod.name(), pod.uid()),
            node: Some((node, self.node)),
            audience: source.at("audience").text(),
            seconds: lifetime(source),
        };
        token.sign(self.issued)
    }
}

fn lifetime(source: &Value) -> i64 {
    source.at("expirationSeconds").as_int().unwrap_or(3600)
}

impl PodWorker {
    /// Issues the pod's tokens, and plans their renewal at 80 % of the shortest lifetime.
    pub(super) fn request_tokens(&mut self, host: &mut NodeContext, now: Time) {
        let volumes = self.pod.spec.volumes.iter();
        let sources = volumes.flat_map(|it| it.at_path(&["projected", "sources"]).items());
        let sources = sources.map(|it| it.at("serviceAccountToken")).filter(|it| !it.is_null());
        let Some(shortest) = sources.clone().map(lifetime).min() else { return };
        let period = Duration::from_secs(shortest.unsigned_abs().max(600) / 5 * 4).min(AGE_MAX);
        let mut extended =
            sources.map(|it| token::is_extended(it.at("audience").text(), lifetime(it)));
        self.tokens = Tokens {
            issued: now,
            account: self.tokens.account,
            node: host.node_uid,
            renewal: Some(now + period),
            is_short_lived: !extended.all(|is_extended| is_extended),
        };
        host.token_requests.push(self.uid());
    }

    /// Returns when the tokens must be renewed. One that lasts a year waits until a program can
    /// read it.
    pub(super) fn token_renewal(&self, host: &NodeContext) -> Option<Time> {
        let is_read = || host.runtime.pod(self.uid()).is_some_and(|pod| pod.inside().is_some());
        self.tokens
            .renewal
            .filter(|_| self.is_active() && (self.tokens.is_short_lived || is_read()))
    }
}

impl Kubelet {
    /// Returns whether tokens wait for [`Self::bind_tokens`].
    pub fn has_token_requests(&self) -> bool {
        !self.host.token_requests.is_empty()
    }

    /// Binds the newly issued tokens to their service accounts.
    pub fn bind_tokens(&mut self, accounts: &Collection) {
        for uid in std::mem::take(&mut self.host.token_requests) {
            let Some(worker) = self.workers.get_mut(&uid).map(Arc::make_mut) else { continue };
            let key = Key::new(worker.pod.namespace(), &worker.pod.spec.service_account_name);
            worker.tokens.account = accounts.get(&key).map(Object::uid).or(worker.tokens.account);
        }
    }
}

//! kube-webhook-certgen: the Job that stores a certificate for ingress-nginx's admission webhook in
//! a Secret.
//!
//! Models ingress-nginx/images/kube-webhook-certgen. Upstream's second Job patches the certificate
//! into the webhook configuration. That step is omitted, because the certificate is never verified
//! here.

use super::{Addon, Caches, Enqueuer, ProgramContext, ReconcileContext, WorkItem};
use orrery_api::rpc::{Call, Payload, Selection};
use orrery_api::{Key, Resource, Str, Value, base64};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng};

/// Time taken to generate a key.
const KEYGEN_TIME: Duration = Duration::from_millis(400);

/// One run of kube-webhook-certgen, which exits when done.
#[derive(Clone, Debug)]
pub(crate) struct CertGen {
    /// The Secret to create; `None` unless the command is `create`.
    secret: Option<Key>,
    has_generated_key: bool,
    is_done: bool,
}

impl CertGen {
    /// Creates the program for a newly started container.
    pub(crate) fn begin(ctx: &ProgramContext, _: Rng) -> Self {
        let args = ctx.manifest().map(|it| it.args.clone()).unwrap_or_default();
        let creates = args.iter().any(|arg| arg == "create");
        let namespace = ctx.flag("--namespace=").unwrap_or_default();
        let secret = ctx.flag("--secret-name=").filter(|_| creates);
        let secret = secret.map(|name| Key::new(&namespace, &name));
        Self { secret, has_generated_key: false, is_done: false }
    }
}

impl Addon for CertGen {
    fn source(&self) -> Str {
        Str::new_static("kube-webhook-certgen")
    }

    fn watches(&self) -> Vec<Selection> {
        Vec::new()
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Enqueuer<'_>) {}

    fn on_synced(&mut self, _: &Caches, tasks: &mut Enqueuer<'_>) {
        tasks.add(Resource::SECRETS, self.secret.clone().unwrap_or_default());
    }

    fn reconcile(&mut self, _: &WorkItem, work: &mut ReconcileContext<'_>) {
        if !std::mem::replace(&mut self.has_generated_key, true) {
            return work.requeue_after(KEYGEN_TIME);
        }
        match &self.secret {
            Some(key) => work.request(secret(key)),
            None => self.is_done = true,
        }
    }

    fn on_success(&mut self, _: &WorkItem) {
        self.is_done = true;
    }

    fn exit_code(&self) -> Option<i32> {
        self.is_done.then_some(0)
    }
}

/// Returns the request that creates the Secret. Its data is a placeholder; only its existence
/// matters.
fn secret(key: &Key) -> Call {
    let text = |name: &'static str| {
        let text = format!("-----BEGIN {name}-----\n{key}\n-----END {name}-----\n");
        Value::from(base64::encode(text.as_bytes()))
    };
    let names = [("name", Value::from(key.name())), ("namespace", Value::from(key.namespace()))];
    let data = [
        ("ca", text("CERTIFICATE")),
        ("cert", text("CERTIFICATE")),
        ("key", text("EC PRIVATE KEY")),
    ];
    let body = Value::map([
        ("apiVersion", Value::from("v1")),
        ("kind", Value::from("Secret")),
        ("metadata", Value::map(names)),
        ("type", Value::from("Opaque")),
        ("data", Value::map(data)),
    ]);
    let resource = Resource::SECRETS;
    let namespace = Str::from(key.namespace());
    Call::Create { resource, namespace, body: Payload::Text(body) }
}

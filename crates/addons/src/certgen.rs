//! The errand that goes before ingress-nginx: a certificate for its webhook, in a Secret.
//!
//! Models ingress-nginx/images/kube-webhook-certgen. Its second errand writes that certificate
//! into the webhook's configuration. Nobody looks at certificates here, so that is left out.

use super::{Caches, Place, Program, Subject, Tasks, Work};
use orrery_api::rpc::{Call, Payload, Selection};
use orrery_api::{Key, Resource, Str, Value, base64};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng};

/// How long a key takes to be made.
const WORK: Duration = Duration::from_millis(400);

/// An errand, which ends when it is done.
#[derive(Clone, Debug)]
pub struct Errand {
    /// The Secret to be made, if it is for that.
    secret: Option<Key>,
    has_worked: bool,
    is_done: bool,
}

impl Errand {
    /// The errand in a container that has just started.
    pub fn begin(place: &Place, _: Rng) -> Self {
        let words = place.manifest().map(|it| it.args.clone()).unwrap_or_default();
        let creates = words.iter().any(|word| word == "create");
        let namespace = place.flag("--namespace=").unwrap_or_default();
        let secret = place.flag("--secret-name=").filter(|_| creates);
        let secret = secret.map(|name| Key::new(&namespace, &name));
        Self { secret, has_worked: false, is_done: false }
    }
}

impl Program for Errand {
    fn source(&self) -> Str {
        Str::new_static("kube-webhook-certgen")
    }

    fn watches(&self) -> Vec<Selection> {
        Vec::new()
    }

    fn on_change(&mut self, _: &Delta, _: &Caches, _: &mut Tasks<'_>) {}

    fn on_synced(&mut self, _: &Caches, tasks: &mut Tasks<'_>) {
        tasks.add(Resource::SECRETS, self.secret.clone().unwrap_or_default());
    }

    fn look_after(&mut self, _: &Subject, work: &mut Work<'_>) {
        if !std::mem::replace(&mut self.has_worked, true) {
            return work.again_after(WORK);
        }
        match &self.secret {
            Some(key) => work.ask(secret(key)),
            None => self.is_done = true,
        }
    }

    fn on_granted(&mut self, _: &Subject) {
        self.is_done = true;
    }

    fn end(&self) -> Option<i32> {
        self.is_done.then_some(0)
    }
}

/// Makes the Secret, of which nobody looks at more than that it is there.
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
    let (resource, namespace) = (Resource::SECRETS, Str::from(key.namespace()));
    Call::Create { resource, namespace, body: Payload::Text(body) }
}

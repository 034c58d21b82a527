//! One-off GETs of objects that the kubelet does not watch: claims, their volumes and their
//! attachments.
//!
//! Models pkg/kubelet/volumemanager/populator, which fetches them on demand.

use super::given::Reference;
use super::host::{Host, Out, Token};
use orrery_api::rpc::{Answer, Call, Part, Response};
use orrery_api::{Object, Status};
use orrery_sim::{Time, VecMap};

/// The maximum number of cached lookups.
const ANSWERS_MAX: usize = 256;

/// Pending and completed lookups, by ID.
#[derive(Clone, Default, Debug)]
pub struct Lookups {
    all: VecMap<u32, Lookup>,
    last: u32,
}

#[derive(Clone, Debug)]
struct Lookup {
    what: Reference,
    /// The response and its arrival time; `None` while the request is in flight.
    answer: Option<(Time, Result<Object, Status>)>,
}

impl Lookups {
    /// Drops the cached result for an object.
    pub fn forget(&mut self, what: &Reference) {
        self.all.retain(|_, lookup| lookup.what != *what);
    }

    /// Handles the response to a lookup. `response` is `None` if the connection was lost.
    pub fn on_response(&mut self, number: u32, response: Option<&Response>, now: Time) {
        let answer = response.map(|response| match &response.result {
            Ok(Answer::Object(object)) => Ok(object.clone()),
            Ok(_) => Err(Status::unavailable("no object in the response")),
            Err(status) => Err(status.clone()),
        });
        match (self.all.get_mut(&number), answer) {
            (Some(lookup), Some(answer)) => lookup.answer = Some((now, answer)),
            _ => _ = self.all.remove(&number),
        }
    }
}

impl Host {
    /// Returns an object as read at `since` or later. Otherwise sends a GET, unless one is in
    /// flight, and returns `None`.
    pub fn look_up(
        &mut self,
        what: Reference,
        since: Time,
        out: &mut Out,
    ) -> Option<Result<Object, Status>> {
        let known = self.lookups.all.iter().find(|(_, lookup)| lookup.what == what);
        match known {
            Some((_, Lookup { answer: None, .. })) => return None,
            Some((_, Lookup { answer: Some((at, answer)), .. })) if *at >= since => {
                return Some(answer.clone());
            }
            Some((number, _)) => {
                let number = *number;
                self.lookups.all.remove(&number);
            }
            None => {}
        }
        if self.lookups.all.len() >= ANSWERS_MAX {
            self.lookups.all.pop_first();
        }
        self.lookups.last += 1;
        let number = self.lookups.last;
        let (resource, key) = what.clone();
        self.lookups.all.insert(number, Lookup { what, answer: None });
        self.client.call(out, Call::Get { resource, key, part: Part::Main }, Token::Lookup(number));
        None
    }
}

//! The REST client: rate-limits requests and tracks in-flight requests and open watches.

use std::sync::Arc;

use super::Limiter;
use orrery_api::rpc::WatchEvent;
use orrery_api::rpc::{Call, Request, Response, ResponseBody, ToClient, ToServer};
use orrery_api::{List, Status, Str};
use orrery_sim::{Address, Duration, Outbox, Time, VecMap};

/// A client's identity.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Identity {
    /// The authenticated user name.
    pub user: Str,
    /// The user agent.
    pub agent: Str,
}

/// A client of one apiserver or load balancer. It numbers and rate-limits requests, and tags each
/// with a caller-supplied token `T`.
#[derive(Clone, Debug)]
pub struct Client<T> {
    server: Address,
    identity: Arc<Identity>,
    limiter: Limiter,
    next: u32,
    open: VecMap<u32, OpenRequest<T>>,
    /// Requests lost with a connection, kept for resending; `None` if resending is off.
    lost: Option<Vec<(T, Arc<Request>)>>,
}

#[derive(Clone, Debug)]
struct OpenRequest<T> {
    token: T,
    watching: bool,
    /// The time at which the request is or was sent.
    send_at: Time,
    /// The request, kept only if resending is on.
    kept: Option<Arc<Request>>,
}

/// A message from the server, with the token of its request.
#[derive(Clone, Debug)]
pub enum Inbound<T> {
    Response(T, Arc<Response>),
    /// Watch events.
    Events(T, List<WatchEvent>),
    /// The next chunk of a streaming body.
    Text(T, Str),
    /// The end of a watch, with its error status if it failed.
    WatchClosed(T, Option<Arc<Status>>),
}

impl<T: Clone> Client<T> {
    /// Creates a client of `server`, limited to `qps` and `burst`. Clients that share an address
    /// need different request number `space`s.
    pub fn new(server: Address, identity: Identity, (qps, burst): (u32, u32), space: u8) -> Self {
        Self {
            server,
            identity: Arc::new(identity),
            limiter: Limiter::new(qps, burst),
            next: u32::from(space) << 24,
            open: VecMap::new(),
            lost: None,
        }
    }

    /// Keeps each request until its response arrives, for [`Client::send_lost`].
    #[must_use]
    pub fn with_resend(self) -> Self {
        Self { lost: Some(Vec::new()), ..self }
    }

    /// Returns the request number space that `message` belongs to.
    pub fn space_of(message: &ToClient) -> u8 {
        let (ToClient::Response(id, _)
        | ToClient::Events(id, _)
        | ToClient::Frames(id, ..)
        | ToClient::Declining(id, _)
        | ToClient::WatchClosed(id, _)) = message;
        (id >> 24) as u8
    }

    pub fn server(&self) -> Address {
        self.server
    }

    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    /// Sends a call under the client's identity. The response carries `token`.
    pub fn call<M: From<ToServer>, Tm, R>(
        &mut self,
        out: &mut Outbox<M, Tm, R>,
        call: Call,
        token: T,
    ) {
        self.call_after(Duration::ZERO, out, call, token);
    }

    /// Like [`Client::call`], but after `work`, the simulated time to prepare the request.
    pub fn call_after<M: From<ToServer>, Tm, R>(
        &mut self,
        work: Duration,
        out: &mut Outbox<M, Tm, R>,
        call: Call,
        token: T,
    ) {
        let Identity { user, agent } = (*self.identity).clone();
        let request = Request::new(user, agent, call);
        self.send_after(work, out, request, token);
    }

    /// Sends a prebuilt request. The response carries `token`.
    pub fn send<M: From<ToServer>, Tm, R>(
        &mut self,
        out: &mut Outbox<M, Tm, R>,
        request: Request,
        token: T,
    ) {
        self.send_after(Duration::ZERO, out, request, token);
    }

    fn send_after<M: From<ToServer>, Tm, R>(
        &mut self,
        work: Duration,
        out: &mut Outbox<M, Tm, R>,
        request: Request,
        token: T,
    ) {
        let watching =
            matches!(request.call, Call::Watch { .. } | Call::Connect { .. } | Call::Http(_));
        let wait = self.limiter.reserve(out.now() + work);
        let is_throttled = wait > Duration::ZERO;
        let send_at = if is_throttled { out.now() + work + wait } else { out.now() };
        let request = Arc::new(request);
        let kept = self.lost.is_some().then(|| request.clone());
        let id = self.register(OpenRequest { token, watching, send_at, kept });
        let message = ToServer::Request(id, request).into();
        match is_throttled {
            true => out.send_throttled(work + wait, self.server, message),
            false => out.send_after(work, self.server, message),
        }
    }

    /// Matches a message to its request; returns `None` if that request is no longer open.
    pub fn receive(&mut self, message: ToClient) -> Option<Inbound<T>> {
        match message {
            ToClient::Response(id, response) => {
                let open = self.open.get(&id)?;
                let is_streaming = match &response.result {
                    Ok(ResponseBody::Watching) => true,
                    Ok(ResponseBody::Http(http)) => http.streams,
                    _ => false,
                };
                let stays_open = open.watching && is_streaming;
                let token = open.token.clone();
                if !stays_open {
                    self.open.remove(&id);
                }
                Some(Inbound::Response(token, response))
            }
            ToClient::Events(id, events) => {
                self.open.get(&id).map(|open| Inbound::Events(open.token.clone(), events))
            }
            ToClient::Frames(id, _, text) | ToClient::Declining(id, text) => {
                self.open.get(&id).map(|open| Inbound::Text(open.token.clone(), text))
            }
            ToClient::WatchClosed(id, status) => {
                self.open.remove(&id).map(|open| Inbound::WatchClosed(open.token, status))
            }
        }
    }

    /// Handles a connection loss at `now` and returns the tokens of the lost requests and watches,
    /// in request order. Requests still held by the rate limiter go out on the next connection.
    pub fn disconnected(&mut self, now: Time) -> Vec<T> {
        let mut lost = Vec::new();
        let kept = &mut self.lost;
        self.open.retain(|_, open| {
            let is_throttled = open.send_at > now;
            if !is_throttled {
                lost.push(open.token.clone());
                if let (Some(kept), Some(request)) = (kept.as_mut(), open.kept.take()) {
                    kept.push((open.token.clone(), request));
                }
            }
            is_throttled
        });
        lost
    }

    /// Resends the newest `max` lost requests and drops the rest.
    pub fn send_lost<M: From<ToServer>, Tm, R>(&mut self, out: &mut Outbox<M, Tm, R>, max: usize) {
        let lost = self.lost.as_mut().map(std::mem::take).unwrap_or_default();
        let first = lost.len().saturating_sub(max);
        for (token, request) in lost.into_iter().skip(first) {
            self.send(out, Arc::unwrap_or_clone(request), token);
        }
    }

    /// Abandons the requests whose token matches `predicate`. Throttled ones are never sent, and
    /// responses to the others are ignored.
    pub fn abandon<M: From<ToServer>, Tm, R>(
        &mut self,
        out: &mut Outbox<M, Tm, R>,
        predicate: impl Fn(&T) -> bool,
    ) {
        let server = self.server;
        let now = out.now();
        let open = &mut self.open;
        open.retain(|&id, open| {
            let is_abandoned = predicate(&open.token);
            if is_abandoned && (open.watching || open.send_at > now) {
                out.send(server, ToServer::Cancel(id).into());
            }
            !is_abandoned
        });
    }

    /// Ends every open request, as a client does that closes its connection.
    pub fn cancel_all<M: From<ToServer>, Tm, R>(&mut self, out: &mut Outbox<M, Tm, R>) {
        for (id, _) in std::mem::take(&mut self.open) {
            out.send(self.server, ToServer::Cancel(id).into());
        }
    }

    /// Sends stdin to the container process of the first open request whose token matches
    /// `predicate`.
    pub fn send_stdin<M: From<ToServer>, Tm, R>(
        &self,
        out: &mut Outbox<M, Tm, R>,
        predicate: impl Fn(&T) -> bool,
        text: &str,
    ) {
        if let Some((&id, _)) = self.open.iter().find(|(_, open)| predicate(&open.token)) {
            out.send(self.server, ToServer::Input(id, text.into()).into());
        }
    }

    /// Returns the number of open requests and watches.
    pub fn open_len(&self) -> usize {
        self.open.len()
    }

    fn register(&mut self, open: OpenRequest<T>) -> u32 {
        let id = self.next;
        // The counter wraps within its space.
        self.next = (id & 0xff00_0000) | (id.wrapping_add(1) & 0x00ff_ffff);
        self.open.insert(id, open);
        id
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::Resource;
    use orrery_api::rpc::Selection;
    use orrery_sim::{Effect, RecordId};

    type Out = Outbox<ToServer, (), ()>;

    fn open(out: &mut Out, millis: u64) {
        out.open(Time::from_secs(1) + Duration::from_millis(millis), RecordId(1));
    }

    /// Drains the outbox into (message kind, request number, throttling delay in ms).
    fn sent(out: &mut Out) -> Vec<(&'static str, u32, Option<u128>)> {
        let messages = out.drain().map(|effect| match effect {
            Effect::Send { message, after, throttled, .. } => match message {
                ToServer::Request(id, _) => ("ask", id, throttled.then_some(after.as_millis())),
                ToServer::Cancel(id) => ("cancel", id, None),
                ToServer::Input(id, _) => ("say", id, None),
            },
            _ => panic!("a client only sends"),
        });
        messages.collect()
    }

    #[test]
    fn lost_requests_are_resent_when_enabled() {
        let identity = Identity::component("c");
        let mut client = Client::new(Address::default(), identity, (10, 9), 0).with_resend();
        let mut out = Out::new();
        let list = || Call::List(Selection::all(Resource::PODS));
        open(&mut out, 0);
        ["a", "b", "c"].into_iter().for_each(|token| client.call(&mut out, list(), token));
        assert_eq!(sent(&mut out).len(), 3);
        assert_eq!(client.disconnected(out.now()), ["a", "b", "c"]);
        open(&mut out, 100);
        client.send_lost(&mut out, 2);
        assert_eq!(sent(&mut out), [("ask", 3, None), ("ask", 4, None)]);
        client.send_lost(&mut out, 2);
        assert_eq!(sent(&mut out), []);
    }

    #[test]
    fn throttled_requests_survive_a_disconnect_but_not_abandon() {
        let mut client = Client::new(Address::default(), Identity::component("c"), (10, 2), 0);
        let mut out = Out::new();
        let list = || Call::List(Selection::all(Resource::PODS));
        open(&mut out, 0);
        ["a", "b", "c", "d"].into_iter().for_each(|token| client.call(&mut out, list(), token));
        let waits = [("ask", 0, None), ("ask", 1, None), ("ask", 2, Some(100))];
        assert_eq!(sent(&mut out)[..3], waits);
        assert_eq!(client.disconnected(out.now()), ["a", "b"]);
        open(&mut out, 150);
        client.abandon(&mut out, |_| true);
        assert_eq!(sent(&mut out), [("cancel", 3, None)], "the other was sent");
        assert_eq!(client.open_len(), 0);
    }
}

//! A test harness: an apiserver with its own store and a synchronous request API.

use std::sync::Arc;

use super::{Apiserver, Input, Message, Out, Settings, Stored, Timer};
use orrery_api::rpc::*;
use orrery_api::{HttpRequest, Key, Object, Resource, Status, Str};
use orrery_etcd::mvcc::{EventList, Store};
use orrery_etcd::rpc as etcd;
use orrery_sim::{Address, Duration, Effect, HostId, RecordId, Rng, Time, VecMap};

const ETCD: Address = Address::new(HostId(0), 2379);
const CLIENT: Address = Address::new(HostId(1), 4000);

/// An apiserver and a store that responds immediately.
pub(crate) struct TestServer {
    pub apiserver: Apiserver,
    store: Store<Stored>,
    now: Time,
    last_id: u32,
    received: Vec<ToClient>,
    timers: VecMap<(Time, usize), Timer>,
    inputs: Vec<Input>,
    timers_set: usize,
}

impl TestServer {
    /// Creates a bootstrapped server with a `default` service account in namespace `default`.
    pub(crate) fn new() -> Self {
        let settings = Settings::new(ETCD, Arc::from([Str::new_static("192.168.1.1")]));
        let mut server = Self {
            apiserver: Apiserver::new(settings, Rng::new(7)),
            store: Store::new(),
            now: Time::from_micros(0),
            last_id: 0,
            received: Vec::new(),
            timers: VecMap::new(),
            inputs: vec![Input::Start],
            timers_set: 0,
        };
        server.run();
        server.advance(2);
        let account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}";
        server.create(account).expect("the default namespace exists");
        server
    }

    /// Restarts the apiserver, keeping the store.
    pub(crate) fn restart(&mut self) {
        let settings = Settings::new(ETCD, Arc::from([Str::new_static("192.168.1.1")]));
        self.apiserver = Apiserver::new(settings, Rng::new(8));
        self.timers.clear();
        self.inputs.push(Input::Start);
        self.run();
    }

    /// Reports a lost etcd connection and returns the number of pending reconnect timers.
    pub(crate) fn disconnect_etcd(&mut self) -> usize {
        self.inputs.push(Input::Disconnected(ETCD));
        self.run();
        self.timers.values().filter(|timer| **timer == Timer::Reconnect).count()
    }

    /// Advances time by `secs` seconds, firing timers.
    pub(crate) fn advance(&mut self, secs: u64) {
        let end = self.now + Duration::from_secs(secs);
        while let Some((&(at, number), _)) = self.timers.iter().next()
            && at <= end
        {
            self.now = self.now.max(at);
            let timer = self.timers.remove(&(at, number)).expect("the timer was just found");
            self.inputs.push(Input::Timer(timer));
            self.run();
        }
        self.now = end;
    }

    /// Sends a call as the administrator.
    pub(crate) fn call(&mut self, call: Call) -> Result<ResponseBody, Status> {
        self.request(request(call)).result
    }

    /// Sends a request and waits up to ten seconds for the response.
    pub(crate) fn request(&mut self, request: Request) -> Response {
        self.last_id += 1;
        let outgoing = ToServer::Request(self.last_id, Arc::new(request));
        self.inputs.push(Input::Client(CLIENT, outgoing));
        self.run();
        for _ in 0..100 {
            let received = self.received.iter().find_map(|message| match message {
                ToClient::Response(id, response) if *id == self.last_id => Some(response.clone()),
                _ => None,
            });
            if let Some(response) = received {
                return (*response).clone();
            }
            self.now += Duration::from_millis(100);
            self.advance(0);
        }
        panic!("no response within ten seconds");
    }

    /// Sends all requests at once and returns the status codes received within ten seconds.
    pub(crate) fn flood(&mut self, requests: Vec<Request>) -> Vec<u16> {
        let first = self.last_id + 1;
        for request in requests {
            self.last_id += 1;
            let outgoing = ToServer::Request(self.last_id, Arc::new(request));
            self.inputs.push(Input::Client(CLIENT, outgoing));
        }
        self.run();
        self.advance(10);
        let code = |message: &ToClient| match message {
            ToClient::Response(id, response) if *id >= first => Some(match &response.result {
                Ok(ResponseBody::Http(page)) => page.code,
                Ok(_) => 200,
                Err(status) => status.code,
            }),
            _ => None,
        };
        self.received.iter().filter_map(code).collect()
    }

    /// Sends an HTTP GET with the given `Accept` header. Returns the status code and the body,
    /// including the frames streamed within `secs` seconds.
    pub(crate) fn stream(&mut self, target: &str, accept: &str, secs: u64) -> (u16, String) {
        let headers = vec![("accept".into(), accept.into())];
        let http = HttpRequest { headers, ..HttpRequest::get(target) };
        let response = self.request(request(Call::Http(http.into())));
        let Ok(ResponseBody::Http(body)) = response.result else { panic!("{response:?}") };
        self.advance(secs);
        let frames = self.received.iter().filter_map(|message| match message {
            ToClient::Frames(id, _, text) if *id == self.last_id => Some(text.as_str()),
            _ => None,
        });
        (body.code, body.body.to_string() + &frames.collect::<String>())
    }

    /// Creates the object in a YAML manifest; the namespace defaults to `default`.
    pub(crate) fn create(&mut self, text: &str) -> Result<Object, Status> {
        self.request(self.create_request(text)).result.map(object)
    }

    /// Builds the create request for a YAML manifest.
    pub(crate) fn create_request(&self, text: &str) -> Request {
        let value = orrery_testkit::document(text);
        let version = value.at("apiVersion").text();
        let kind = value.at("kind").text();
        let built_in = Resource::of_kind(version, kind);
        let resource = built_in.or_else(|| self.served(version, kind)).expect("the kind is served");
        let namespace = match value.at_path(&["metadata", "namespace"]).text() {
            _ if !resource.info().namespaced => "",
            "" => "default",
            namespace => namespace,
        };
        let namespace = namespace.into();
        request(Call::Create { resource, namespace, body: Payload::Text(value) })
    }

    /// Returns the served custom resource of a kind.
    pub(crate) fn served(&self, api_version: &str, kind: &str) -> Option<Resource> {
        let served = super::custom::served(&self.apiserver.cache);
        let mut resources = served.iter().map(|served| served.resource);
        resources.find(|r| r.api_version() == api_version && r.info().kind == kind)
    }

    /// Gets an object, or returns `None` on any error.
    pub(crate) fn get(
        &mut self,
        resource: Resource,
        namespace: &str,
        name: &str,
    ) -> Option<Object> {
        let key = Key::new(namespace, name);
        self.call(Call::Get { resource, key, part: Part::Main }).ok().map(object)
    }

    /// Compacts the store to its current revision.
    pub(crate) fn compact(&mut self) {
        self.store.compact(self.store.revision()).expect("there is history to compact");
    }

    fn run(&mut self) {
        while !self.inputs.is_empty() {
            let input = self.inputs.remove(0);
            let mut out = Out::new();
            out.open(self.now, RecordId(1));
            self.apiserver.handle(input, &mut out);
            for effect in out.drain().collect::<Vec<_>>() {
                match effect {
                    Effect::Send { message: Message::Store(id, request), .. } => {
                        self.serve(id, &request);
                    }
                    Effect::Send { message: Message::Client(message), .. } => {
                        self.received.push(message)
                    }
                    Effect::Timer { at, token, .. } => {
                        self.timers_set += 1;
                        self.timers.insert((at, self.timers_set), token);
                    }
                    _ => {}
                }
            }
        }
    }

    /// Executes an etcd request against the store.
    fn serve(&mut self, id: u32, request: &etcd::Request<Stored>) {
        let mut events = EventList::default();
        let result = match request {
            etcd::Request::Range { range, revision, limit, .. } => self
                .store
                .range(range, *revision, *limit)
                .map(etcd::Reply::Ranged)
                .map_err(etcd::Error::Range),
            etcd::Request::Txn(txn) => {
                let (result, done) = self.store.apply(txn).expect("the transaction is valid");
                events = done;
                Ok(etcd::Reply::Txn(result))
            }
            etcd::Request::LeaseGrant { ttl_secs } => {
                Ok(etcd::Reply::Granted { id: 1, ttl_secs: *ttl_secs })
            }
            _ => Ok(etcd::Reply::Watching),
        };
        let revision = self.store.revision();
        let response = etcd::Response { cluster: 1, member: 1, term: 1, revision, result };
        self.inputs.push(Input::Events(Ok(etcd::Events { events, revision })));
        self.inputs.push(Input::Response(id, Box::new(response)));
    }
}

/// Builds a request from the administrator.
pub(crate) fn request(call: Call) -> Request {
    let field_validation = FieldValidation::Warn;
    Request { field_validation, ..Request::new("kubernetes-admin".into(), "kubectl".into(), call) }
}

/// Unwraps the object in a response body.
pub(crate) fn object(body: ResponseBody) -> Object {
    match body {
        ResponseBody::Object(object) => object,
        other => panic!("{other:?} is not an object"),
    }
}

//! Admission webhook calls, sent over the network to the nodes of the webhook pods.
//!
//! Departure: no simulated program handles AdmissionReviews. An unknown program that listens on its
//! declared port is treated as a webhook that allows everything and mutates nothing; a known web
//! server fails because it has no TLS. Certificates are not verified.

use crate::connect::{SILENCE, Target, to_pod};
use crate::jobs::{Job, Stage};
use crate::plan::{Callee, Question};
use crate::{Apiserver, Message, Out, Timer};
use orrery_api::rpc::{FromNode, ToNode};
use orrery_api::{HttpRequest, HttpResponse, Object, ProxyOptions, Str};
use orrery_sim::{Address, Time};

/// An outstanding webhook call.
#[derive(Clone, Debug)]
pub struct Pending {
    /// The ID of the waiting request.
    job: u32,
    webhook: Str,
    node: Address,
    host: String,
    since: Time,
}

impl Apiserver {
    /// Calls webhooks for a request, which resumes when all have responded or failed.
    pub(crate) fn ask_webhooks(
        &mut self,
        mut job: Job,
        current: Option<Object>,
        questions: Vec<Question>,
        out: &mut Out,
    ) {
        job.stage = Stage::Asked(current);
        let job = self.keep(job);
        for Question { webhook, callee, host, path, timeout } in questions {
            let (node, request) = match self.whom(callee, path) {
                Some(Target { node, request, .. }) => (self.kubelet_of(&node), request),
                None => {
                    let why = format!("dial tcp {host}: connect: connection refused");
                    self.note_answer(job, webhook, Err(why));
                    continue;
                }
            };
            let Some(node) = node else {
                let why = format!("dial tcp {host}: connect: no route to host");
                self.note_answer(job, webhook, Err(why));
                continue;
            };
            let number = self.number();
            self.asked.insert(number, Pending { job, webhook, node, host, since: out.now() });
            let ask = Message::Node(ToNode::Ask(number, request.into()));
            out.send_after(self.settings.costs.read, node, ask);
            out.timer(timeout, Timer::Webhook(number));
        }
        self.go_on(job, out);
    }

    /// Picks the pod that serves a webhook backend, if there is one.
    fn whom(&mut self, callee: Callee, path: String) -> Option<Target> {
        let request =
            HttpRequest { method: "POST".into(), path: path.into(), ..HttpRequest::default() };
        let options = ProxyOptions { request: request.into(), ..ProxyOptions::default() };
        match callee {
            Callee::Service(key, port) => self.endpoint(&key, &port, &options).ok(),
            Callee::Pod(key, port) => {
                let pod = self.pod(&key).ok()?.get::<orrery_api::types::Pod>()?;
                let (node, ip) = (pod.spec.node_name.clone(), pod.status.pod_ip.clone());
                Some(to_pod(node, key, &ip, port, &options))
            }
        }
    }

    /// Handles a node's message if it responds to a webhook call; otherwise returns the message.
    pub(crate) fn hear_webhook(&mut self, message: FromNode, out: &mut Out) -> Option<FromNode> {
        let (number, answer) = match &message {
            FromNode::Answer(number, answer) => (*number, Some(answer)),
            FromNode::Refused(number) | FromNode::End(number) => (*number, None),
            FromNode::More(..) => return Some(message),
        };
        let Some(pending) = self.asked.remove(&number) else { return Some(message) };
        let result = match answer {
            Some(answer) if speaks_plainly(answer) => {
                Err("http: server gave HTTP response to HTTPS client".to_owned())
            }
            Some(answer) if answer.code < 400 => Ok(()),
            _ => Err(format!("dial tcp {}: connect: connection refused", pending.host)),
        };
        self.note_answer(pending.job, pending.webhook, result);
        self.go_on(pending.job, out);
        None
    }

    /// Fails a webhook call whose timeout has expired.
    pub(crate) fn give_up_webhook(&mut self, number: u32, out: &mut Out) {
        let Some(pending) = self.asked.remove(&number) else { return };
        out.send(pending.node, Message::Node(ToNode::Cancel(number)));
        let why = "context deadline exceeded".to_owned();
        self.note_answer(pending.job, pending.webhook, Err(why));
        self.go_on(pending.job, out);
    }

    /// Fails the calls to a node whose connection was refused or broke. Calls older than `SILENCE`
    /// are left to their own timeout.
    pub(crate) fn lose_webhooks(&mut self, node: Address, out: &mut Out) {
        let is_refused = |one: &Pending| one.node == node && out.now().since(one.since) < SILENCE;
        let lost = self.asked.iter().filter(|(_, one)| is_refused(one)).map(|(number, _)| *number);
        for number in lost.collect::<Vec<_>>() {
            self.hear_webhook(FromNode::Refused(number), out);
        }
    }

    fn note_answer(&mut self, job: u32, webhook: Str, result: Result<(), String>) {
        if let Some(job) = self.jobs.get_mut(&job) {
            job.answered.push((webhook, result));
        }
    }

    /// Resumes a request once it has no outstanding webhook calls.
    fn go_on(&mut self, number: u32, out: &mut Out) {
        if self.asked.values().any(|pending| pending.job == number) {
            return;
        }
        let Some(mut job) = self.jobs.remove(&number) else { return };
        if let Stage::Asked(current) = std::mem::replace(&mut job.stage, Stage::New) {
            self.write(job, current, false, out);
        }
    }
}

/// Returns whether a response comes from a plain HTTP server, which treats a TLS handshake as a bad
/// request.
fn speaks_plainly(answer: &HttpResponse) -> bool {
    answer.media_type == "text/html"
}

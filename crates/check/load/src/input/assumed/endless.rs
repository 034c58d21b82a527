//! Finds out whether a container's command ever ends, by running it alone.
//!
//! It may wait for a file or an answer of its neighbor's, so it runs twice: alone with empty
//! volumes, and with every file that it names and an answer to every request.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::sync::Arc;

use super::Container;
use crate::input::item::command_words;
use crate::input::{Input, Item};
use orrery_api::{HttpResponse, Str, Value};
use orrery_images::{ContainerConfig, Decline, Disks, PodProcesses, base_name};
use orrery_userland::net::{NetRequest, NetResult};

/// The number of times that a command wakes, after which it counts as endless.
const WAKINGS_MAX: usize = 5000;
/// The most words of a command that are taken for files.
const WORDS_MAX: usize = 200;

/// Returns whether a command never ends; `None` if it is a server, or is not fully simulated.
pub(in crate::input) fn is_endless(input: &Input, item: &Item, spec: &Value) -> Option<bool> {
    let container = Container { input, item, spec };
    let script = container.program();
    if command_words(spec).is_empty() {
        return Some(false);
    }
    let mounts = spec.at("volumeMounts").items().iter().map(|it| it.at("mountPath").text());
    let mounts: Vec<&str> = mounts.map(|it| it.trim_end_matches('/')).collect();
    let empty = mounts.iter().map(|it| format!("{it}/.keep"));
    let words: BTreeSet<&str> = script.words().filter(|it| !base_name(it).is_empty()).collect();
    let text: String = words.iter().flat_map(|it| [it, "\n"]).collect();
    let within = |mount: &str, word: &str| match word.starts_with(&format!("{mount}/")) {
        true => word.to_owned(),
        false => format!("{mount}/{}", base_name(word)),
    };
    let named = mounts
        .iter()
        .flat_map(|mount| words.iter().take(WORDS_MAX).map(move |word| within(mount, word)));
    // Each file holds the script's words, and so any that the script looks for in it.
    let file = |path: String| (Str::from(path), Str::from(&text));
    Some(
        container.runs_on(empty.map(file).collect(), None)?
            && container.runs_on(named.map(file).collect(), Some(&text))?,
    )
}

/// Answers a request with a body, or refuses it. Returns `None` for any other kind of call.
fn answer(request: &NetRequest, body: Option<&str>) -> Option<NetResult> {
    let server = Ipv4Addr::LOCALHOST;
    match (request, body) {
        (NetRequest::Http(_) | NetRequest::Reach(_), None) => Some(NetResult::Refused(server)),
        (NetRequest::Reach(_), Some(_)) => Some(NetResult::Reached(server)),
        (NetRequest::Http(_), Some(body)) => {
            let response = HttpResponse::new(200, "text/plain", body);
            Some(NetResult::Response(server, Arc::new(response)))
        }
        _ => None,
    }
}

impl Container<'_> {
    fn runs_on(&self, files: Vec<(Str, Str)>, body: Option<&str>) -> Option<bool> {
        let name = self.name();
        let config = ContainerConfig {
            name: name.into(),
            image: self.image(),
            env: self.known_env(),
            files,
            // On a shared network, a request to localhost leaves the container.
            host_ports: Some(Vec::new()),
            ..ContainerConfig::default()
        };
        let argv: Vec<Str> = command_words(self.spec).into_iter().map(Str::from).collect();
        let mut processes = PodProcesses::default();
        let mut disks = Disks::default();
        processes.begin(0, config, &argv, &orrery_userland::Input::Null, &mut disks).ok()?;
        for _ in 0..WAKINGS_MAX {
            let calls = processes.take_calls();
            for call in &calls {
                processes.complete_call(call, &answer(&call.want, body)?, &mut disks);
            }
            match processes.next_event() {
                Some(next) => processes.advance(next, &mut disks),
                None if calls.is_empty() => break,
                None => {}
            }
        }
        let mut log = processes.log(name, 0)?.iter();
        // The real image may have a program that the simulated one lacks.
        let is_declined = log.any(|it| {
            matches!(it.decline, Some(Decline::Program | Decline::Request))
                || matches!(it.cause.as_deref(), Some(orrery_images::Cause::UnknownProgram(_)))
        });
        // A neighbor may tell a server to stop.
        let is_server = processes.ports().next().is_some();
        (!is_declined && !is_server).then(|| processes.is_running(name))
    }
}

//! The DNS queries and the connections of pods and of the terminal.

use orrery_addons::{RecordKind, RoutingVerdict};
use orrery_api::{Key, Object, Resource};
use orrery_cluster::{CallError, DnsQuery, Hop, Record, Session};
use orrery_network_policy::{Refusal, Way};
use orrery_sim::{RecordId, SharedSort};
use orrery_view::close_up::Diagram;
use orrery_view::close_up::sequence::{Exchange, Outcome, Party};
use orrery_view::masters::PodMark;
use orrery_view::owners::SYSTEM_COLOUR;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::is_system;
use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use super::timeline::short_name;
use super::window::Window;
use crate::close_up::Source;
use crate::map::picture::objects_with_prefix;
use crate::network::calls::{Call, Calls};

pub(super) fn of(
    source: Source<'_>,
    diagram: &Diagram,
    window: &Window<'_>,
    calls: &Calls,
    verdicts: &[RecordId],
) -> Vec<Exchange> {
    let cluster = source.cluster();
    let has_queries = diagram.has("dns");
    let is_users = |pod: &Key| !is_system(pod.namespace(), pod.name());
    let queries = cluster.dns_queries().filter(|it| it.before >= window.record && has_queries);
    let mut all: Vec<Exchange> =
        queries.filter(|it| is_users(&it.client)).map(|it| query(source, it)).collect();
    let own = calls.all().filter(|(id, _)| *id >= window.record).map(|(_, call)| call);
    let connections = own.filter_map(|it| connection(source, it, verdicts));
    // The queries say more of a failed lookup, unless a policy has stopped them.
    let is_told = |it: &Exchange| {
        has_queries && it.to == Party::Dns && !matches!(it.outcome, Outcome::Blocked { .. })
    };
    all.extend(connections.filter(|it| !is_told(it)));
    let is_blocked =
        |it: &&Exchange| it.to == Party::Dns && matches!(it.outcome, Outcome::Blocked { .. });
    let blocked: Vec<Party> = all.iter().filter(is_blocked).map(|it| it.from.clone()).collect();
    all.retain(|it| {
        it.to != Party::Dns || it.outcome != Outcome::Unanswered || !blocked.contains(&it.from)
    });
    all.shared_sort_by_key(|it| it.record);
    let mut kept: Vec<Exchange> = Vec::new();
    for new in all {
        // Two commands may ask a pod for different paths, which no hop names.
        let timeline = source.cx.session.timeline();
        let mut starts = window.commands.iter().rev().map(|it| timeline.first_at(it.at.position).0);
        let command = starts.find(|it| *it <= new.record).unwrap_or(0);
        let is_like = |old: &&mut Exchange| {
            old.record >= command
                && **old == Exchange { record: old.record, count: old.count, ..new.clone() }
        };
        match kept.iter_mut().find(is_like) {
            Some(old) => old.count += 1,
            None => kept.push(new),
        }
    }
    kept
}

fn exchange(record: u64, [from, to]: [Party; 2], request: SmolStr, outcome: Outcome) -> Exchange {
    let message = SmolStr::default();
    Exchange { record, from, to, is_reaction: false, request, outcome, message, count: 1 }
}

fn query(source: Source<'_>, query: &DnsQuery) -> Exchange {
    let outcome = match (query.address, query.code) {
        (Some(address), _) => Outcome::Answered(address.to_smolstr()),
        (None, Some(code)) => Outcome::Refused(code.to_smolstr()),
        (None, None) => Outcome::Unanswered,
    };
    let name = format_smolstr!("{}?", query.name.trim_end_matches('.'));
    exchange(query.before.0, [pod(source, &query.client), Party::Dns], name, outcome)
}

/// Returns a pod as a party. A hop names no namespace, so that may be empty.
fn pod(source: Source<'_>, key: &Key) -> Party {
    let is_meant =
        |it: &Object| it.name() == key.name() && ["", it.namespace()].contains(&key.namespace());
    let Some(object) =
        objects_with_prefix(source.cx.pictures.keys(), Resource::PODS, "").find(is_meant)
    else {
        let look = PodDisplayState::Unknown;
        return Party::Pod(
            PodMark { name: key.name().into(), slot: SYSTEM_COLOUR, look },
            SmolStr::default(),
        );
    };
    Party::Pod(
        PodMark { name: short_name(source, &object), ..source.mark(&object) },
        object.namespace().into(),
    )
}

pub(super) fn needs(record: &Record, _: &Session) -> bool {
    matches!(record, Record::Addon(_, it) if matches!(it.kind, RecordKind::Served(_)))
}

/// Returns what an Ingress controller or a Gateway has made of a request between two records.
fn routing(
    source: Source<'_>,
    verdicts: &[RecordId],
    pod: &str,
    [first, last]: [RecordId; 2],
) -> Option<String> {
    let later = verdicts[verdicts.partition_point(|id| *id < first)..].iter();
    later.take_while(|id| **id <= last).find_map(|id| {
        let Record::Addon(_, record) = &source.cx.session.timeline().get(*id)?.payload else {
            return None;
        };
        let RecordKind::Served(verdict) = &record.kind else { return None };
        let words = match verdict {
            RoutingVerdict::Routed(rule, _, to) => format!("{} → {rule}", &to[to.find('/')?..]),
            RoutingVerdict::NoHost(_, host) if !host.is_empty() => format!("Host: {host}"),
            RoutingVerdict::NoPath(_, host, path) => format!("{host}{path}"),
            _ => return None,
        };
        (record.pod.name() == pod).then_some(words)
    })
}

fn connection(source: Source<'_>, call: &Call, verdicts: &[RecordId]) -> Option<Exchange> {
    let cluster = source.cluster();
    let hops = &call.hops[..call.hops.partition_point(|it| it.record < cluster.next_record())];
    let last = hops.last()?;
    let from = match &call.caller {
        Some(key) => pod(source, key),
        None if call.host == cluster.topology().user_host() => Party::You,
        None => Party::Host(cluster.topology().name(call.host).clone()),
    };
    let reached = hops.iter().find_map(|it| match &*it.hop {
        Hop::Reached(name, port) => Some((name, *port)),
        _ => None,
    });
    // No hop tells whether the TLS handshake with an API server has failed.
    let is_of_api = reached.is_some_and(|(name, _)| name == "kube-apiserver");
    if is_of_api && matches!(*last.hop, Hop::Reached(..)) {
        return None;
    }
    let server = reached.map(|(name, _)| match is_of_api {
        true => Party::Apiserver,
        false => pod(source, &Key::new("", name)),
    });
    let name = hops.iter().find_map(|it| match &*it.hop {
        Hop::Found(name, _) => Some(name.as_str()),
        _ => None,
    });
    let dialed = hops.iter().find_map(|it| cluster.way_ending_with(it.record)).map(|it| it.dialed);
    let mut request = match (name, dialed) {
        (Some(name), Some(dialed)) => format!("{name}:{}", dialed.port()),
        (Some(name), None) => name.to_owned(),
        (None, dialed) => dialed.map(|it| it.to_string()).unwrap_or_default(),
    };
    if let Some((_, port)) = reached.filter(|it| dialed.is_some_and(|own| own.port() != it.1)) {
        request = format!("{request} → :{port}");
    }
    let span = [hops[0].record, last.record];
    let routed = reached.and_then(|(pod, _)| routing(source, verdicts, pod, span));
    request = routed.unwrap_or(request);
    let (to, outcome) = match &*last.hop {
        // A protocol other than HTTP has no status.
        Hop::Answered(_, 0) | Hop::Reached(..) => (server?, Outcome::Connected),
        Hop::Answered(_, code @ ..400) => (server?, Outcome::Answered(code.to_smolstr())),
        Hop::Answered(_, code) => (server?, Outcome::Refused(code.to_smolstr())),
        Hop::Failed(error) => {
            let (to, outcome) = failure(source, error);
            let address = || Party::Host(name.map_or(request.as_str(), |it| it).into());
            (server.or(to).unwrap_or_else(address), outcome)
        }
        Hop::Found(..) | Hop::Rule(_) => return None,
    };
    if to == Party::Dns {
        request = "DNS".to_owned();
    }
    (from != to).then(|| exchange(hops[0].record.0, [from, to], request.into(), outcome))
}

/// Returns where a call has ended, if the error says so, and how.
fn failure(source: Source<'_>, error: &CallError) -> (Option<Party>, Outcome) {
    use CallError as Error;
    let blocked = |refusal: &Refusal| match source.cx.hides_causes {
        true => Outcome::Unanswered,
        false => Outcome::Blocked {
            policies: refusal.policies.iter().map(Key::name).collect::<Vec<_>>().join(", ").into(),
            is_egress: refusal.way == Way::OutOf,
        },
    };
    match error {
        Error::Policy(refusal) => {
            ((refusal.way == Way::Into).then(|| pod(source, &refusal.pod)), blocked(refusal))
        }
        Error::NoDnsFor(refusal) => (Some(Party::Dns), blocked(refusal)),
        Error::NoDns => (Some(Party::Dns), Outcome::Unanswered),
        Error::NoService(..)
        | Error::Elsewhere(..)
        | Error::Nameless(_)
        | Error::NoSuchMember(..) => (Some(Party::Dns), Outcome::Refused("NXDOMAIN".into())),
        Error::NoSelector(name)
        | Error::NoPods(name, _)
        | Error::NotReady(name, _)
        | Error::NoneReady(name, _) => (Some(Party::Service(name.clone())), Outcome::Closed),
        Error::NoPort(name, ..) => (Some(Party::Service(name.clone())), Outcome::Unanswered),
        Error::Closed(_, name)
        | Error::Starting(_, name)
        | Error::Terminating(_, name)
        | Error::ContainerDown(name) => (Some(pod(source, &Key::new("", name))), Outcome::Closed),
        Error::ClosedAt(_, ip) => (Some(Party::Host(ip.to_smolstr())), Outcome::Closed),
        Error::Inside(ip)
        | Error::NoPodAt(ip)
        | Error::NoServiceAt(ip)
        | Error::NoMachineAt(ip) => (Some(Party::Host(ip.to_smolstr())), Outcome::Unanswered),
        _ => (None, Outcome::Unanswered),
    }
}

//! The inspector view of an in-flight or delivered message.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use crate::names::{address_location, instant};
use crate::{events, flight};
use orrery_cluster::{Cluster, Payload, PayloadSummary, Record, Summary};
use orrery_etcd::raft::{Context, Entry, MessageType};
use orrery_i18n::raft_terms as terms;
use orrery_network::Packet;
use orrery_sim::{RecordId, Time};
use orrery_view::inspector::{Field, InspectorView, Value};
use orrery_view::raft::MessageView;
use orrery_view::subject::{Location, MessageId, Subject};

use super::{InspectContext, causes, empty_view, field, summary, text};

pub(super) fn view(ctx: InspectContext<'_>, id: MessageId) -> InspectorView {
    let found = match id {
        MessageId::UnderWay(number) => in_flight(ctx, number),
        MessageId::Arrived(record) => delivered(ctx, RecordId(record)),
    };
    let subject = Subject::Message(id);
    match found {
        Some(view) => InspectorView { subject, ..view },
        None => InspectorView { gone: true, ..empty_view(subject, "message", "Message", "") },
    }
}

fn in_flight(ctx: InspectContext<'_>, number: u64) -> Option<InspectorView> {
    let cluster = ctx.session.cluster();
    let packet = flight::find(cluster, number)?;
    let summary =
        Summary { from: packet.from, to: packet.to, said: PayloadSummary::of(&packet.payload) };
    let mut fields = common_fields(cluster, &summary);
    fields.push(field("Transport", text(format!("{:?}", packet.via))));
    Some(InspectorView {
        message: raft_message(cluster, packet, flight::arrival(cluster, number)),
        ..build_view(ctx, &summary, fields, packet.cause)
    })
}

/// Returns the view of a delivered or lost message. Its record has less detail than the packet, but
/// has the arrival time.
fn delivered(ctx: InspectContext<'_>, id: RecordId) -> Option<InspectorView> {
    let cluster = ctx.session.cluster();
    let record = ctx.session.timeline().get(id)?;
    let (summary, end) = match &record.payload {
        Record::Message(summary) => (summary, "Arrived"),
        Record::Lost(summary) => (summary, "Lost"),
        _ => return None,
    };
    let mut fields = common_fields(cluster, summary);
    let when = orrery_view::format::instant(instant(cluster, record.time));
    fields.push(field(end, text(when)));
    Some(build_view(ctx, summary, fields, id))
}

/// Returns the sender, receiver and content fields.
fn common_fields(cluster: &Cluster, summary: &Summary) -> Vec<Field> {
    let end = |address| {
        let location: Location = address_location(address, cluster.topology());
        Value::Link(location.label().into(), location.into())
    };
    vec![
        field("From", end(summary.from)),
        field("To", end(summary.to)),
        field("Content", text(summary.said.to_string())),
    ]
}

fn build_view(
    ctx: InspectContext<'_>,
    summary: &Summary,
    fields: Vec<Field>,
    cause: RecordId,
) -> InspectorView {
    InspectorView {
        causes: causes::chain(ctx, cause),
        summary: vec![summary::section("", fields)],
        ..empty_view(
            Subject::Message(MessageId::Arrived(cause.0)),
            &events::label(&summary.said),
            "Message",
            "",
        )
    }
}

/// Returns the fields of a Raft message, under etcd's names.
fn raft_message(
    cluster: &Cluster,
    packet: &Packet<Payload>,
    arrives: Option<Time>,
) -> Option<MessageView> {
    let Payload::Peer(peer) = &packet.payload else { return None };
    let message = &peer.message;
    let name = |host| cluster.topology().name(host).clone();
    let mut fields = vec![
        ("type", message.kind.to_smolstr(), terms::TYPE),
        ("from", format_smolstr!("{:x} ({})", message.from, name(packet.from.host)), terms::FROM),
        ("to", format_smolstr!("{:x} ({})", message.to, name(packet.to.host)), terms::TO),
        ("term", message.term.to_smolstr(), terms::TERM),
    ];
    let has_log_position = matches!(
        message.kind,
        MessageType::MsgApp
            | MessageType::MsgVote
            | MessageType::MsgPreVote
            | MessageType::MsgAppResp
    );
    if has_log_position {
        fields.push(("logTerm", message.log_term.to_smolstr(), terms::LOG_TERM));
        fields.push(("index", message.index.to_smolstr(), terms::INDEX));
    }
    if matches!(message.kind, MessageType::MsgApp | MessageType::MsgProp) {
        let entry = |entry: &Entry<_>| format!("{}/{}", entry.term, entry.index);
        let entries: Vec<String> = message.entries.iter().map(entry).collect();
        fields.push(("entries", format_smolstr!("[{}]", entries.join(" ")), terms::ENTRIES));
    }
    if matches!(message.kind, MessageType::MsgApp | MessageType::MsgHeartbeat) {
        fields.push(("commit", message.commit.to_smolstr(), terms::COMMIT));
    }
    if message.kind.promises() {
        fields.push(("reject", message.reject.to_smolstr(), terms::REJECT));
    }
    if message.reject && message.kind == MessageType::MsgAppResp {
        fields.push(("rejectHint", message.reject_hint.to_smolstr(), terms::REJECT_HINT));
    }
    if message.context != Context::None {
        fields.push(("context", format_smolstr!("{:?}", message.context), terms::CONTEXT));
    }
    if let Some(snapshot) = &message.snapshot {
        let (term, index) = (snapshot.last.term, snapshot.last.index);
        fields.push(("snapshot", format_smolstr!("{term}/{index}"), terms::SNAPSHOT));
    }
    let when = |at: Time| SmolStr::from(orrery_view::format::instant(instant(cluster, at)));
    fields.push(("sent", when(packet.sent), terms::SENT));
    fields.extend(arrives.map(|at| ("arrives", when(at), terms::ARRIVES)));
    Some(MessageView { kind: message.kind.to_smolstr(), fields })
}

//! The inspector view of an in-flight or delivered message.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use crate::names::{address_location, instant};
use crate::{events, flight};
use orrery_cluster::{Cluster, Payload, Record, Summary};
use orrery_etcd::raft::{Context, Entry, MessageType};
use orrery_i18n::raft_terms as terms;
use orrery_network::Packet;
use orrery_sim::{RecordId, Time};
use orrery_view::inspector::{Field, InspectorView, Value};
use orrery_view::raft::MessageView;
use orrery_view::subject::{MessageId, Subject};

use super::{InspectContext, causes, empty_view, field, summary, text};

pub(super) fn view(ctx: InspectContext<'_>, id: MessageId) -> InspectorView {
    let found = match id {
        MessageId::UnderWay(number) => in_flight(ctx, number),
        MessageId::Arrived(record) => delivered(ctx, RecordId(record)),
    };
    let gone = || InspectorView {
        gone: true,
        ..empty_view(Subject::Message(id), "message", "Message", "")
    };
    found.unwrap_or_else(gone)
}

fn in_flight(ctx: InspectContext<'_>, number: u64) -> Option<InspectorView> {
    let cluster = ctx.session.cluster();
    let packet = flight::find(cluster, number)?;
    let summary = flight::summary_of(packet);
    let transport = field("Transport", text(format!("{:?}", packet.via)));
    Some(InspectorView {
        message: raft_message(cluster, packet, flight::arrival(cluster, number)),
        ..build_view(ctx, MessageId::UnderWay(number), &summary, transport, packet.cause)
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
    let when = orrery_view::format::instant(instant(cluster, record.time));
    Some(build_view(ctx, MessageId::Arrived(id.0), summary, field(end, text(when)), id))
}

/// Returns the view of a message: its sender, its receiver, its content and the field `last`.
fn build_view(
    ctx: InspectContext<'_>,
    id: MessageId,
    summary: &Summary,
    last: Field,
    cause: RecordId,
) -> InspectorView {
    let end = |address| {
        let location = address_location(address, ctx.session.cluster().topology());
        Value::Link(location.label().into(), location.into())
    };
    let content = field("Content", text(summary.said.to_string()));
    let fields =
        vec![field("From", end(summary.from)), field("To", end(summary.to)), content, last];
    InspectorView {
        causes: causes::chain(ctx, cause),
        summary: vec![summary::section("", fields)],
        ..empty_view(Subject::Message(id), &events::label(&summary.said), "Message", "")
    }
}

/// Returns the fields of a Raft message, under etcd's names.
fn raft_message(
    cluster: &Cluster,
    packet: &Packet<Payload>,
    arrives: Option<Time>,
) -> Option<MessageView> {
    use MessageType::{MsgApp, MsgAppResp, MsgHeartbeat, MsgPreVote, MsgProp, MsgVote};
    let Payload::Peer(peer) = &packet.payload else { return None };
    let message = &peer.message;
    let name = |host| cluster.topology().name(host).clone();
    let mut fields = vec![
        ("type", message.kind.to_smolstr(), terms::TYPE),
        ("from", format_smolstr!("{:x} ({})", message.from, name(packet.from.host)), terms::FROM),
        ("to", format_smolstr!("{:x} ({})", message.to, name(packet.to.host)), terms::TO),
        ("term", message.term.to_smolstr(), terms::TERM),
    ];
    if matches!(message.kind, MsgApp | MsgVote | MsgPreVote | MsgAppResp) {
        fields.push(("logTerm", message.log_term.to_smolstr(), terms::LOG_TERM));
        fields.push(("index", message.index.to_smolstr(), terms::INDEX));
    }
    if matches!(message.kind, MsgApp | MsgProp) {
        let entry = |entry: &Entry<_>| format!("{}/{}", entry.term, entry.index);
        let entries: Vec<String> = message.entries.iter().map(entry).collect();
        fields.push(("entries", format_smolstr!("[{}]", entries.join(" ")), terms::ENTRIES));
    }
    if matches!(message.kind, MsgApp | MsgHeartbeat) {
        fields.push(("commit", message.commit.to_smolstr(), terms::COMMIT));
    }
    if message.kind.promises() {
        fields.push(("reject", message.reject.to_smolstr(), terms::REJECT));
    }
    if message.reject && message.kind == MsgAppResp {
        fields.push(("rejectHint", message.reject_hint.to_smolstr(), terms::REJECT_HINT));
    }
    if message.context != Context::None {
        fields.push(("context", format_smolstr!("{:?}", message.context), terms::CONTEXT));
    }
    if let Some(snapshot) = &message.snapshot {
        let term = snapshot.last.term;
        let index = snapshot.last.index;
        fields.push(("snapshot", format_smolstr!("{term}/{index}"), terms::SNAPSHOT));
    }
    let when = |at: Time| SmolStr::from(orrery_view::format::instant(instant(cluster, at)));
    fields.push(("sent", when(packet.sent), terms::SENT));
    fields.extend(arrives.map(|at| ("arrives", when(at), terms::ARRIVES)));
    Some(MessageView { kind: message.kind.to_smolstr(), fields })
}

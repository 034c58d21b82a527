//! The member whose votes and entries the user answers, and what they need to know for that.

use orrery_api::Stored;
use orrery_cluster::Cluster;
use orrery_etcd::raft::{Message, MessageType, NONE};
use orrery_etcd::{Member, Proposal};
use orrery_i18n::{Lang, in_each, roles as texts};
use orrery_view::raft::{ManualMember, PeerRequest};

use super::name_of;

/// Returns whether a request waits for the user. Time stands still until they answer.
pub(crate) fn awaits_answer(cluster: &Cluster) -> bool {
    manual_member(cluster).is_some_and(|(_, member)| member.unanswered().is_some())
}

fn manual_member(cluster: &Cluster) -> Option<(u8, &Member<Stored>)> {
    let mut members =
        (0..cluster.topology().masters()).filter_map(|at| Some((at, cluster.etcd(at)?)));
    members.find(|(_, member)| member.is_manual())
}

pub(super) fn view(cluster: &Cluster) -> Option<ManualMember> {
    let (at, member) = manual_member(cluster)?;
    let request = member.unanswered().and_then(|it| request(cluster, member, it));
    Some(ManualMember { at: at.into(), request })
}

fn request(
    cluster: &Cluster,
    member: &Member<Stored>,
    message: &Message<Proposal<Stored>>,
) -> Option<PeerRequest> {
    let node = member.node();
    let sender = name_of(cluster, message.from);
    let is_vote = message.kind != MessageType::MsgApp;
    let first = message.index + 1;
    let title = match message.entries.len() as u64 {
        _ if is_vote => texts::asks_for_vote(&sender),
        1 => texts::sends_entry(&sender, first),
        count => texts::sends_entries(&sender, first, message.index + count),
    };
    let entry = |index: u64, term: Option<u64>, lang: Lang| match term {
        Some(term) => texts::entry(index, term).text(lang),
        None => texts::NONE[lang].to_owned(),
    };
    let (compared, own) = match is_vote {
        true => (texts::LAST_ENTRY, node.last_index()),
        false => (texts::PREVIOUS_ENTRY, message.index),
    };
    let mut facts = vec![
        in_each(|lang| {
            [texts::TERM[lang].into(), message.term.to_string(), node.term().to_string()]
        }),
        in_each(|lang| {
            let theirs = entry(message.index, Some(message.log_term), lang);
            [compared[lang].into(), theirs, entry(own, node.term_at(own), lang)]
        }),
    ];
    if message.kind == MessageType::MsgVote {
        let has_voted = node.term() == message.term && node.vote() != NONE;
        facts.push(in_each(|lang| {
            let own =
                if has_voted { name_of(cluster, node.vote()) } else { texts::NONE[lang].into() };
            [texts::vote_in_term(message.term).text(lang), sender.to_string(), own.to_string()]
        }));
    }
    let from = cluster.topology().host(&sender)?.0.into();
    Some(PeerRequest { from, is_vote, title: in_each(|lang| title.text(lang)), facts })
}

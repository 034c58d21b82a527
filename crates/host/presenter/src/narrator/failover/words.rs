//! The sentences and the labels of a failover.

use smol_str::SmolStr;

use orrery_cluster::Cluster;
use orrery_i18n::narrator::failover as texts;
use orrery_i18n::{Bilingual, Lang, Message, Texts, in_each, map};
use orrery_ui_model::caption::emphasized;
use orrery_view::masters::{ControlPlane, ELECTED, Program};
use orrery_view::node::Power;
use orrery_view::story::StoryStep;
use orrery_view::subject::Part;

use super::{Event, Failover, Occasion};
use crate::narrator::phrases::quoted;

/// The most machines that a sentence names.
const NAMED_MAX: usize = 3;

/// Returns what tells unlike events apart.
pub(super) const fn kind(event: &Event) -> &'static str {
    match event {
        Event::Elected { .. } => "elected",
        Event::SteppedDown { .. } => "stepped down",
        Event::Dropped { .. } => "dropped",
        Event::Readmitted => "readmitted",
        Event::Reconnected(_) => "reconnected",
        Event::LeaseWaits(_) => "lease waits",
        Event::LeaseTaken(_) => "lease taken",
        Event::LeaseLost(_) => "lease lost",
        Event::Hangs(..) => "hangs",
        Event::GaveUp(..) => "gave up",
        Event::TurnedAway(_) => "turned away",
    }
}

fn program(part: Part, lang: Lang) -> String {
    let name = if part == Part::Scheduler { map::SCHEDULER } else { map::CONTROLLERS };
    name[lang].to_lowercase()
}

fn listed<T: AsRef<str>>(items: &[T], lang: Lang) -> String {
    let mut items: Vec<&str> = items.iter().map(AsRef::as_ref).collect();
    match items.pop() {
        Some(last) if !items.is_empty() => texts::and(&items.join(", "), last).plain(lang),
        last => last.unwrap_or_default().to_owned(),
    }
}

/// Returns a step's sentence, without its full stop.
pub(in crate::narrator) fn sentence(failover: &Failover, lang: Lang) -> Message {
    let hosts = &listed(&failover.hosts, lang);
    match &failover.event {
        Event::Elected { voters: 1, .. } => texts::elected_alone(hosts),
        Event::Elected { votes, voters, occasion } => match occasion {
            Occasion::Timeout => texts::elected(hosts, *votes, *voters),
            Occasion::MajorityIsBack => texts::elected_again(hosts, *votes, *voters),
            Occasion::Transfer => texts::handed_over(hosts, *votes, *voters),
        },
        Event::SteppedDown { .. } => texts::stepped_down(hosts),
        Event::Dropped { .. } => texts::dropped(hosts),
        Event::Readmitted => texts::readmitted(hosts),
        Event::Reconnected(master) => match failover.hosts.len() {
            1 => texts::reconnected(hosts, master),
            ..=NAMED_MAX => texts::all_reconnected(hosts),
            count => texts::all_reconnected(&texts::count_of_nodes(count).plain(lang)),
        },
        Event::LeaseWaits(part) => texts::lease_waits(hosts, &program(*part, lang)),
        Event::LeaseTaken(part) => texts::lease_taken(&program(*part, lang), hosts),
        Event::LeaseLost(part) => texts::lease_lost(&program(*part, lang), hosts),
        Event::Hangs(client, _) => texts::hangs(client, hosts),
        Event::GaveUp(client, reason) => texts::gave_up(client, &quoted(reason)),
        Event::TurnedAway(client) => texts::turned_away(client),
    }
}

/// Returns what a learner should notice about a step.
pub(in crate::narrator) fn remark(failover: &Failover, lang: Lang) -> Option<Message> {
    let text: Texts = match &failover.event {
        Event::SteppedDown { has_majority: false } => texts::NOTHING_IS_STORED,
        Event::Dropped { is_last: true, has_majority: false, .. } => texts::NONE_IS_LEFT,
        Event::Dropped { is_last: true, .. } => texts::NONE_ANSWERS,
        Event::Dropped { stranded, .. } if !stranded.is_empty() => {
            return Some(texts::stranded(&listed(&stranded[..stranded.len().min(2)], lang)));
        }
        Event::LeaseWaits(Part::Scheduler) => texts::NO_POD_IS_PLACED,
        Event::LeaseWaits(_) => texts::NO_POD_IS_REPLACED,
        Event::Hangs(_, member) if member.takes_part() => texts::MEMBER_HAS_NO_LEADER,
        Event::Hangs(..) => texts::MEMBER_IS_DOWN,
        _ => return None,
    };
    Some(text.into())
}

/// Returns a step's name in the time bar, with the time that its effect took.
pub(in crate::narrator) fn label(failover: &Failover, lang: Lang) -> SmolStr {
    let (label, is_timed) = match failover.event {
        Event::Elected { .. } => (texts::ELECTION, true),
        Event::SteppedDown { .. } => (texts::NO_LEADER, true),
        Event::Dropped { .. } | Event::Readmitted => (texts::BALANCER, true),
        Event::Reconnected(_) => (texts::RECONNECT, true),
        Event::LeaseWaits(_) => (texts::LEASE_RUNS_DOWN, false),
        Event::LeaseTaken(_) => (texts::TAKEOVER, true),
        Event::LeaseLost(_) => (texts::LEASE_LOST, true),
        Event::Hangs(..) => (texts::HANGS, false),
        Event::GaveUp(..) => (texts::TIMEOUT, false),
        Event::TurnedAway(_) => (texts::CLOSED, false),
    };
    let seconds = failover.after.filter(|_| is_timed).map(|it| it.as_secs_f64().round() as u64);
    match seconds.filter(|it| *it > 0) {
        Some(seconds) => texts::timed(label[lang], seconds).plain(lang).into(),
        None => label[lang].into(),
    }
}

/// Returns the sentence on what a fault has taken from the control plane; it may be empty.
pub(super) fn losses(before: &ControlPlane, after: &ControlPlane) -> Bilingual {
    let has_lost_leader = before.leader.is_some_and(|at| !after.masters[at].member.takes_part());
    let pairs = || before.masters.iter().zip(&after.masters);
    let is_lost = |program: usize| {
        pairs().any(|(old, new)| {
            (old.programs[program], new.programs[program]) == (Program::Active, Program::Down)
        })
    };
    let is_power_cut = pairs().any(|(old, new)| old.power != Power::Off && new.power == Power::Off);
    in_each(|lang| {
        let mut lost = Vec::from_iter(has_lost_leader.then(|| texts::ETCD_LEADER[lang].to_owned()));
        let programs = (0..ELECTED.len()).filter(|it| is_lost(*it));
        lost.extend(programs.map(|it| texts::active(&program(ELECTED[it], lang)).plain(lang)));
        if before.quorum.is_met() && !after.quorum.is_met() {
            texts::no_majority(after.quorum.present, after.quorum.voters).plain(lang)
        } else if !lost.is_empty() {
            texts::has_lost(&listed(&lost, lang)).plain(lang)
        } else if is_power_cut
            && after.quorum.is_met()
            && after.leases.iter().flatten().all(|it| it.left.is_none())
        {
            texts::HELD_NOTHING[lang].to_owned()
        } else {
            String::new()
        }
    })
}

/// Returns the last step of a failover, which says what the users have noticed between two moments.
pub(crate) fn outcome(begin: &Cluster, end: &Cluster) -> StoryStep {
    let totals = |cluster: &Cluster| {
        let history = &cluster.steady_traffic().history;
        (history.periods.iter().map(|it| u64::from(it.answered)).sum::<u64>(), history.failed)
    };
    let answered = totals(end).0.saturating_sub(totals(begin).0);
    let failed = totals(end).1.saturating_sub(totals(begin).1);
    let message = match (answered, failed) {
        (0, 0) => texts::NO_USERS.into(),
        (_, 0) => texts::none_failed(answered),
        _ => texts::some_failed(failed, answered + failed),
    };
    let text = in_each(|lang| emphasized(&message.plain(lang)));
    StoryStep {
        label: texts::USERS.map(SmolStr::new_static),
        heading: text.clone(),
        text,
        is_of_masters: true,
        ..StoryStep::default()
    }
}

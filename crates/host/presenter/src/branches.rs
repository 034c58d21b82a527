//! The branches of a session, each named after its fix, or what its first command changed.

use smol_str::{SmolStr, ToSmolStr, format_smolstr};

use orrery_cluster::{Branch, Command, Session, Topology};
use orrery_i18n::{in_each, story};
use orrery_sim::Duration;
use orrery_view::Bilingual;
use orrery_view::clock::{BranchId, BranchView};
use orrery_view::story::plain;

use super::command_events::command_event;
use super::names::instant;
use super::traffic::ReplayResult;

/// Maximum number of characters that are kept of a command line.
const SUMMARY_MAX: usize = 32;

pub(crate) fn all(session: &Session, replays: &[ReplayResult]) -> Vec<BranchView> {
    let cluster = session.cluster();
    let view = |(branch, number): (&Branch, u32)| {
        let mut commands = branch.own_commands().iter().map(|issued| &*issued.command);
        let first = commands.find(|it| {
            !matches!(it, Command::Write { .. } | Command::Interrupt | Command::Shell(_))
        });
        // The first branch changes no other.
        let change = branch.parent().and(first).map(|it| change(it, cluster.topology()));
        let replay = replays.iter().find(|it| it.branch == number as usize);
        let fix = replay.map(|it| format_smolstr!("{} + {}", it.fix.workload, it.fix.name));
        let change = fix.map(|name| [name.clone(), name]).or(change);
        BranchView {
            id: BranchId(number),
            name: first.map(ToSmolStr::to_smolstr).unwrap_or_default(),
            change: change.unwrap_or_default(),
            from: branch.parent().map_or(Duration::ZERO, |(_, from)| instant(cluster, from.time)),
        }
    };
    session.branches().iter().zip(0..).map(view).collect()
}

fn change(command: &Command, topology: &Topology) -> Bilingual<SmolStr> {
    if let Command::Type { line } = command {
        return [summary(line), summary(line)];
    }
    let event = command_event(command, topology);
    in_each(|lang| plain(&story::event(&event, lang)).trim_start_matches("You ").into())
}

/// Shortens a command line to its verb and its operands.
fn summary(line: &str) -> SmolStr {
    let mut args = line.split_whitespace().take_while(|arg| !["--", "&&", "|"].contains(arg));
    let mut kept: Vec<&str> = Vec::new();
    while let Some(arg) = args.next() {
        match (arg, arg.strip_prefix("--replicas=")) {
            (_, Some(replicas)) => kept.extend(["→", replicas]),
            ("-n" | "--namespace" | "-o" | "-p", _) => _ = args.next(),
            _ if arg.starts_with('-') || ["kubectl", "etcdctl"].contains(&arg) => {}
            _ => kept.extend(arg.rsplit('/').next()),
        }
    }
    match kept.join(" ") {
        long if long.chars().count() > SUMMARY_MAX => format_smolstr!("{long:.SUMMARY_MAX$}…"),
        short => short.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::summary;

    #[test]
    fn a_line_keeps_its_verb_and_operands() {
        assert_eq!(summary("kubectl apply -f web.yaml"), "apply web.yaml");
        assert_eq!(summary("kubectl scale deployment/web --replicas=9 -n shop"), "scale web → 9");
        assert_eq!(summary("kubectl exec -n shop caller -- sh -c 'for i in 1'"), "exec caller");
        assert_eq!(summary(&"한".repeat(99)).chars().count(), 33);
    }
}

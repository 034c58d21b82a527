//! Hints for slips in typing, each with the corrected command line.

use std::cmp::Ordering;

use orrery_api::Resource;
use orrery_finding_texts::hints as texts;
use orrery_kubectl::command::{self, ResolvedCommand};
use orrery_kubectl::{flags, help};
use orrery_lang::Message;
use orrery_rules::near_miss::is_slip;
use orrery_sim::SharedSort;
use orrery_terminal::results::{Cause, MissingProgram};
use orrery_terminal::{HOST_TOOLS, Run, command_names, programs};

use super::{HintKind, RunHint, keyboard};
use crate::Context;

/// The kinds that a name without its kind is looked up in, workloads first.
const NAMED_KINDS: [Resource; 13] = [
    Resource::DEPLOYMENTS,
    Resource::STATEFULSETS,
    Resource::DAEMONSETS,
    Resource::CRONJOBS,
    Resource::JOBS,
    Resource::REPLICASETS,
    Resource::PODS,
    Resource::SERVICES,
    Resource::INGRESSES,
    Resource::CONFIGMAPS,
    Resource::SECRETS,
    Resource::PERSISTENTVOLUMECLAIMS,
    Resource::NODES,
];
/// The commands that take every kind alike. Any other gets only the first kind that has the name.
const GENERIC_COMMANDS: [&str; 7] =
    ["annotate", "delete", "describe", "edit", "get", "label", "patch"];

pub(super) fn hints(ctx: Context<'_>, run: &Run) -> Vec<RunHint> {
    let missing = run.results.missing_programs().iter();
    let mut hints: Vec<RunHint> = missing.filter_map(|it| of_program(&run.line, it)).collect();
    for failure in run.results.failures() {
        match &failure.cause {
            Cause::FileWithoutFlag(file) => {
                let text = texts::file_without_flag(file);
                hints.push(corrected(&text, &run.line, file, &format!("-f {file}")));
            }
            Cause::UnknownResource { command, name, namespace } => {
                let count = if GENERIC_COMMANDS.contains(command) { NAMED_KINDS.len() } else { 1 };
                let kinds =
                    NAMED_KINDS.iter().filter(|it| ctx.get(**it, namespace, name).is_some());
                for info in kinds.take(count).map(|it| it.info()) {
                    let text = texts::name_without_kind(name, info.kind, info.singular);
                    let words = format!("{} {name}", info.singular);
                    hints.push(corrected(&text, &run.line, name, &words));
                }
            }
            Cause::UnknownCommand(name) => {
                if let Some(it) = help::suggestions(name).into_iter().find(|it| is_slip(name, it)) {
                    hints.push(corrected(&texts::misspelled_verb(name, it), &run.line, name, it));
                }
            }
            Cause::Other | Cause::Unreadable(_) => {
                hints.extend(of_flag(&run.line).or_else(|| of_exec(&run.line)))
            }
            _ => {}
        }
    }
    hints
}

/// Returns the hint for a machine's program that was typed on the workstation.
pub fn of_node_tool(run: &Run) -> Option<RunHint> {
    let mut missing = run.results.missing_programs().iter();
    let tool = missing.find(|it| !it.is_on_node && HOST_TOOLS.contains(&it.name.as_str()))?;
    Some(RunHint::plain(HintKind::Slip, &texts::log_in_first(&tool.name)))
}

/// Returns the words that a line gives to its first kubectl, up to `--` or the next command.
fn arguments(line: &str) -> Vec<&str> {
    let words = line.split_whitespace().skip_while(|it| !matches!(*it, "kubectl" | "k")).skip(1);
    words.take_while(|it| !matches!(*it, "--" | "|" | "&&" | ";")).collect()
}

/// Returns the hint for a long flag that is nearly one of its command's, or else is none at all.
fn of_flag(line: &str) -> Option<RunHint> {
    let arguments = arguments(line);
    let plain = arguments.iter().skip_while(|it| it.starts_with('-'));
    let path: Vec<String> =
        plain.take_while(|it| !it.starts_with('-')).map(|it| (*it).into()).collect();
    let tables = match command::find(&path) {
        Ok(ResolvedCommand::Command(invocation)) => invocation.command.flags,
        _ => &[],
    };
    let misspelled = arguments.iter().find_map(|word| {
        let typed = word.split('=').next()?;
        let name = typed.strip_prefix('-')?.trim_start_matches('-');
        let is_known = typed.starts_with("--") && flags::find(tables, name).is_some();
        let mut all = flags::all(tables).filter(|_| !is_known && name.len() > 3);
        let meant = format!("--{}", all.find(|flag| is_slip(name, flag.name))?.name);
        let text = texts::misspelled_flag(typed, &meant);
        Some(corrected(&text, line, word, &word.replacen(typed, &meant, 1)))
    });
    // Without a `=`, the next word may be the flag's value, and nothing says whether it is.
    let unknown = |word: &&str| {
        let (typed, _) = word.split_once('=')?;
        let name = typed.strip_prefix("--")?;
        let others: Vec<String> =
            arguments.iter().filter(|it| *it != word).map(|it| (*it).into()).collect();
        let Ok(ResolvedCommand::Command(rest)) = command::find(&others) else { return None };
        flags::find(rest.command.flags, name).is_none().then(|| without_flag(line, word, typed))
    };
    misspelled.or_else(|| arguments.iter().find_map(unknown))
}

/// Returns the hint for a flag that an older kubectl may have had. `word` has its value too.
fn without_flag(line: &str, word: &str, flag: &str) -> RunHint {
    let hint = RunHint::plain(HintKind::Slip, &texts::unknown_flag(flag));
    // A quoted value may go on in the next word.
    if word.contains(['"', '\'']) || line.matches(word).count() != 1 {
        return hint;
    }
    hint.with_button(&texts::run_without(flag), line.replacen(&format!(" {word}"), "", 1))
}

/// Returns the hint for `kubectl exec POD COMMAND`, which old tutorials write.
fn of_exec(line: &str) -> Option<RunHint> {
    let words: Vec<&str> = line.split(' ').collect();
    let start = words.iter().position(|it| *it == "exec").filter(|_| !words.contains(&"--"))?;
    let takes_value = |word: &str| matches!(word, "-c" | "--container" | "-n" | "--namespace");
    let is_operand =
        |at: &usize| words[*at].starts_with(|c| c != '-') && !takes_value(words[at - 1]);
    let program = (start + 1..words.len()).filter(is_operand).nth(1)?;
    let line = [&words[..program], &["--"], &words[program..]].concat().join(" ");
    let hint = RunHint::plain(HintKind::Slip, &texts::EXEC_NEEDS_DASHES.into());
    Some(hint.with_button(&texts::ADD_DASHES.into(), line))
}

/// Returns the command that a program's name was probably meant as.
pub fn meant_command(program: &MissingProgram) -> Option<&'static str> {
    let node_tools = HOST_TOOLS.into_iter().filter(|_| program.is_on_node);
    let main: Vec<&str> = programs().chain(node_tools).collect();
    let all = || main.iter().copied().chain(command_names());
    let name = program.name.as_str();
    if all().any(|it| it == name) {
        // A node may lack the package.
        return None;
    }
    let typed = keyboard::in_english(name).to_ascii_lowercase();
    let same = all().find(|it| *it == typed);
    // Small tools have so many real neighbors, such as tree for true, that only a swap counts.
    let is_swap = |other: &str| other.len() == typed.len() && sorted(other) == sorted(&typed);
    let is_meant = |it: &&str| is_swap(it) || main.contains(it) && !has_far_key(&typed, it);
    let near = || all().find(|it| is_slip(&typed, it) && is_meant(it));
    same.or_else(|| name.is_ascii().then(near)?)
}

fn sorted(word: &str) -> Vec<u8> {
    let mut letters = word.as_bytes().to_vec();
    letters.shared_sort();
    letters
}

/// Returns whether a wrong or an extra letter is far from where the finger was, as in kubectx or
/// gcloud.
fn has_far_key(typed: &str, meant: &str) -> bool {
    let typed: Vec<char> = typed.chars().collect();
    let meant: Vec<char> = meant.chars().collect();
    let at = typed.iter().zip(&meant).take_while(|(a, b)| a == b).count();
    let around = match typed.len().cmp(&meant.len()) {
        Ordering::Less => return false,
        Ordering::Equal => at,
        Ordering::Greater => at.saturating_sub(1),
    };
    let mut wanted = meant.iter().take(at + 1).skip(around);
    typed.get(at).is_some_and(|key| !wanted.any(|it| keyboard::are_neighbors(*key, *it)))
}

fn of_program(line: &str, program: &MissingProgram) -> Option<RunHint> {
    let meant = meant_command(program)?;
    let name = program.name.as_str();
    if keyboard::in_english(name) == name {
        return Some(corrected(&texts::misspelled_command(name, meant), line, name, meant));
    }
    let text = texts::typed_in_hangul(name, meant);
    let hint = RunHint::plain(HintKind::Slip, &text);
    Some(hint.with_button(&texts::run_with(meant), keyboard::in_english(line)))
}

/// Returns a hint whose button replaces a word, if a line of its own has that word just once.
fn corrected(text: &Message, line: &str, old: &str, new: &str) -> RunHint {
    let hint = RunHint::plain(HintKind::Slip, text);
    let words: Vec<&str> = line.split(' ').collect();
    if line.contains('\n') || words.iter().filter(|it| **it == old).count() != 1 {
        return hint;
    }
    let words: Vec<&str> = words.into_iter().map(|it| if it == old { new } else { it }).collect();
    hint.with_button(&texts::run_with(new), words.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn meant(name: &str) -> Option<&'static str> {
        meant_command(&MissingProgram { name: name.into(), is_on_node: false })
    }

    #[test]
    fn a_slip_names_its_command_and_another_real_program_names_none() {
        for name in ["kubctl", "kubetcl", "kubectll", "kubecti", "Kubectl", "ㅏㅕㅠㄷㅊ시"] {
            assert_eq!(meant(name), Some("kubectl"), "{name}");
        }
        assert_eq!([meant("hlem"), meant("gerp")], [Some("helm"), Some("grep")]);
        for name in ["kubectx", "kubens", "kubeadm", "gcloud", "tree", "make", "k9s", "확인"] {
            assert_eq!(meant(name), None, "{name}");
        }
    }
}

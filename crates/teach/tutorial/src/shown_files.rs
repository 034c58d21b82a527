//! Reads what a page shows in a terminal: the output of each command, and the files after `cat` or
//! an editor, or above a command.

use orrery_view::tutorial::Block;

use crate::commands::{OR, ShellBlock, ShellCommand};
use crate::file_uses::{plain_path, uses, writes};
use crate::kind::{NOT_A_FILE, is_manifest, stated_name};
use crate::plan::Page;
use crate::text::{capture, clean, is_comment, is_listed, patterns};

/// The length from which a command does not stand in a manifest by chance.
const QUOTATION_MIN: usize = 30;

patterns! {
    OPENS = r"^(?:sudo )?(?:cat *> *|(?:cat|vim?|nano|gedit|code) +)([\w./~-]+)(?: +#.*)?$";
}

/// Returns the file that a command prints or opens in an editor.
pub(crate) fn opened_file(command: &str) -> Option<&str> {
    capture(&OPENS, command).map(plain_path)
}

pub(crate) fn only_prints(command: &str) -> bool {
    command.trim_start_matches("sudo ").starts_with("cat ") && !command.contains('>')
}

/// Returns the commands of the block `at`. A command that writes the file takes the place of an
/// editor, and precedes `cat`.
pub(crate) fn commands(page: &Page, at: usize, shell: &ShellBlock) -> Vec<ShellCommand> {
    let mut commands = Vec::from_iter(preamble_file(&page.blocks[at], shell));
    for (index, step) in shell.steps.iter().enumerate() {
        let command = &step.command;
        if let Some(name) = opened_file(&command.text)
            && let Some(text) = shown_text(page, at, shell, index, name)
        {
            commands.push(ShellCommand { text: write_command(name, &text), ..command.clone() });
            if !only_prints(&command.text) {
                continue;
            }
        }
        if let Some(file) = page.file(at + 1).filter(|file| file.follows_command)
            && uses(&command.text).iter().any(|used| used.path == file.name)
        {
            let text = write_command(&file.name, &file.text);
            commands.push(ShellCommand { text, ..command.clone() });
        }
        let own = printed(&step.shown);
        let shares_output = own.is_empty() && shell.steps.len() > 1;
        let output = if own.is_empty() { page.output_below(at) } else { own };
        let is_quotation = is_quotation(page, at, &command.text);
        commands.push(ShellCommand { output, shares_output, is_quotation, ..command.clone() });
    }
    commands
}

/// Returns whether the manifest above the block `at` has a command, or the script that it gives to
/// a shell.
fn is_quotation(page: &Page, at: usize, command: &str) -> bool {
    let script = command
        .split_once("sh -c ")
        .map_or(command, |(_, script)| script.trim_matches(['"', '\'']));
    let above = page.files(0..at).next_back();
    script.len() >= QUOTATION_MIN
        && above.is_some_and(|file| !file.objects.is_empty() && file.text.contains(script))
}

/// Returns the lines between two commands, without the author's comments.
fn printed(shown: &str) -> String {
    let is_printed = |line: &&str| !line.is_empty() && !is_comment(line) && !OR.is_match(line);
    shown.lines().map(str::trim).filter(is_printed).flat_map(|line| [line, "\n"]).collect()
}

/// Returns the command that saves a manifest at the top of a block for the commands below it.
fn preamble_file(block: &Block, shell: &ShellBlock) -> Option<ShellCommand> {
    let text = whole_file(&shell.preamble).filter(|text| is_manifest(text))?;
    let mut used = shell.steps.iter().flat_map(|step| uses(&step.command.text));
    let used = used.find(|used| !used.is_url() && !used.is_directory());
    let name = stated_name(block, &text).or(used.as_ref().map(|used| used.path.as_str()))?;
    let prompt = shell.steps.first()?.command.prompt.clone();
    Some(ShellCommand { text: write_command(name, &text), prompt, ..Default::default() })
}

/// Returns what the page shows as the text of the file that the step `index` opens, unless the
/// reader's own file is meant.
fn shown_text(
    page: &Page,
    at: usize,
    shell: &ShellBlock,
    index: usize,
    name: &str,
) -> Option<String> {
    let step = &shell.steps[index];
    let opening = shell.steps[index..].iter().take(2);
    let mut opening = opening.filter(|step| opened_file(&step.command.text) == Some(name));
    let next_block = || Some(page.file(at + 1).filter(|file| file.name == name)?.text.clone());
    let text = opening.find_map(|step| whole_file(&step.shown)).or_else(next_block)?;
    let prints = only_prints(&step.command.text);
    let mut earlier = page.steps(0..at).chain(&shell.steps[..index]);
    let is_own = name.starts_with('/') || earlier.any(|step| writes(&step.command.text, name));
    if is_manifest(&text) {
        return (!prints || !is_own).then_some(text);
    }
    // Other text can be an excerpt or a container's file, so a later command must need it.
    let mut later = shell.steps[index + 1..].iter().chain(page.steps(at + 1..page.blocks.len()));
    let is_needed = name.ends_with("kustomization.yaml")
        || later.any(|step| {
            let command = &step.command.text;
            command.contains(name) && (command.contains("--from-") || command.contains("helm "))
        });
    (is_needed && !is_own).then_some(text)
}

/// Returns shown lines as a file's text, unless they are an excerpt or only comments.
fn whole_file(shown: &str) -> Option<String> {
    let is_rule = |line: &str| line.len() > 3 && line.trim_matches(['-', '=']).is_empty();
    let is_text = |line: &&str| !is_listed(":wq :wq! :x ~ ^D ^C", line) && !is_rule(line);
    // Authors put a file's name after `//`, which YAML does not take for a comment.
    let lines = shown.lines().skip_while(|line| line.starts_with("//") || line.trim().is_empty());
    let mut lines: Vec<&str> = lines.filter(is_text).collect();
    while lines.pop_if(|line| line.trim().is_empty() || is_comment(line)).is_some() {}
    (!lines.is_empty() && !NOT_A_FILE.is_match(shown)).then(|| clean(&lines.join("\n")))
}

fn write_command(name: &str, text: &str) -> String {
    let longest = text.lines().filter(|line| line.starts_with("EOF")).map(str::len).max();
    let delimiter = format!("EOF{}", "_".repeat(longest.unwrap_or(0)));
    let write = format!("cat > {name} <<'{delimiter}'\n{text}{delimiter}");
    match name.rsplit_once('/') {
        Some((directory, _)) if !directory.is_empty() => format!("mkdir -p {directory} && {write}"),
        _ => write,
    }
}

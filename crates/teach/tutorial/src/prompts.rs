//! Tells the lines of a shell block apart: prompts, commands, comments and the author's output.

use crate::kind::{COMMAND, COMMAND_LIKE, OUTPUT, PROMPT, WEAK_PROMPT};
use crate::text::{is_listed, patterns};

/// Keywords, and the programs that courses use besides those of [`COMMAND`] and the userland. One
/// that is not simulated must still run, so that the reader learns of it.
const PROGRAMS: &str = "for while until if case time sh bash su clear history tree open ping dig \
    nslookup ip ifconfig netstat ss nc iptables iptables-save journalctl ctr nerdctl podman \
    etcdutl scp apt apt-get apk yum dnf brew snap make kustomize kubectx kubens k9s k3d stern \
    istioctl argocd calicoctl cilium eksctl aws az gcloud terraform vagrant microk8s oc swapoff \
    modprobe sysctl mount reboot logout pwd ll redis-cli traffic";
/// Programs whose names also begin English comments.
const VERBS: &str = "for while until if case time open make mount watch test set find install \
    wait read export sort type command clear kill source exit kind yes traffic";
/// Words of sentences that are rare in commands.
const PROSE: &str = "the a an is are was will should can to of this that these it its your you \
    we with and or has does command commands example examples";

patterns! {
    /// Quoted text, or a comment at the end of a line.
    QUOTED = r#""[^"]*"|'[^']*'|\s#.*"#;
    /// A command after which the reader types into another program.
    OPENS_SHELL = concat!(
        r"(?s) -(it|ti|-tty|i -t)\b.*(sh$|(-cli|sql|mongo|mongosh)( |$))",
        r"|^((minikube|vagrant) )?ssh\b|^(sudo )?su\b|^sudo -[is]$",
    );
    /// The prompt of such a program, as in `/app #` or `127.0.0.1:6379>`.
    INNER_PROMPT = r"^(/\S* #|[\w.:-]+( ?\[\S+\])?>|\w+=#) +";
    /// A command whose output can be any text.
    PRINTS_TEXT = r"\b(echo|cat|curl|wget|logs|exec|ls|pwd|base64)\b[^>]*$";
    PRINTS_VARIABLES = r" (env|printenv)( *\||$)|^(env|printenv)$";
    ASSIGNMENT = r"^\w+=";
    /// A first word that a shell could run, or a cmdlet of PowerShell.
    PROGRAM_LIKE = r#"^([.~/$"{(]*[a-z_][^\s:]*|"?\$\S+|[A-Z][a-z]+-[A-Z]\w+)( |$)|^\w+="#;
    /// A step that the reader is to do by hand.
    INSTRUCTION = "^(Add|Change|Delete|Modify|Remove|Replace) [a-z]";
    TWO_COLUMNS = r"^\S+ {3,}\w+$";
    /// An answer, a report on an object, a row of two columns, or a line of a configuration file.
    PLAIN_OUTPUT = concat!(
        r"^(yes|no|ok|true|false)$|^\w[\w.-]*/\S+ [a-z -]*(ed|met|back)( \(.*\))?$",
        r"|^\S+ {3,}[^\s#]|[^)] \{$",
    );
}

/// Returns the length of the prompt that begins `line`. With `is_inner`, a root shell or another
/// program may be reading, so `#` can be a prompt too.
pub(crate) fn prompt_len(line: &str, is_inner: bool) -> Option<usize> {
    let inner = || INNER_PROMPT.find(line).filter(|_| is_inner);
    if let Some(prompt) = PROMPT.find(line).or_else(inner) {
        return Some(prompt.end());
    }
    let len = WEAK_PROMPT.find(line)?.end();
    let rest = &line[len..];
    let is_typed = match line.starts_with('#') {
        true => is_inner && is_root_command(rest),
        false => is_known_command(rest) && !ASSIGNMENT.is_match(line),
    };
    is_typed.then_some(len)
}

/// Returns whether the text after `#` is a command rather than a comment.
fn is_root_command(text: &str) -> bool {
    let (program, arguments) = text.split_once(' ').unwrap_or((text, ""));
    if is_prose(text) {
        return false;
    }
    if is_listed(VERBS, program) {
        return text == "exit" || COMMAND.is_match(arguments) || arguments.contains(is_syntax);
    }
    let has_syntax = text.contains(" -") || program.contains(['/', '=']);
    is_known_command(text) || (has_syntax && COMMAND_LIKE.is_match(text) && !text.starts_with('/'))
}

fn is_syntax(c: char) -> bool {
    "-/=$;".contains(c)
}

fn is_prose(text: &str) -> bool {
    if text.starts_with("echo ") && text.contains(['>', '|']) {
        return false;
    }
    let unquoted = QUOTED.replace_all(text, "");
    let mut before_flags = unquoted.split(' ').take_while(|word| !word.starts_with('-'));
    !unquoted.is_ascii()
        || unquoted.ends_with(':')
        || before_flags.any(|word| is_listed(PROSE, word))
}

/// Returns whether a line calls a known program, and is not output that begins with its name.
pub(crate) fn is_known_command(line: &str) -> bool {
    let mut words = line.split_whitespace();
    let program = words.next().unwrap_or_default().trim_end_matches(';');
    let argument = words.next().unwrap_or_default();
    if is_listed("kubectl k helm echo sudo", program) {
        return program == "echo" || argument.is_ascii();
    }
    let is_output = is_listed("minikube kind docker yes true false test", line.trim_end())
        || argument.ends_with(':')
        || argument == "="
        || (OUTPUT.is_match(line) && !line.contains(" -"));
    let mut userland = orrery_userland::names().chain(orrery_userland::shell::names());
    !is_output
        && (COMMAND.is_match(line)
            || is_listed(PROGRAMS, program)
            || userland.any(|name| name == program && line.trim_end() != "["))
}

/// Returns whether a line without a prompt or a known program is a command. `above` is the command
/// on the line above, whose output it could be.
pub(crate) fn is_other_command(line: &str, above: Option<&str>) -> bool {
    if ASSIGNMENT.is_match(line) {
        return !above.is_some_and(|above| PRINTS_VARIABLES.is_match(above));
    }
    if line.starts_with('$') || line.starts_with("./") {
        return true;
    }
    let Some(above) = above else {
        let is_output = OUTPUT.is_match(line) || TWO_COLUMNS.is_match(line);
        return line == "{" || (COMMAND_LIKE.is_match(line) && !is_output);
    };
    if above.starts_with("alias ") || above.contains("()") {
        return COMMAND_LIKE.is_match(line);
    }
    let has_arguments = line.contains(' ') && !line.contains(": ") && !is_prose(line);
    COMMAND_LIKE.is_match(line)
        && !OUTPUT.is_match(line)
        && (line.contains(" -") || (has_arguments && !PRINTS_TEXT.is_match(above)))
}

/// Returns whether a line that was taken for the output of `above` could also be a command.
pub(crate) fn may_be_command(line: &str, above: &str) -> bool {
    let is_nested = line.starts_with("  ");
    let line = line.trim();
    if is_nested {
        return COMMAND.is_match(line);
    }
    let is_variable = ASSIGNMENT.is_match(line) && PRINTS_VARIABLES.is_match(above);
    let is_output = is_variable || OUTPUT.is_match(line) || PLAIN_OUTPUT.is_match(line);
    (PROGRAM_LIKE.is_match(line) || INSTRUCTION.is_match(line)) && !is_output
}

//! Decides what a block is. The page's script applies the same rule to place its buttons, and
//! `tests/tutorials/kinds.json` holds the two equal.

use orrery_view::tutorial::Block;

use crate::text::{clean, is_comment, patterns};
use crate::{Marks, prose};

/// What the button of a block does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    /// The block has no button.
    None,
    Setup,
    File,
    Shell,
}

patterns! {
    SHELL_LANGUAGE = "^((ba|z|k|fi|pw)?sh|shell.*|.*session|console|terminal|powershell|ps1?|cmd)$";
    /// Highlighters guess languages, so any that is not listed here counts as none.
    OTHER_LANGUAGE = "^(output|case|diff|mermaid|md|markdown|html|[jt]s|py|python|go|rust)$";
    /// The labels that an author chooses on purpose, and that hold even for kubectl.
    QUOTING_LANGUAGE = "^(output|case|diff|md|markdown)$";
    DATA_LANGUAGE = "^(ya?ml|json|properties|ini|toml|env|conf)$";
    /// The prompt of a database's client, with a statement.
    CLIENT_PROMPT = r"^([\w.-]+:\d+(\[\d+\])?>|mysql>|MariaDB \[\S+\]>|\w+=#) +\S";
    STARTS_SCRIPT = r"^(\w+=|for \w+ in )";
    /// An assignment of a command's output, which no listing of variables has.
    SUBSTITUTION = r#"^\w+="?(\$\(|`)"#;
    /// A prompt, whatever follows it.
    PROMPT = concat!(
        r"^(\(.*?\) ?)*([\w-]* ?\$|\[[^\]]+\] ?\$|\[\S+@[^\]]+\] ?#",
        r"|[\w.-]+(@[\w.-]+|:[~/])[^\s$#]*( [^\s$#]+)?? ?[$#%]",
        r"|[~/]\S* ?\$|[~/] #|\w*sh-[\d.]+[$#]|(PS|PS /[^>]*|(PS )?[A-Z]:\\[^>]*)>)( +|$)",
    );
    /// A prompt only if a known command follows it.
    WEAK_PROMPT = r"^(\S*[$%>❯➤»λ]|╰─|#|[^\s#]+#|/\S* #|[\w @.~/-]*➜( +~\S*)?) *";
    COMMAND = concat!(
        "^(kubectl|k|helm|minikube|kubeadm|etcdctl|crictl|docker|git|kind|sudo|ssh|curl|wget",
        "|cat|vim?|nano|echo|export|cd|ls|mkdir|watch|systemctl)( +[!-9;<>-~]|$)",
    );
    /// The start of any command: a program, a path, an assignment or a group.
    COMMAND_LIKE = r"^([a-z][\w-]*( |;|\(\)|$)|[.~]*/\w|\w+=|[(.] ?[a-z~<]|\[\[? )";
    /// The columns of a table, or kubectl's report on an object.
    OUTPUT = r#"^\S+ {2,}\S+ {2,}[^\s#\\]|^\S+ ".*" [a-z]+(ed|ly)\b"#;
    FILE_NAME = concat!(
        r"(?:^|[^\w./~-])([\w./~-]*\.(?:ya?ml|json|conf|cnf|cfg|ini|toml|env|properties|txt",
        r"|html|sh|tpl|py|js|sql|xml))\b",
    );
    API_VERSION = r#"(?m)^(apiVersion|[{ \t]*"apiVersion") ?:"#;
    KIND = r#"(?m)^kind ?:|"kind" ?:"#;
    METADATA = r#"(?m)^(metadata|items) ?:|"metadata" ?:|^kind: Kustomization"#;
    /// A kustomization needs no header.
    GENERATOR = "^(secret|configMap)Generator:";
    KUBECONFIG = "(?m)^kind: Config$";
    /// An omission, an object that the server printed, or the configuration of kind.
    NOT_A_FILE = r#"(?m)^[ #(\[-]*(\.{3,}|…)[ )\]]*$|^(  uid|    "uid"):|kind\.x-k8s\.io"#;
}

/// Returns what the button of a block does.
pub fn kind(block: &Block) -> Kind {
    let marks = Marks::parse(&block.marks);
    let text = clean(&block.text);
    if marks.skip || text.trim().is_empty() {
        return Kind::None;
    }
    if marks.setup {
        return Kind::Setup;
    }
    if marks.exec {
        return Kind::Shell;
    }
    if marks.file.is_some() || block.title.ends_with(".sh") {
        return Kind::File;
    }
    let language = block.language.to_ascii_lowercase();
    let is_other = OTHER_LANGUAGE.is_match(&language) && !is_mislabeled(&language, &text);
    if !is_other && has_commands(block, &language, &text) {
        return Kind::Shell;
    }
    let is_named = stated_name(block, &text).is_some()
        || DATA_LANGUAGE.is_match(&language) && is_named_in_lead(block);
    let has_headers =
        is_manifest(&text) || text.starts_with("apiVersion") && METADATA.is_match(&text);
    let is_configuration =
        (GENERATOR.is_match(&text) || KUBECONFIG.is_match(&text)) && !prose::may_be_output(block);
    let is_file = is_named || !is_other && (has_headers || is_configuration);
    // After `---`, a last line of dots ends the document and leaves nothing out.
    let body = text.strip_suffix("...\n").filter(|_| text.starts_with("---")).unwrap_or(&text);
    if is_file && !NOT_A_FILE.is_match(body) { Kind::File } else { Kind::None }
}

fn is_named_in_lead(block: &Block) -> bool {
    file_names(&block.lead).next().is_some() && !prose::NAMES_OUTPUT.is_match(&block.lead)
}

fn first_line(text: &str) -> &str {
    let mut lines = text.lines().map(str::trim);
    lines.find(|line| !line.is_empty() && !is_comment(line)).unwrap_or_default()
}

/// Returns whether a block begins with kubectl or a manifest, whatever a blog's editor calls it.
fn is_mislabeled(language: &str, text: &str) -> bool {
    let first = first_line(text);
    let prompt = PROMPT.find(first).or_else(|| WEAK_PROMPT.find(first));
    let typed = &first[prompt.map_or(0, |it| it.end())..];
    let is_ours = typed.starts_with("kubectl ") && COMMAND.is_match(typed)
        || first.starts_with("apiVersion") && is_manifest(text);
    is_ours && !QUOTING_LANGUAGE.is_match(language)
}

fn has_commands(block: &Block, language: &str, text: &str) -> bool {
    let is_shell = SHELL_LANGUAGE.is_match(language);
    let is_yaml = matches!(language, "yaml" | "yml");
    let first = first_line(text);
    let may_mix = is_shell || is_yaml || STARTS_SCRIPT.is_match(first) || is_manifest(text);
    let is_typed = |line: &str| match PROMPT.find(line) {
        Some(prompt) => prompt.end() < line.len(),
        None if may_mix && !is_shell && is_comment(line) => false,
        None => match WEAK_PROMPT.find(line) {
            Some(prompt) => COMMAND.is_match(&line[prompt.end()..]),
            None => may_mix && COMMAND.is_match(line),
        },
    };
    let is_any_command = COMMAND_LIKE.is_match(first) && !OUTPUT.is_match(first);
    // A node or a context is often called `minikube`.
    let is_name = !first.contains(' ') && prose::NAMES_OUTPUT.is_match(&block.lead);
    COMMAND.is_match(first) && !is_name
        || CLIENT_PROMPT.is_match(first)
        || SUBSTITUTION.is_match(first)
        || (is_shell && is_any_command && !prose::announces_output(block))
        || (first.starts_with("for ") && text.contains("kubectl "))
        || text.lines().any(is_typed)
}

pub(crate) fn is_manifest(text: &str) -> bool {
    API_VERSION.is_match(text) && KIND.is_match(text) && METADATA.is_match(text)
}

/// Returns the file name in a block's title, in place of its language, or in its first comment.
pub(crate) fn stated_name<'a>(block: &'a Block, text: &'a str) -> Option<&'a str> {
    let first = text.lines().find(|line| !line.trim().is_empty() && *line != "---");
    let comment = first.filter(|line| is_comment(line)).unwrap_or_default();
    let places = [block.title.as_str(), block.language.as_str(), comment];
    places.into_iter().find_map(|place| file_names(place).next())
}

/// Returns the file names in a sentence, without those that end a URL.
pub(crate) fn file_names(sentence: &str) -> impl Iterator<Item = &str> {
    let names = FILE_NAME.captures_iter(sentence).filter_map(|found| found.get(1));
    names.map(|name| name.as_str()).filter(|name| !name.starts_with("//"))
}

//! `sed`: the stream editor.
//!
//! Models GNU sed, without the commands `e`, `l`, `F`, `R`, `w` and `W`.

mod parse;
mod run;
mod substitute;

use self::run::Editor;
use super::{Call, ToolResult};
use crate::files::{FileKind, FsError};
use orrery_sim::wrap;

/// Implements `sed [OPTION]... SCRIPT [FILE]...`.
pub(super) fn sed(call: &mut Call<'_>) -> ToolResult {
    let args = call.options;
    let mut operands = args.operands.clone();
    let mut parts = Vec::new();
    for (flag, value) in &args.flags {
        match (*flag, call.read(value)) {
            ("e", _) => parts.push((*value).into()),
            ("f", Ok(text)) => parts.push(text),
            ("f", Err(error)) => {
                return call.fail(1, wrap!(error, "couldn't open file {value}: {error}"));
            }
            _ => {}
        }
    }
    if parts.is_empty() && operands.is_empty() {
        let text = "no script specified\nUsage: sed [OPTION]... {script} [input-file]...";
        return call.fail(1, text);
    }
    let text = if parts.is_empty() { operands.remove(0).to_owned() } else { parts.join("\n") };
    let script = match parse::parse(&text, args.has('E'), &|name| call.read(name)) {
        Ok(script) => script,
        Err((_, reason)) if call.is_busybox() => return call.fail(1, &reason),
        Err((at, reason)) => {
            return call.fail(1, wrap!(reason, "-e expression #1, char {at}: {reason}"));
        }
    };
    let suffix = args.value('i');
    if suffix.is_some() && operands.is_empty() {
        return call.fail(1, "no input files");
    }
    let streams = !script.iter().any(parse::SedCommand::looks_ahead) && !args.has('z');
    let (texts, all_read) = call.file_contents(&operands, streams)?;
    let mut editor = Editor::new(&script, args.has('n'), if args.has('z') { '\0' } else { '\n' });
    let is_separate = suffix.is_some() || args.has('s');
    for files in texts.chunks(if is_separate { 1 } else { texts.len().max(1) }) {
        let inputs: Vec<&str> = files.iter().map(|(_, text)| text.as_str()).collect();
        let out = match editor.edit(&inputs) {
            Ok(out) => out,
            Err(limit) => return call.fail(4, limit.printout()),
        };
        let (name, old) = &files[0];
        match suffix {
            None => call.print(out),
            Some(suffix) => {
                if let Err(error) = replace_file(call, name, suffix, [old, &out]) {
                    call.print_fs_error(name, error);
                    return Ok(4);
                }
            }
        }
        if let Some(code) = editor.exit_code {
            call.is_done_reading = true;
            return Ok(code);
        }
    }
    Ok(if all_read { 0 } else { 2 })
}

/// Writes the new text of a file, and its old text to a backup if there is a suffix.
fn replace_file(
    call: &mut Call<'_>,
    name: &str,
    suffix: &str,
    [old, new]: [&str; 2],
) -> Result<(), FsError> {
    let path = call.path(name);
    if !suffix.is_empty() {
        call.world.write(&format!("{path}{suffix}"), FileKind::Text(old.into()))?;
    }
    call.world.write(&path, FileKind::Text(new.into()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_sim::budget::Exceeded;

    fn parse(script: &str) -> Result<Vec<parse::SedCommand>, (usize, orrery_sim::Printout)> {
        parse::parse(script, false, &|_| Err(FsError::NotFound))
    }

    fn edit(script: &str, text: &str) -> Result<String, Exceeded> {
        Editor::new(&parse(script).expect(script), false, '\n').edit(&[text])
    }

    #[test]
    fn scripts_edit_text() {
        for (script, text, expected) in [
            ("s/a/b/g", "aa\nca\n", "bb\ncb\n"),
            ("s/a/b/2; s#c#/#", "aa c\n", "ab /\n"),
            (r"s/\(a\)b/[\1&]/", "xab", "x[aab]"),
            ("2d", "1\n2\n3\n", "1\n3\n"),
            ("$d", "1\n2\n3\n", "1\n2\n"),
            ("/b/,/d/d", "a\nb\nc\nd\ne\n", "a\ne\n"),
            ("/b/!d", "a\nb\n", "b\n"),
            ("1a x", "1\n2\n", "1\nx\n2\n"),
            ("y/ab/cd/", "abc\n", "cdc\n"),
            ("2q", "1\n2\n3\n", "1\n2\n"),
            ("1!G;h;$!d", "1\n2\n3\n", "3\n2\n1\n"),
        ] {
            assert_eq!(edit(script, text).as_deref(), Ok(expected), "{script}");
        }
    }

    #[test]
    fn endless_scripts_name_a_limit() {
        let growing = format!("s/.*/{}/;", "&".repeat(500)).repeat(3);
        assert_eq!(edit(&growing, "a\n"), Err(Exceeded::Bytes));
        assert_eq!(edit(":a;h;G;ba", "a\n"), Err(Exceeded::Bytes));
        assert_eq!(edit(":a;ba", "a\n"), Err(Exceeded::Steps));
    }

    #[test]
    fn invalid_scripts_are_refused() {
        for script in ["k", "s/a/b", "{p", "p}", "bx", "1,p", "y/a/bc/", "s/a/\\1/", "pp", "a"] {
            assert!(parse(script).is_err(), "{script}");
        }
    }
}

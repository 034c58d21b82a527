//! Splits a text that is too long for the parser, such as the dump of a cluster.

use orrery_api::Value;
use orrery_manifest::{BYTES_MAX, read};
use orrery_report::Source;

/// A document, or an item of a list as kubectl prints it.
#[derive(Default)]
struct Piece {
    lines_before: usize,
    text: String,
    /// Whether it is an item of a list in YAML.
    is_item: bool,
}

/// Returns sources of the same name that the parser takes, in which each object keeps its lines.
/// The pods and ReplicaSets that a test would not apply are left out.
pub fn split_large(mut source: Source) -> Vec<Source> {
    if source.text.len() <= BYTES_MAX {
        return vec![source];
    }
    let is_json = source.text.trim_start().starts_with('{');
    let pieces = if is_json { json_items(&source.text) } else { yaml_pieces(&source.text) };
    if pieces.is_empty() {
        return vec![source];
    }
    source.text = String::new();
    let mut parts: Vec<Source> = Vec::new();
    let mut lines = 0;
    let mut is_in_list = false;
    for piece in pieces.into_iter().filter(|it| !is_derived(it)) {
        let added = piece.lines_before - lines + piece.text.len();
        let fits = parts.last().is_some_and(|it| it.text.len() + added <= BYTES_MAX);
        if !fits || piece.is_item && !is_in_list {
            let mut part = source.clone();
            part.text += if piece.is_item { "items:" } else { "" };
            parts.push(part);
            lines = 0;
        }
        if let Some(part) = parts.last_mut() {
            part.text += &"\n".repeat(piece.lines_before - lines);
            part.text += &piece.text;
            // The parser refuses this part, so the others would only take memory.
            if part.text.len() > BYTES_MAX {
                break;
            }
        }
        lines = piece.lines_before + piece.text.matches('\n').count();
        is_in_list = piece.is_item;
    }
    parts
}

fn yaml_pieces(text: &str) -> Vec<Piece> {
    let mut pieces = vec![Piece::default()];
    let mut is_list = false;
    let mut is_kept = true;
    let mut lines = text.split_inclusive('\n').enumerate().peekable();
    while let Some((lines_before, line)) = lines.next() {
        let starts_items = line.trim_end() == "items:"
            && lines.peek().is_some_and(|(_, next)| next.starts_with("- "));
        if line.starts_with("---") || is_list && line.starts_with("- ") {
            is_list = line.starts_with("- ");
            is_kept = true;
            pieces.push(Piece { lines_before, text: String::new(), is_item: is_list });
        } else if starts_items && !is_list {
            // The list's own fields are left out, both those before its items and those after.
            pieces.pop();
            is_list = true;
            is_kept = false;
        } else if is_list && line.starts_with(char::is_alphabetic) {
            is_kept = false;
        }
        if let Some(piece) = pieces.last_mut().filter(|_| is_kept) {
            piece.text += line;
        }
    }
    pieces
}

fn json_items(text: &str) -> Vec<Piece> {
    let mut pieces = Vec::new();
    let mut open: Option<Piece> = None;
    let lines = text.split_inclusive('\n').enumerate();
    for (lines_before, line) in lines.skip_while(|it| it.1.trim_end() != "    \"items\": [") {
        match (line.trim_end(), &mut open) {
            ("        {", None) => {
                open = Some(Piece { lines_before, text: line.to_owned(), is_item: false });
            }
            ("        }" | "        },", Some(piece)) => {
                piece.text += "        }\n";
                pieces.extend(open.take());
            }
            (_, Some(piece)) => piece.text += line,
            (_, None) => {}
        }
    }
    pieces.extend(open);
    pieces
}

/// Returns whether a controller made the object from the template of a stateless workload.
fn is_derived(piece: &Piece) -> bool {
    if !piece.text.contains("ownerReferences") {
        return false;
    }
    let Some(document) = read(&piece.text).0.pop() else { return false };
    let object = document.value.items().first().unwrap_or(&document.value);
    let is_workload = |owner: &Value| {
        matches!(owner.at("kind").text(), "Deployment" | "ReplicaSet" | "DaemonSet" | "Job")
    };
    matches!(object.at("kind").text(), "Pod" | "ReplicaSet")
        && object.at("metadata").at("ownerReferences").items().iter().any(is_workload)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_parts_of_a_dump_keep_their_lines_and_lose_the_owned_pods() {
        let data = "x".repeat(BYTES_MAX / 2);
        let owned = r#""metadata": {"ownerReferences": [{"kind": "ReplicaSet"}]}"#;
        let fields =
            ["A", "Pod", "B"].map(|it| format!(r#""kind": "{it}", {owned}, "a": "{data}""#));
        let join = |each: fn(&String) -> String| fields.iter().map(each).collect::<String>();
        for text in [
            join(|it| format!("---\n{{{it}}}\n")),
            format!("apiVersion: v1\nitems:\n{}kind: List\n", join(|it| format!("- {{{it}}}\n"))),
            format!(
                "{{\n    \"items\": [\n{}]}}",
                join(|it| format!("        {{\n{it}\n        }},\n"))
            ),
        ] {
            let parts = split_large(Source::new("dump", &text));
            assert_eq!(parts.len(), 2);
            for (part, kind) in parts.iter().zip(["\"A\"", "\"B\""]) {
                let line = |text: &str| text.lines().position(|it| it.contains(kind));
                assert_eq!(line(&part.text), line(&text));
                assert_eq!(read(&part.text).1, None);
            }
        }
    }
}

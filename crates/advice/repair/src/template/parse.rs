//! Divides a Go template into text, actions and blocks.
//!
//! Braces that belong to another program, such as those of an alerting rule, stay text.

use super::Line;
use crate::text;

/// The deepest nesting of blocks, parentheses or included templates.
pub(super) const DEPTH_MAX: usize = 24;
const HELM_WORDS: [&str; 7] =
    [".Values", ".Release.", ".Chart.", ".Files.", "include \"", "toYaml", ".Capabilities."];

pub(super) enum Node<'a> {
    Text(&'a str),
    Action(Action<'a>),
    /// An `if`, `with`, `range` or `define`, and each `else` of it.
    Block(Vec<Branch<'a>>),
}

#[derive(Clone, Copy)]
pub(super) struct Action<'a> {
    pub(super) code: &'a str,
    /// The rest of its line.
    pub(super) after: &'a str,
    pub(super) starts_line: bool,
}

pub(super) struct Branch<'a> {
    /// Empty for a plain `else`.
    pub(super) keyword: &'a str,
    pub(super) code: &'a str,
    pub(super) body: Vec<Node<'a>>,
}

fn split_keyword(code: &str) -> (&str, &str) {
    let end = code.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(code.len());
    (&code[..end], code[end..].trim_start())
}

/// Returns the offset of the `}}` that ends an action.
fn action_end(text: &str) -> Option<usize> {
    if text.trim_start_matches(['-', ' ']).starts_with("/*") {
        let end = text.find("*/")?;
        return Some(end + text[end..].find("}}")?);
    }
    let mut quote = None;
    let mut previous = ' ';
    for (at, c) in text.char_indices() {
        match c {
            '}' if quote.is_none() && previous == '}' => return Some(at - 1),
            '"' | '`' if previous == '\\' => {}
            '"' | '`' if quote.is_none() => quote = Some(c),
            _ if quote == Some(c) => quote = None,
            _ => {}
        }
        previous = c;
    }
    None
}

/// Returns the texts and the actions of a template, without blocks.
fn tokens<'a>(text: &'a str, known: &[Line]) -> Option<Vec<Node<'a>>> {
    let structure = text::structure(text);
    let mut tokens = Vec::new();
    // The keyword of each open block; `None` for another program's.
    let mut open: Vec<Option<&str>> = Vec::new();
    let mut variables = Vec::new();
    let mut taken = 0;
    let mut at = 0;
    let mut row = 0;
    while let Some(start) = text[at..].find("{{").map(|it| at + it) {
        row += text[at..start].matches('\n').count();
        let inner = &text[start + 2..][..action_end(&text[start + 2..])?];
        at = start + inner.len() + 4;
        let code = inner.trim_matches('-').trim();
        let (keyword, _) = split_keyword(code);
        let line = structure.get(row)?.trim_start();
        let first = code.split([' ', '.']).next().unwrap_or_default();
        let is_ours = match keyword {
            "end" => open.pop()?.is_some(),
            "else" => open.last()?.is_some(),
            _ if known.get(row)?.is_profile || line.starts_with('#') => false,
            _ => {
                known[row].has_action
                    || line.starts_with("{{")
                    || line.starts_with("value:") && !keyword.is_empty()
                    || code.starts_with(['"', '`'])
                    || variables.contains(&first)
                    || HELM_WORDS.iter().any(|word| code.contains(word))
                    || open.iter().flatten().any(|keyword| *keyword != "if")
            }
        };
        row += inner.matches('\n').count();
        if matches!(keyword, "if" | "with" | "range" | "define") {
            open.push(is_ours.then_some(keyword));
        }
        if open.len() > DEPTH_MAX || tokens.len() > 20_000 {
            return None;
        }
        if !is_ours {
            continue;
        }
        if first.starts_with('$') && code.contains(":=") {
            variables.push(first);
        }
        let before = &text[taken..start];
        tokens.push(Node::Text(if inner.starts_with('-') { before.trim_end() } else { before }));
        if !code.starts_with("/*") {
            let after = text[at..].lines().next().unwrap_or_default();
            let starts_line = text[..start].trim_end_matches(' ').ends_with('\n');
            tokens.push(Node::Action(Action { code, after, starts_line }));
        }
        taken = if inner.ends_with('-') { text.len() - text[at..].trim_start().len() } else { at };
    }
    tokens.push(Node::Text(&text[taken..]));
    Some(tokens)
}

pub(super) fn parse<'a>(text: &'a str, known: &[Line]) -> Option<Vec<Node<'a>>> {
    let branch = |code: &'a str| {
        let (keyword, code) = split_keyword(code);
        Branch { keyword, code, body: Vec::new() }
    };
    let mut open = vec![vec![branch("")]];
    for token in tokens(text, known)? {
        let code = if let Node::Action(action) = &token { action.code } else { "" };
        match split_keyword(code) {
            ("if" | "with" | "range" | "define", _) => open.push(vec![branch(code)]),
            ("else", rest) => open.last_mut()?.push(branch(rest)),
            ("end", _) => {
                let block = Node::Block(open.pop()?);
                open.last_mut()?.last_mut()?.body.push(block);
            }
            _ => open.last_mut()?.last_mut()?.body.push(token),
        }
    }
    let root = open.pop()?.pop()?;
    open.is_empty().then_some(root.body)
}

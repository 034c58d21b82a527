//! `envsubst`: replaces `$NAME` and `${NAME}` in stdin with environment variables.
//!
//! Models GNU gettext.

use super::{Call, ToolResult};
use crate::shell::lex::{is_name, name_len};

/// Splits the text after a `$` into the variable name and the rest.
pub fn variable_reference(text: &str) -> Option<(&str, &str)> {
    let inner = text.strip_prefix('{').unwrap_or(text);
    let (name, rest) = inner.split_at(name_len(inner));
    let rest = if inner.len() < text.len() { rest.strip_prefix('}')? } else { rest };
    is_name(name).then_some((name, rest))
}

/// Implements `envsubst [-v] [FORMAT]`. With a format, it replaces only the variables named there.
pub(crate) fn envsubst(call: &mut Call<'_>) -> ToolResult {
    let mut vars = call.shell.vars.clone();
    let format = match call.options.operands[..] {
        [format] if call.options.has('v') => {
            let names = format.split('$').skip(1).filter_map(variable_reference);
            names.for_each(|(name, _)| call.print(format!("{name}\n")));
            return Ok(0);
        }
        [] if call.options.has('v') => return call.fail(1, "missing arguments"),
        [] => None,
        [format] => Some(format),
        _ => return call.fail(1, "too many arguments"),
    };
    if let Some(format) = format {
        vars = orrery_sim::Map::new();
        for (name, _) in format.split('$').skip(1).filter_map(variable_reference) {
            vars.insert(name.into(), call.shell.vars.get(name).cloned().unwrap_or_default());
        }
    }
    let mut pieces = call.stdin_to_eof()?.split('$');
    call.print(pieces.next().unwrap_or_default());
    for piece in pieces {
        if call.is_output_full() {
            break;
        }
        match variable_reference(piece)
            .filter(|(name, _)| format.is_none() || vars.contains_key(*name))
        {
            Some((name, rest)) => {
                let value = vars.get(name).filter(|var| var.is_exported);
                call.print(format!("{}{rest}", value.map_or("", |var| var.text.as_str())));
            }
            None => call.print(format!("${piece}")),
        }
    }
    Ok(0)
}

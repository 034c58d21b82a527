//! The `context` directive: what the `at` on the next line of a saved session depended on.
//!
//! `busy` means that a command line was still running. `object=RESOURCE/NAMESPACE/NAME/RANK/NODE`
//! identifies the object behind a generated name. Only another engine version needs either.
//!
//! RANK counts from 0, oldest first, among the objects with the same prefix.

use super::ScriptError;
use super::tokens::{Token, Tokens};
use orrery_cluster::{Context, NamedObject, Resource};

/// Formats the directive with its line break. The default context needs none.
pub(super) fn serialize(context: &Context) -> String {
    let mut out = if context.is_busy { " busy".to_owned() } else { String::new() };
    for NamedObject { resource, namespace, name, rank, node } in &context.objects {
        out += &format!(" object={}/{namespace}/{name}/{rank}/{node}", resource.info().plural);
    }
    if out.is_empty() { out } else { format!("context{out}\n") }
}

/// Parses the arguments of the directive.
pub(super) fn parse(tokens: &mut Tokens<'_>) -> Result<Context, ScriptError> {
    let mut context = Context::default();
    while let Some(token) = tokens.next() {
        match token.text {
            "busy" => context.is_busy = true,
            _ => context.objects.push(object(token).ok_or_else(|| {
                token.error("expected busy or object=RESOURCE/NAMESPACE/NAME/RANK/NODE")
            })?),
        }
    }
    Ok(context)
}

fn object(token: Token<'_>) -> Option<NamedObject> {
    let fields: Vec<&str> = token.text.strip_prefix("object=")?.split('/').collect();
    let [resource, namespace, name, rank, node] = fields[..] else { return None };
    Some(NamedObject {
        resource: Resource::named(resource)?,
        namespace: namespace.into(),
        name: name.into(),
        rank: rank.parse().ok()?,
        node: node.into(),
    })
}

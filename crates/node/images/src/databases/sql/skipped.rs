//! Valid SQL that the engine does not execute. A script goes on after such a statement, as it would
//! on a real server.

use super::StatementResult;
use orrery_sim::declined;

/// Statements that change nothing that the engine stores.
const WITHOUT_EFFECT: [&str; 19] = [
    "\\q",
    "\\set",
    "\\restrict",
    "\\unrestrict",
    "analyze",
    "begin",
    "comment",
    "commit",
    "delimiter",
    "end",
    "flush",
    "grant",
    "lock",
    "reset",
    "revoke",
    "set",
    "start",
    "unlock",
    "vacuum",
];
/// Statements that would change data or return it.
const NOT_SIMULATED: [&str; 19] = [
    "alter",
    "call",
    "copy",
    "create",
    "deallocate",
    "do",
    "drop",
    "execute",
    "explain",
    "load",
    "prepare",
    "refresh",
    "rename",
    "replace",
    "rollback",
    "show",
    "source",
    "truncate",
    "with",
];

/// Returns the result of a statement with these lowercase words, or `None` if it is not SQL.
pub(super) fn result(keys: &[&str]) -> Option<StatementResult> {
    let is_index = matches!(keys, ["create", "index" | "unique" | "extension" | "sequence", ..]);
    let has_no_effect = WITHOUT_EFFECT.contains(&keys[0]) || is_index || keys.contains(&"owner");
    match has_no_effect {
        true => Some(StatementResult::Done(keys[0].to_uppercase())),
        false if NOT_SIMULATED.contains(&keys[0]) || keys[0].starts_with('\\') => {
            Some(notice(keys))
        }
        false => None,
    }
}

/// Returns whether a query or a change of rows has a subquery or a join, or reads a catalog.
pub(super) fn is_complex(keys: &[&str], database: &str) -> bool {
    let is_catalog = |name: &str| {
        ["pg_", "mysql.", "information_schema."].iter().any(|prefix| name.starts_with(prefix))
            || (database, name) == ("mysql", "user")
    };
    matches!(keys[0], "select" | "insert" | "update" | "delete")
        && (keys[1..].iter().any(|key| matches!(*key, "select" | "join" | "\\gexec"))
            || keys
                .windows(2)
                .any(|pair| matches!(pair[0], "from" | "update") && is_catalog(pair[1])))
}

/// Returns the notice that a statement was not executed.
pub(super) fn notice(keys: &[&str]) -> StatementResult {
    let verb = keys[0].to_uppercase();
    StatementResult::Skipped(declined!(
        "Warning: this {verb} statement is not simulated and was skipped\n"
    ))
}

//! RBAC binding subjects (users, groups and service accounts), parsed from flags.
//!
//! Models kubectl/pkg/cmd/create/create_rolebinding.go and kubectl/pkg/cmd/set/set_subject.go.
//! Invariant: every service account has a name and a namespace.

use super::error::Error;
use super::flags::Flags;
use orrery_api::Value;

/// The API group of roles and of `User` and `Group` subjects.
pub(crate) const GROUP: &str = "rbac.authorization.k8s.io";

/// Parses `--user`, `--group` and `--serviceaccount`. A service account written as `:name` defaults
/// to `namespace`, or is an error if that is empty.
pub(crate) fn from_flags(flags: &Flags, namespace: &str) -> Result<Vec<Value>, Error> {
    let mut subjects = Vec::new();
    for (flag, kind) in [("user", "User"), ("group", "Group")] {
        subjects.extend(flags.list(flag).iter().map(|name| {
            Value::map([
                ("apiGroup", GROUP.into()),
                ("kind", kind.into()),
                ("name", name.as_str().into()),
            ])
        }));
    }
    for account in flags.list("serviceaccount") {
        let invalid = || Error::plain("serviceaccount must be <namespace>:<name>");
        let (given, name) = account.split_once(':').ok_or_else(invalid)?;
        let namespace = if given.is_empty() { namespace } else { given };
        if namespace.is_empty() || name.is_empty() || name.contains(':') {
            return Err(invalid());
        }
        subjects.push(Value::map([
            ("kind", "ServiceAccount".into()),
            ("name", name.into()),
            ("namespace", namespace.into()),
        ]));
    }
    Ok(subjects)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{self, ResolvedCommand};

    #[test]
    fn service_account_needs_namespace_and_name() {
        let check = |account: &str, namespace: &str, expected: Result<&str, ()>| {
            let line = format!("create rolebinding a --role=b --serviceaccount={account}");
            let args: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
            let Ok(ResolvedCommand::Command(invocation)) = command::find(&args) else {
                unreachable!("it is a command");
            };
            let found = from_flags(&invocation.flags, namespace).map_err(|error| {
                assert_eq!(error.message(), "serviceaccount must be <namespace>:<name>".into());
            });
            let in_namespace = |all: Vec<Value>| all[0].at("namespace").text().to_owned();
            let found = found.map(in_namespace);
            assert_eq!(found.as_ref().map(String::as_str), expected.as_ref().copied(), "{account}");
        };
        check("ns:x", "here", Ok("ns"));
        check(":x", "here", Ok("here"));
        for invalid in [":x", "x", "ns:", ":", "ns:x:y"] {
            check(invalid, "", Err(()));
        }
        check("ns:", "here", Err(()));
    }
}

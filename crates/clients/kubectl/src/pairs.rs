//! `KEY=VALUE` and `KEY-` arguments, which set and remove labels, annotations and the like.
//!
//! Models kubectl/pkg/cmd/util GetResourcesAndPairs and ParsePairs.

use super::error::Error;
use orrery_api::Str;

/// Keys to set and to remove.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Pairs {
    /// Keys with their new values, in argument order.
    pub set: Vec<(Str, Str)>,
    pub removed: Vec<Str>,
}

/// Returns whether an argument is a pair rather than a resource name.
fn is_pair(arg: &str) -> bool {
    arg.contains('=') && !arg.starts_with('=') || arg.ends_with('-') && arg.len() > 1
}

/// Splits arguments into resources and pairs. `pair_type` names the pairs in errors.
pub fn split(args: &[String], pair_type: &str) -> Result<(Vec<String>, Vec<String>), Error> {
    let at = args.iter().position(|arg| is_pair(arg)).unwrap_or(args.len());
    let (resources, pairs) = args.split_at(at);
    if let Some(stray) = pairs.iter().find(|stray| !is_pair(stray)) {
        return Err(Error::plain(format!(
            "all resources must be specified before {pair_type} changes: {stray}"
        )));
    }
    Ok((resources.to_vec(), pairs.to_vec()))
}

/// Parses pairs. `pair_type` names them in errors.
pub fn parse(args: &[String], pair_type: &str) -> Result<Pairs, Error> {
    let mut pairs = Pairs::default();
    for arg in args {
        match arg.split_once('=') {
            Some((key, value)) => pairs.set.push((key.into(), value.into())),
            None => pairs.removed.push(arg[..arg.len() - 1].into()),
        }
    }
    let conflicts = |key: &&Str| pairs.set.iter().any(|(set, _)| set == *key);
    let conflicts: Vec<&str> = pairs.removed.iter().filter(conflicts).map(Str::as_str).collect();
    if !conflicts.is_empty() {
        let pair_type = match pair_type {
            "label" => "a label".to_owned(),
            "annotation" => "the following annotation(s)".to_owned(),
            pair_type => format!("the same {pair_type}"),
        };
        let keys = match pair_type.starts_with("the following") {
            true => format!(": {}", conflicts.join(", ")),
            false => String::new(),
        };
        return Err(Error::plain(format!(
            "can not both modify and remove {pair_type} in the same command{keys}"
        )));
    }
    Ok(pairs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resources_and_pairs_are_split() {
        let args = |line: &str| line.split(' ').map(str::to_owned).collect::<Vec<_>>();
        let (names, pairs) = split(&args("pod a k=v x- y="), "label").unwrap();
        assert_eq!(names, ["pod", "a"]);
        let parsed = parse(&pairs, "label").unwrap();
        assert_eq!(parsed.set, [("k".into(), "v".into()), ("y".into(), "".into())]);
        assert_eq!(parsed.removed, ["x"]);
        let error = split(&args("pod k=v a"), "label").unwrap_err();
        assert_eq!(
            error.message(),
            "all resources must be specified before label changes: a".into()
        );
        let error = parse(&args("k=v k-"), "annotation").unwrap_err();
        let text = "can not both modify and remove the following annotation(s) in the same \
                    command: k";
        assert_eq!(error.message(), text.into());
    }
}

//! Semantic versions and constraints on them. Models Masterminds/semver.

use std::cmp::Ordering;

#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Version {
    /// Major, minor and patch.
    pub numbers: [i64; 3],
    pub prerelease: String,
    /// How many of the numbers were given, rather than omitted or a wildcard.
    given: usize,
}

impl Version {
    /// Parses a version, which may start with `v` and omit the minor and patch numbers.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let numbers = text.split(['-', '+']).next()?;
        Self::pattern(text).filter(|_| !numbers.contains(['x', 'X', '*']))
    }

    fn pattern(text: &str) -> Option<Self> {
        let text = text.strip_prefix('v').unwrap_or(text).split('+').next()?;
        let (numbers, prerelease) = text.split_once('-').unwrap_or((text, ""));
        let mut version = Self { numbers: [0; 3], prerelease: prerelease.into(), given: 0 };
        for part in numbers.split('.').take_while(|part| !matches!(*part, "x" | "X" | "*")) {
            *version.numbers.get_mut(version.given)? = part.parse().ok()?;
            version.given += 1;
        }
        Some(version)
    }

    pub(crate) fn compare(&self, other: &Self) -> Ordering {
        // A release follows its prereleases, and numeric identifiers precede the others.
        let key = |it: &Self| {
            let part = |part: &str| part.parse::<u64>().map_err(|_| part.to_owned());
            let parts: Vec<_> = it.prerelease.split('.').map(part).collect();
            (it.numbers, it.prerelease.is_empty(), parts)
        };
        key(self).cmp(&key(other))
    }
}

/// Returns whether `version` satisfies a constraint such as `>=1.19-0 <2 || ^3.1`.
pub(crate) fn satisfies(version: &Version, constraint: &str) -> Result<bool, String> {
    let mut is_satisfied = false;
    for group in constraint.split("||") {
        let group = match group.split_once(" - ") {
            Some((low, high)) => format!(">={low} <={high}"),
            None => group.to_owned(),
        };
        let mut rest = group.trim();
        let mut all_hold = true;
        // A prerelease only satisfies a group that names one.
        let mut allows_prerelease = false;
        loop {
            let after = rest.trim_start_matches(['<', '>', '=', '!', '~', '^']);
            let operator = &rest[..rest.len() - after.len()];
            let after = after.trim_start();
            let (bound, after) = after.split_once([' ', ',']).unwrap_or((after, ""));
            let improper = || format!("improper constraint: {constraint}");
            let bound = Version::pattern(bound).ok_or_else(improper)?;
            allows_prerelease |= !bound.prerelease.is_empty();
            all_hold &= holds(version, operator, &bound).ok_or_else(improper)?;
            rest = after.trim_start_matches([' ', ',']);
            if rest.is_empty() {
                break;
            }
        }
        is_satisfied |= all_hold && (allows_prerelease || version.prerelease.is_empty());
    }
    Ok(is_satisfied)
}

/// Like [`satisfies`], but an invalid version or constraint is not satisfied.
pub(crate) fn is_compatible(version: &str, constraint: &str) -> bool {
    Version::parse(version).is_some_and(|version| satisfies(&version, constraint) == Ok(true))
}

fn holds(version: &Version, operator: &str, bound: &Version) -> Option<bool> {
    let order = version.compare(bound);
    let shares = |count: usize| version.numbers[..count] == bound.numbers[..count];
    let is_equal = if bound.given == 3 { order.is_eq() } else { shares(bound.given) };
    Some(match operator {
        "" | "=" => is_equal,
        "!=" => !is_equal,
        ">" => order.is_gt() && !is_equal,
        "<" => order.is_lt(),
        ">=" | "=>" => order.is_ge(),
        "<=" | "=<" => order.is_le() || is_equal,
        "~" | "~>" => order.is_ge() && shares(bound.given.min(2)),
        "^" => {
            let fixed = bound.numbers.iter().position(|number| *number > 0).map_or(3, |at| at + 1);
            order.is_ge() && shares(fixed.min(bound.given))
        }
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn constraints_match_as_in_helm() {
        for (version, constraint, expected) in [
            ("v1.36.0", ">=1.19-0", true),
            ("1.36.0-gke.1", ">=1.19", false),
            ("1.36.0-gke.1", ">= 1.19.0-0, <2", true),
            ("1.2.9", "~1.2.3", true),
            ("1.3.0", "~1.2.3", false),
            ("0.3.0", "^0.2.1", false),
            ("1.9.0", "^1.2", true),
            ("1.2.5", ">1.2", false),
            ("1.2.5", "1.2.x", true),
            ("3.0.0", "1 - 2 || *", true),
            ("1.0.0", "one", false),
        ] {
            assert_eq!(is_compatible(version, constraint), expected, "{version} {constraint}");
        }
    }
}

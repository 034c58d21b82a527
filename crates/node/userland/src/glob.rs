//! Glob matching with `*`, `?` and `[…]`.
//!
//! Models Go's path/filepath Match, which kubectl uses, and shell patterns, which agree on this
//! syntax.
//!
//! Invariant: matching takes O(pattern length × name length) time.

/// Returns whether `text` contains glob syntax.
pub fn is_pattern(text: &str) -> bool {
    // An unclosed bracket is literal, which allows the program name `[`.
    text.contains(['*', '?']) || text.split_once('[').is_some_and(|(_, after)| after.contains(']'))
}

/// Returns whether all of `name` matches `pattern`. `*` and `?` do not match `/`.
pub fn matches(pattern: &str, name: &str) -> bool {
    glob_match(pattern, name, Some('/'))
}

/// Returns whether all of `text` matches `pattern`, treating `/` as an ordinary character.
pub fn matches_text(pattern: &str, text: &str) -> bool {
    glob_match(pattern, text, None)
}

fn glob_match(pattern: &str, name: &str, separator: Option<char>) -> bool {
    let pattern: Vec<char> = pattern.chars().collect();
    let name: Vec<char> = name.chars().collect();
    let mut p = 0;
    let mut n = 0;
    // Matching backtracks to this position if the part after the last `*` fails.
    let mut retry: Option<(usize, usize)> = None;
    while n < name.len() {
        if pattern.get(p) == Some(&'*') {
            retry = Some((p + 1, n));
            p += 1;
            continue;
        }
        match match_char(&pattern[p.min(pattern.len())..], name[n], separator) {
            Some(len) => (p, n) = (p + len, n + 1),
            None => {
                let Some((star, at)) = retry.filter(|(_, at)| Some(name[*at]) != separator) else {
                    return false;
                };
                retry = Some((star, at + 1));
                (p, n) = (star, at + 1);
            }
        }
    }
    pattern[p..].iter().all(|&c| c == '*')
}

/// Matches `c` against the first element of `pattern` and returns that element's length.
fn match_char(pattern: &[char], c: char, separator: Option<char>) -> Option<usize> {
    match pattern.first()? {
        '?' => (Some(c) != separator).then_some(1),
        '[' => {
            let close = pattern.iter().skip(2).position(|&p| p == ']')? + 2;
            let (negated, set) = match pattern[1] {
                '!' | '^' if close > 2 => (true, &pattern[2..close]),
                _ => (false, &pattern[1..close]),
            };
            let listed = set.contains(&c);
            let ranged = set.windows(3).any(|w| w[1] == '-' && (w[0]..=w[2]).contains(&c));
            ((listed || ranged) != negated).then_some(close + 1)
        }
        literal => (*literal == c).then_some(1),
    }
}

/// Translates a glob to a regex. With `lazy`, `*` is non-greedy.
pub fn to_regex(pattern: &str, lazy: bool) -> String {
    let mut out = String::new();
    let mut rest = pattern;
    while let Some(c) = rest.chars().next() {
        let set = rest.strip_prefix('[').and_then(|inner| {
            let first = inner.chars().next()?;
            let end = first.len_utf8() + inner[first.len_utf8()..].find(']')?;
            Some((&inner[..end], &inner[end + 1..]))
        });
        if let Some((set, after)) = set {
            let (open, set) = match set.strip_prefix(['!', '^']).filter(|set| !set.is_empty()) {
                Some(set) => ("[^", set),
                None => ("[", set),
            };
            out.push_str(open);
            for c in set.chars() {
                out.extend((c != '-' && c.is_ascii_punctuation()).then_some('\\'));
                out.push(c);
            }
            out.push(']');
            rest = after;
            continue;
        }
        match c {
            '*' => out.push_str(if lazy { ".*?" } else { ".*" }),
            '?' => out.push('.'),
            c => out.push_str(&regex_lite::escape(c.encode_utf8(&mut [0; 4]))),
        }
        rest = &rest[c.len_utf8()..];
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns() {
        let check = |pattern: &str, name: &str, expected: bool| {
            assert_eq!(matches(pattern, name), expected, "{pattern} {name}");
        };
        check("*.yaml", "pod.yaml", true);
        check("*.yaml", "pod.yml", false);
        check("*", "", true);
        check("a*b*c", "aXbYbZc", true);
        check("a*b*c", "aXbYbZ", false);
        check("p?d-[0-9].yaml", "pod-7.yaml", true);
        check("p?d-[!0-9].yaml", "pod-7.yaml", false);
        check("*", "dir/pod", false);
        check("[", "[", false);
        check("[*]", "*", true);
        check(&"*a".repeat(50), &"a".repeat(200), true);
        assert!(matches_text("*", "dir/pod") && matches_text("/etc/*", "/etc/a/b"));
    }

    #[test]
    fn globs_translate_to_regexes() {
        assert_eq!(to_regex("a.*[!b-d]?", false), r"a\..*[^b-d].");
        assert_eq!(to_regex("*[*]", true), r".*?[\*]");
    }
}

//! Output normalization: masks what varies between runs, such as hashes, random names, times, ages
//! and addresses.
//!
//! Models the normalization applied to the transcripts when they were recorded. Applied to both
//! sides of a comparison, it leaves only what must be equal. Invariant: normalizing is idempotent.

use orrery_sim::SharedSort;

/// The alphabet of a pod template hash, which is a decimal number encoded in the name alphabet.
const HASH: &[u8] = b"bcdf456789";
/// The alphabet of a generated name's random suffix.
const RANDOM: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";
/// The length of a random suffix, and its placeholder.
const RANDOM_LEN: usize = 5;
const RANDOM_MARK: &str = "XXXXX";

/// Returns how many expected lines the output contains, and the number of expected lines.
pub fn common_lines(expected: &str, output: &str) -> (usize, usize) {
    let expected = masked(expected, Mask::Elapsed);
    let output = masked(output, Mask::Elapsed);
    let mut found: Vec<&str> = output.lines().collect();
    let has = |line: &str| {
        let at = found.iter().position(|other| line_matches(line, other));
        at.map(|at| found.swap_remove(at)).is_some()
    };
    let wanted = expected.lines().filter(|line| !line.is_empty());
    let matched: Vec<bool> = wanted.map(has).collect();
    (matched.iter().filter(|is_found| **is_found).count(), matched.len())
}

/// Normalizes output for comparison: replaces varying values with placeholders, collapses runs of
/// spaces, sorts table rows, events and environment variables, and moves the lines of a background
/// `port-forward` to the end.
pub fn normalise(output: &str) -> String {
    masked(output, Mask::All)
}

/// Which durations are replaced by `AGE`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Mask {
    All,
    /// Configured durations, such as a toleration's `300s`, stay.
    Elapsed,
}

/// Compares two masked lines. A recorded `AGE` also matches a configured duration.
fn line_matches(expected: &str, found: &str) -> bool {
    expected == found || expected.contains("AGE") && expected == mask_line(found, Mask::All)
}

/// Returns whether a duration (or CPU quantity) that follows `prefix` on its line is configured.
fn is_configured(prefix: &str) -> bool {
    const PHRASES: [&str; 6] =
        ["op=Exists for", "NoExecute for", "up to", "retry after", "timeout reached:", "Duration:"];
    /// YAML keys whose values are measured.
    const MEASURED: [&str; 2] = ["averageValue", "window"];
    let prefix = prefix.trim();
    let key = prefix.trim_start_matches("- ").strip_suffix(':').unwrap_or_default();
    let is_yaml_key = key.starts_with(|c: char| c.is_ascii_lowercase()) && !key.contains(' ');
    PHRASES.iter().any(|phrase| prefix.ends_with(phrase))
        || is_yaml_key && !MEASURED.contains(&key)
        // The row of allocated resources in `kubectl describe node`.
        || prefix.starts_with("cpu  ") || prefix == "cpu"
}

fn masked(output: &str, mask: Mask) -> String {
    let lines = output.lines().filter(|line| !is_job_notice(line));
    let mut lines: Vec<String> =
        lines.map(|line| collapse_spaces(&mask_line(line, mask))).collect();
    lines.shared_sort_by_key(|line| line.starts_with("Handling connection for "));
    sort_logs(&mut lines);
    sort_tables(&mut lines);
    sort_events(&mut lines);
    sort_variables(&mut lines);
    while lines.last().is_some_and(String::is_empty) {
        lines.pop();
    }
    lines.join("\n")
}

/// Returns the first differing line of two normalized outputs as (expected, found), with `None` for
/// a side that has ended. Returns `None` if they are equal.
///
/// Real programs print none of the terminal's hints, so those count only if one is expected.
pub fn first_difference(expected: &str, found: &str) -> Option<(Option<String>, Option<String>)> {
    let is_hint = |line: &str| line.starts_with(orrery_terminal::HINT_PREFIX);
    let has_hints = expected.lines().any(is_hint);
    let expected = masked(expected, Mask::Elapsed);
    let found = masked(found, Mask::Elapsed);
    let mut a = expected.lines();
    let mut b = found.lines().filter(|it| has_hints || !is_hint(it));
    loop {
        match (a.next(), b.next()) {
            (None, None) => return None,
            (Some(a), Some(b)) if line_matches(a, b) => {}
            (a, b) => return Some((a.map(Into::into), b.map(Into::into))),
        }
    }
}

/// Replaces the varying values in one line with placeholders.
fn mask_line(line: &str, mask: Mask) -> String {
    let mut out = String::with_capacity(line.len());
    let mut at = 0;
    while let Some(c) = line[at..].chars().next() {
        let before = line[..at].chars().next_back();
        let is_kept = |placeholder: &str| {
            placeholder == "AGE" && mask == Mask::Elapsed && is_configured(&line[..at])
        };
        match replacement(&line[at..], before).filter(|(_, placeholder)| !is_kept(placeholder)) {
            Some((len, placeholder)) => {
                out.push_str(placeholder);
                at += len;
            }
            None => {
                out.push(c);
                at += c.len_utf8();
            }
        }
    }
    out
}

/// Returns the length in bytes and the placeholder of a varying value at the start of `rest`.
/// Patterns are tried in the order used for the recordings.
fn replacement(rest: &str, before: Option<char>) -> Option<(usize, &'static str)> {
    let at_boundary = before.is_none_or(|c| !c.is_ascii_alphanumeric());
    dashed(rest)
        .or_else(|| token_volume(rest))
        .or_else(|| uuid(rest).filter(|_| at_boundary))
        .or_else(|| hex_id(rest).filter(|_| at_boundary))
        .or_else(|| volume_dir(rest))
        .or_else(|| timestamp(rest).filter(|_| at_boundary))
        .or_else(|| log_time(rest).filter(|_| at_boundary))
        .or_else(|| address(rest).filter(|_| at_boundary && before != Some('.')))
        .or_else(|| revision(rest))
        .or_else(|| age(rest, before))
}

/// Matches `-<hash>-<random>`, `-<hash>`, a label's `=<hash>`, or `-<random>`.
fn dashed(rest: &str) -> Option<(usize, &'static str)> {
    if let Some(after) = rest.strip_prefix("pod-template-hash=") {
        let len = span_len(after, HASH);
        let len = if len == 0 && after.starts_with("HASH") { 4 } else { len };
        return (len > 0).then_some((rest.len() - after.len() + len, "pod-template-hash=HASH"));
    }
    let after = rest.strip_prefix('-')?;
    let hash = if after.starts_with("HASH") { 4 } else { span_len(after, HASH) };
    if (8..=10).contains(&hash) || after.starts_with("HASH") {
        let remainder = &after[hash..];
        if let Some(random) = remainder.strip_prefix('-').and_then(random) {
            return Some((1 + hash + 1 + random, "-HASH-XXXXX"));
        }
        // A `generateName` prefix ends in a dash.
        if ends_name(remainder.strip_prefix('-').unwrap_or(remainder)) {
            return Some((1 + hash, "-HASH"));
        }
    }
    random(after).map(|len| (1 + len, "-XXXXX"))
}

/// Matches a random name suffix or its placeholder.
fn random(text: &str) -> Option<usize> {
    let is_random = span_len(text, RANDOM) == RANDOM_LEN || text.starts_with(RANDOM_MARK);
    (is_random && ends_name(&text[RANDOM_LEN..])).then_some(RANDOM_LEN)
}

fn ends_name(text: &str) -> bool {
    !text.starts_with(|c: char| c.is_ascii_alphanumeric() || c == '-')
}

fn span_len(text: &str, alphabet: &[u8]) -> usize {
    text.bytes().take_while(|b| alphabet.contains(b)).count()
}

fn token_volume(rest: &str) -> Option<(usize, &'static str)> {
    let after = rest.strip_prefix("kube-api-access-")?;
    let len = after.bytes().take_while(u8::is_ascii_alphanumeric).count();
    (len == RANDOM_LEN).then_some((rest.len() - after.len() + len, "kube-api-access-XXXXX"))
}

/// Matches `pattern`, in which `0` is a digit, `a` a letter, `x` a hex digit and anything else a
/// literal. Returns the length.
fn match_pattern(text: &str, pattern: &str) -> Option<usize> {
    let bytes = text.as_bytes().get(..pattern.len())?;
    let fits = |(byte, shape): (&u8, u8)| match shape {
        b'0' => byte.is_ascii_digit(),
        b'a' => byte.is_ascii_alphabetic(),
        b'x' => byte.is_ascii_hexdigit(),
        other => *byte == other,
    };
    bytes.iter().zip(pattern.bytes()).all(fits).then_some(pattern.len())
}

fn uuid(rest: &str) -> Option<(usize, &'static str)> {
    match_pattern(rest, "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx").map(|len| (len, "UID"))
}

/// Matches a container ID, sandbox ID or digest: 64 or 32 hex digits.
fn hex_id(rest: &str) -> Option<(usize, &'static str)> {
    let len = rest.bytes().take_while(u8::is_ascii_hexdigit).count();
    matches!(len, 64 | 32).then_some((len, "HEX"))
}

/// Matches a volume's timestamped directory, such as `..2026_12_23_17_12_03.2945546957`.
fn volume_dir(rest: &str) -> Option<(usize, &'static str)> {
    let len = match_pattern(rest, "..0000_00_00_00_00_00.0")?;
    let more = rest[len..].bytes().take_while(u8::is_ascii_digit).count();
    Some((len + more, "..FOLDER"))
}

/// Matches the time formats of web server logs and of `ls`.
fn log_time(rest: &str) -> Option<(usize, &'static str)> {
    match_pattern(rest, "00/aaa/0000:00:00:00 +0000")
        .or_else(|| match_pattern(rest, "0000/00/00 00:00:00"))
        .or_else(|| match_pattern(rest, "aaa 00 00:00"))
        .or_else(|| match_pattern(rest, "aaa  0 00:00"))
        .map(|len| (len, "TIME"))
}

/// Matches RFC 3339 with any fraction, and RFC 1123 with a numeric zone.
fn timestamp(rest: &str) -> Option<(usize, &'static str)> {
    if let Some(mut len) = match_pattern(rest, "0000-00-00T00:00:00") {
        if rest[len..].starts_with('.') {
            len += 1 + rest[len + 1..].bytes().take_while(u8::is_ascii_digit).count();
        }
        let zone = if rest[len..].starts_with('Z') {
            1
        } else {
            match_pattern(&rest[len..], "+00:00")
                .or_else(|| match_pattern(&rest[len..], "-00:00"))?
        };
        return Some((len + zone, "TIME"));
    }
    match_pattern(rest, "aaa, 00 aaa 0000 00:00:00 +0000").map(|len| (len, "TIME"))
}

/// Matches pod IPs (10.244.0.0/16) and Service IPs (10.96.0.0/12).
fn address(rest: &str) -> Option<(usize, &'static str)> {
    let mut len = 0;
    let mut parts = [0u32; 4];
    for (at, part) in parts.iter_mut().enumerate() {
        if at > 0 {
            rest[len..].strip_prefix('.')?;
            len += 1;
        }
        let digits = rest[len..].bytes().take_while(u8::is_ascii_digit).count();
        *part = rest[len..len + digits].parse().ok().filter(|_| digits <= 3)?;
        len += digits;
    }
    match parts {
        [10, 244, ..] => Some((len, "POD_IP")),
        [10, 96..=111, ..] => Some((len, "CLUSTER_IP")),
        _ => None,
    }
}

fn revision(rest: &str) -> Option<(usize, &'static str)> {
    const BEFORE: &str = "resourceVersion: \"";
    let after = rest.strip_prefix(BEFORE)?;
    let digits = after.bytes().take_while(u8::is_ascii_digit).count();
    let is_match = digits > 0 && after[digits..].starts_with('"');
    is_match.then_some((BEFORE.len() + digits + 1, "resourceVersion: \"RV\""))
}

/// Matches a duration that stands alone, as in `42s`, or in parentheses with a count, as in
/// `2 (5m30s ago)` and `(x5 over 2d4h)`.
fn age(rest: &str, before: Option<char>) -> Option<(usize, &'static str)> {
    let mut len = 0;
    for _ in 0..2 {
        let digits = rest[len..].bytes().take_while(u8::is_ascii_digit).count();
        let unit = rest[len + digits..].starts_with(['s', 'm', 'h', 'd', 'y']);
        if digits == 0 || !unit {
            break;
        }
        len += digits + 1;
    }
    let begins = before.is_none_or(|c| c == ' ' || c == '\t');
    let ends = rest[len..].chars().next().is_none_or(|c| c.is_whitespace() || c == ')');
    let is_ago = before == Some('(') && rest[len..].starts_with(" ago)");
    (len > 0 && (begins && ends || is_ago)).then_some((len, "AGE"))
}

/// Collapses longer runs of spaces to two, and trims trailing whitespace.
fn collapse_spaces(line: &str) -> String {
    let mut out = String::with_capacity(line.len());
    let mut rest = line.trim_end();
    while let Some(at) = rest.find("  ") {
        out.push_str(&rest[..at + 2]);
        rest = rest[at..].trim_start_matches(' ');
    }
    out + rest
}

/// Returns whether a line is a job control notice, such as `[1] 1234` or `[1]+  Done`. Only
/// interactive shells print these, so the recordings have none.
fn is_job_notice(line: &str) -> bool {
    let rest = line.strip_prefix('[').and_then(|rest| rest.split_once(']'));
    rest.is_some_and(|(number, rest)| {
        let is_number = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
        is_number(number) && (is_number(rest.trim()) || rest.starts_with(['+', '-']))
    })
}

/// Sorts prefixed log lines by container, since kubectl prints containers in arbitrary order.
fn sort_logs(lines: &mut [String]) {
    let source = |line: &String| match line.strip_prefix("[pod/").and_then(|it| it.split_once(']'))
    {
        Some((source, _)) => source.to_owned(),
        None => String::new(),
    };
    for block in lines.chunk_by_mut(|a, b| !source(a).is_empty() && !source(b).is_empty()) {
        block.shared_sort_by_key(source);
    }
}

/// Sorts the rows below each table header.
fn sort_tables(lines: &mut [String]) {
    let mut at = 0;
    while at < lines.len() {
        if is_heading(&lines[at]) {
            let end = lines[at..].iter().position(String::is_empty).map_or(lines.len(), |n| at + n);
            lines[at + 1..end].shared_sort();
            at = end;
        }
        at += 1;
    }
}

/// Returns whether a line is a table header such as `NAME  READY  UP-TO-DATE`.
fn is_heading(line: &str) -> bool {
    let columns: Vec<_> = line.split("  ").map(str::trim).collect();
    let is_column_name = |text: &str| {
        (text.len() > 1 || columns.len() > 1)
            && text.chars().all(|c| c.is_ascii_uppercase() || " -()/_".contains(c))
            && text.starts_with(|c: char| c.is_ascii_uppercase())
    };
    !line.starts_with(' ') && columns.iter().all(|column| is_column_name(column))
}

/// Sorts the event rows of `kubectl describe`.
fn sort_events(lines: &mut [String]) {
    let is_row = |line: &String| line.starts_with("  ");
    let mut at = 0;
    while at + 2 < lines.len() {
        if lines[at] == "Events:" && lines[at + 2].starts_with("  ----") {
            let from = at + 3;
            let rows = lines[from..].iter().take_while(|line| is_row(line)).count();
            lines[from..from + rows].shared_sort();
            at = from + rows;
        }
        at += 1;
    }
}

/// Sorts consecutive environment variables, since `env` prints them in arbitrary order.
fn sort_variables(lines: &mut [String]) {
    let is_variable = |line: &String| {
        let name = line.split_once('=').map_or("", |(name, _)| name);
        let is_letter = |c: char| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_';
        !name.is_empty() && name.chars().all(is_letter)
    };
    for block in lines.chunk_by_mut(|a, b| is_variable(a) && is_variable(b)) {
        block.shared_sort();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(output: &str, expected: &str) {
        assert_eq!(normalise(output), expected, "{output:?}");
        assert_eq!(normalise(expected), expected, "once more: {output:?}");
    }

    #[test]
    fn random_names_and_hashes() {
        check("pod/web-7c5ddbdf54-x7k2p", "pod/web-HASH-XXXXX");
        check("replicaset.apps/web-7c5ddbdf54 created", "replicaset.apps/web-HASH created");
        check("job-x7k2p, kube-proxy", "job-XXXXX, kube-proxy");
        check("app=web,pod-template-hash=7c5ddbdf54", "app=web,pod-template-hash=HASH");
        check("kube-api-access-abcde:", "kube-api-access-XXXXX:");
        check("uid: 12345678-1234-4234-8234-123456789abc", "uid: UID");
    }

    #[test]
    fn times_and_ages() {
        check("creationTimestamp: \"2026-01-05T09:00:00Z\"", "creationTimestamp: \"TIME\"");
        check("RenewTime:  Mon, 05 Jan 2026 09:00:00 +0000", "RenewTime:  TIME");
        check("  op=Exists for 300s", "  op=Exists for AGE");
        check("a   5m30s   x", "a  AGE  x");
        check("delay=0s period=10s 3smile 5", "delay=0s period=10s 3smile 5");
        check("web  1 (7s ago)  2m", "web  1 (AGE ago)  AGE");
        check("  3s (x5 over 2m11s)  kubelet", "  AGE (x5 over AGE)  kubelet");
        check("f(7s) (8s", "f(7s) (8s");
    }

    #[test]
    fn configured_durations_are_compared() {
        let toleration = |duration: &str| format!("  not-ready:NoExecute op=Exists for {duration}");
        assert!(first_difference(&toleration("300s"), &toleration("30s")).is_some());
        assert_eq!(common_lines(&toleration("300s"), &toleration("30s")), (0, 1));
        assert_eq!(first_difference(&toleration("300s"), &toleration("300s")), None);
        assert_eq!(first_difference(&toleration("AGE"), &toleration("30s")), None);
        assert!(first_difference("      cpu: 100m", "      cpu: 200m").is_some());
        assert_eq!(first_difference("window: 10s\nweb   5m", "window: 12s\nweb   7s"), None);
    }

    #[test]
    fn addresses_and_revisions() {
        check("10.244.1.7:80,10.96.0.1 10.112.0.1", "POD_IP:80,CLUSTER_IP 10.112.0.1");
        check("110.244.1.7 192.168.1.101", "110.244.1.7 192.168.1.101");
        check("  resourceVersion: \"42\"", "  resourceVersion: \"RV\"");
        check(&format!("containerd://{}", "0a".repeat(32)), "containerd://HEX");
        check("..data -> ..2026_12_23_17_12_03.2945546957", "..data -> ..FOLDER");
        check("- [23/Dec/2026:17:29:27 +0000] \"GET", "- [TIME] \"GET");
        check("2026/12/23 17:29:21 [emerg]  3 Dec 23 17:19 f", "TIME [emerg]  3 TIME f");
    }

    #[test]
    fn rows_are_sorted_and_other_lines_are_not() {
        check("NAME   AGE\nb      1s\na      2s\n\nz\ny", "NAME  AGE\na  AGE\nb  AGE\n\nz\ny");
        check(
            "Events:\n  Type   Age\n  ----   ---\n  Normal  1s  b\n  Normal  2s  a\n",
            "Events:\n  Type  Age\n  ----  ---\n  Normal  AGE  a\n  Normal  AGE  b",
        );
        check("B=1\nA_2=3\nb\na", "A_2=3\nB=1\nb\na");
        check("R  M\nb  2\na  1", "R  M\na  1\nb  2");
        check("[pod/a/w] 2\n[pod/a/w] 1\n[pod/a/c] 3", "[pod/a/c] 3\n[pod/a/w] 2\n[pod/a/w] 1");
        check("[1] 1005\nup\n[1]+  Done  x\n[0] a", "up\n[0] a");
    }

    #[test]
    fn finds_the_first_differing_line() {
        assert_eq!(first_difference("a  1s\n", "a    7m2s"), None);
        assert_eq!(first_difference("a\nb", "a\nc"), Some((Some("b".into()), Some("c".into()))));
        assert_eq!(first_difference("a", "a\nc"), Some((None, Some("c".into()))));
    }
}

//! Finds what may be a password in a variable, a command or a configuration file.
//!
//! Invariant: the time is linear in the length of the text.

use std::collections::BTreeSet;
use std::ops::Range;

use orrery_images::conventions::{
    CREDENTIAL_ENDINGS, Convention, FORWARDING_ENDINGS, PASSWORD_ENDINGS, PASSWORD_FLAGS,
    POINTER_ENDINGS, ROOT_FOLDERS,
};
use orrery_sim::SharedSort;

/// The length from which a word of letters and digits is taken for a token.
const TOKEN_MIN: usize = 20;
const QUOTES: [char; 2] = ['"', '\''];
/// The characters that end a word of a command.
const WORD_ENDS: &str = " \t\r\n;&|)\"'`";

type Span = Range<usize>;

/// What the rest of the input tells about a text.
#[derive(Default)]
pub struct Scanner {
    /// The first folder of each path at which a volume is mounted.
    pub mounts: BTreeSet<String>,
    /// Passwords that are found wherever they stand as a word.
    pub known: BTreeSet<String>,
}

impl Scanner {
    /// Returns the places of the passwords in a text, in order and without overlaps.
    pub fn find(&self, text: &str) -> Vec<Span> {
        let mut all = [private_keys(text), continuations(text)].concat();
        let mut command = CommandLine::default();
        let mut is_certificate = false;
        for line in text.lines() {
            is_certificate &= !line.trim().contains([' ', '-']);
            if !is_certificate {
                all.extend(assignments(line));
                all.extend(directive(line));
                all.extend(command.in_line(line));
                all.extend(line.split_whitespace().flat_map(logins));
                all.extend(line.split_whitespace().flat_map(tokens));
            }
            is_certificate |= line.ends_with("BEGIN CERTIFICATE-----");
        }
        if !self.known.is_empty() {
            let words = text.split(|c| WORD_ENDS.contains(c) || "=:,<>".contains(c));
            all.extend(words.filter(|it| self.known.contains(*it)));
        }
        all.retain(|it| !self.is_harmless(it) && !it.starts_with("http://"));
        let mut spans: Vec<Span> = all.into_iter().map(|it| span_in(text, it)).collect();
        spans.shared_sort_by_key(|it| it.start);
        spans.dedup_by(|next, last| {
            let overlaps = next.start < last.end;
            if overlaps {
                last.end = last.end.max(next.end);
            }
            overlaps
        });
        spans
    }

    /// Returns whether a value is a switch, a path or a reference to a variable.
    pub(super) fn is_harmless(&self, text: &str) -> bool {
        let is_path = first_folder(text)
            .is_some_and(|own| self.mounts.contains(own) || ROOT_FOLDERS.list().contains(&own));
        let switches = ["", "0", "1", "true", "false", "yes", "no", "on", "off", "none", "null"];
        is_path || is_reference(text) || switches.iter().any(|it| text.eq_ignore_ascii_case(it))
    }
}

/// Returns the place of a slice in the text that it was taken from.
fn span_in(text: &str, slice: &str) -> Span {
    let start = slice.as_ptr().addr() - text.as_ptr().addr();
    start..start + slice.len()
}

pub(super) fn first_folder(path: &str) -> Option<&str> {
    path.strip_prefix('/')?.split('/').next()
}

/// Returns whether a value starts with something that a shell or a template fills in.
fn is_reference(text: &str) -> bool {
    let Some(rest) = text.trim_start_matches('\\').strip_prefix('$') else {
        return text.starts_with('`') || text.starts_with("{{");
    };
    let name = rest.split(|c| WORD_ENDS.contains(c) || ",/:=@\\".contains(c)).next().unwrap_or("");
    let is_likely = name.len() == 1
        || name.contains('_')
        || name.chars().all(|c| c.is_ascii_uppercase())
        || has_ending(name, CREDENTIAL_ENDINGS);
    rest.starts_with(['(', '{'])
        || is_likely && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

pub(super) fn is_pointer(name: &str) -> bool {
    has_ending(&name.to_ascii_lowercase(), POINTER_ENDINGS)
}

/// Returns whether any word of a name may mean a credential.
pub fn names_credential(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let mut words = lower.split(|c: char| !c.is_ascii_alphabetic());
    words.any(|word| has_ending(word, CREDENTIAL_ENDINGS)) && !is_pointer(name)
}

/// Returns whether a name plainly means a credential.
pub(super) fn names_password(name: &str) -> bool {
    let letters = name.to_ascii_lowercase().replace(|c: char| !c.is_ascii_alphabetic(), "");
    has_ending(&letters, PASSWORD_ENDINGS) && !has_ending(&letters, FORWARDING_ENDINGS)
}

fn has_ending(word: &str, endings: Convention) -> bool {
    endings.list().iter().any(|it| word.ends_with(it))
}

/// Returns whether a value is neither a word, an amount, an address nor a list of options.
pub(super) fn is_opaque(text: &str) -> bool {
    let has_digit = text.contains(|c: char| c.is_ascii_digit());
    let has_capital = text.contains(|c: char| c.is_ascii_uppercase());
    text.chars().filter(char::is_ascii_alphabetic).count() > 3
        && !text.trim_end_matches('=').contains([':', '.', ' ', '=', ',', '\n'])
        && (has_digit && (has_capital || !text.contains(['-', '/']))
            || text.contains(['!', '#', '%', '^']))
}

/// Returns the value at the start of a text: what is quoted, or else up to a character of `ends`.
fn value<'a>(text: &'a str, ends: &str) -> &'a str {
    let quote = ["\"", "'", "\\\""].into_iter().find(|it| text.starts_with(it));
    let inner = &text[quote.map_or(0, str::len)..];
    let length = match quote {
        _ if is_reference(inner) => 0,
        // The quote closes a string, as in `grep "password=" file`.
        Some(_) if inner.starts_with([' ', ';', ')', '|']) => 0,
        Some(quote) => {
            let mut closing = inner.match_indices(quote).map(|(at, _)| at);
            closing.find(|at| !inner[..*at].ends_with('\\')).unwrap_or(inner.len())
        }
        None => inner.find(|c| ends.contains(c)).unwrap_or(inner.len()),
    };
    inner[..length].trim_end_matches([' ', '\t', '\\'])
}

fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || "_-.".contains(c)
}

/// Returns the values of `password=A`, `password: B`, `"password": "C"` and `<password>D<`.
fn assignments(line: &str) -> Vec<&str> {
    let mut all = Vec::new();
    let mut done = 0;
    for (at, sign) in line.match_indices(['=', ':', '>']) {
        if at >= done
            && let Some(found) = assigned(&line[..at], sign, &line[at + 1..])
        {
            done = span_in(line, found).end;
            all.push(found);
        }
    }
    all
}

/// Returns the value after a sign, if the name before it is that of a credential.
fn assigned<'a>(before: &str, sign: &str, after: &'a str) -> Option<&'a str> {
    let key = before.trim_end().trim_end_matches(['"', '\'', '\\', ']']);
    let lead = key.trim_end_matches(is_in_name);
    let name = &key[lead.len()..];
    let lead = lead.trim_end_matches([' ', '\t', '-', '#']);
    let is_tight = key.len() == before.len() && !after.starts_with(' ');
    let rest = after.trim_start_matches('>').trim_start();
    let found = match sign {
        "=" if after.starts_with(['=', '~', '(']) => return None,
        "=" if is_tight && names_credential(name) => {
            // Only among other options does a comma or an ampersand end it.
            match lead.chars().next_back() {
                Some(',') => value(after, ", \t;\"'"),
                None if !after.starts_with("http://") => value(after, " \t;"),
                _ => value(after, WORD_ENDS),
            }
        }
        _ if !names_password(name) || lead.ends_with("\"$") => return None,
        ">" if lead.ends_with('<') => value(after, "<"),
        ":" if lead.ends_with("${") && !after.starts_with(['?', '+']) => {
            value(after.trim_start_matches(['-', '=']), "}")
        }
        ">" => return None,
        _ if is_tight && !rest.starts_with(QUOTES) || rest.starts_with(['{', '[', '|', '>']) => {
            return None;
        }
        _ if lead.is_empty() => value(rest, ""),
        _ if lead.ends_with(['"', '\'', '{', ',', ';']) || rest.starts_with(QUOTES) => {
            value(rest, ",;}\"'")
        }
        _ => return None,
    };
    Some(["Bearer ", "Basic "].iter().find_map(|it| found.strip_prefix(it)).unwrap_or(found))
}

/// Returns the value of a line such as `requirepass A`.
fn directive(line: &str) -> Option<&str> {
    let (name, rest) = line.trim().split_once([' ', '\t'])?;
    let rest = rest.trim_start();
    let is_value = !rest.starts_with(['=', ':', '{', '(', '-', '<', '|']);
    (is_value && name.chars().all(is_in_name) && names_password(name)).then(|| value(rest, " \t;"))
}

/// Returns the values that YAML has on the lines after `password: |` and `name: PASSWORD`.
fn continuations(text: &str) -> Vec<&str> {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let mut all = Vec::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let Some((key, rest)) = line.split_once(": ") else { continue };
        if rest.starts_with(['|', '>']) && names_password(key) {
            while let Some(next) = lines.next_if(|it| indent(it) > indent(line)) {
                all.push(next.trim());
            }
        } else if key.ends_with("name") && names_password(rest) {
            let next = lines.peek().copied().and_then(|it| it.trim().strip_prefix("value: "));
            all.extend(next.map(|it| value(it, "")));
        }
    }
    all
}

/// Returns the passwords of `user:A@host` and `https://B@host`.
fn logins(word: &str) -> Vec<&str> {
    let mut all = Vec::new();
    let mut is_web = false;
    for part in word.split("://") {
        let login = part.rsplit_once('@').filter(|(_, host)| !host.starts_with("sha256"));
        let login = login.map(|(login, _)| login);
        match login.and_then(|it| it.split_once(':')) {
            Some((user, "" | "x-oauth-basic")) if is_web => all.push(user),
            Some((_, password)) => {
                // Neither `0@a:9093,1@b:9093` nor `a:80/@b` has a password.
                let port = password.split_once([',', '/']).map(|(port, _)| port.parse::<u16>());
                all.extend(port.is_none_or(|it| it.is_err()).then_some(password));
            }
            None => all.extend(login.filter(|it| is_web && !it.contains('/'))),
        }
        // With the other schemes, a login without a colon is the name of a user.
        is_web = ["http", "https", "nats", "redis", "rediss", "ws", "wss"]
            .iter()
            .any(|it| part.ends_with(it));
    }
    all
}

/// Returns the long random parts of a word, such as the key in a URL or the checksum of a Secret.
fn tokens(word: &str) -> impl Iterator<Item = &str> {
    // The name of a class may have a digit or two.
    let digits_min = if word.contains("://") { 1 } else { 3 };
    let word = word.split("@sha256:").next().unwrap_or(word);
    word.split(|c: char| !c.is_ascii_alphanumeric()).filter(move |it| {
        it.len() >= TOKEN_MIN && is_opaque(it) && it.matches(char::is_numeric).count() >= digits_min
    })
}

/// Returns the bodies of the private keys in PEM.
fn private_keys(text: &str) -> Vec<&str> {
    let blocks = text.split("-----BEGIN ").skip(1).filter_map(|it| it.split_once("-----"));
    let keys = blocks.filter(|(label, _)| label.contains("PRIVATE KEY"));
    keys.filter_map(|(_, rest)| Some(rest.split_once("-----END")?.0.trim())).collect()
}

/// Follows the words of a command, to tell which of them are the values of flags for passwords.
#[derive(Default)]
pub(super) struct CommandLine<'a> {
    short_flag: Option<&'static str>,
    previous: &'a str,
}

impl<'a> CommandLine<'a> {
    /// Takes the next word, and returns the offset at which a password starts in it.
    pub(super) fn next_word(&mut self, word: &'a str) -> Option<usize> {
        let bare = word.trim_start_matches(QUOTES);
        let previous = std::mem::replace(&mut self.previous, bare);
        if bare.starts_with('-') {
            let is_attached = match self.short_flag {
                _ if word != bare => false,
                Some("-p") => word.starts_with("-p") && word != "-p",
                _ => word.strip_prefix("-p").is_some_and(is_opaque),
            };
            return is_attached.then_some("-p".len());
        }
        if word.starts_with(['&', '|', ';', '>', '<']) {
            self.short_flag = None;
            return None;
        }
        let follows_short_flag = self.short_flag == Some(previous);
        if previous == "--user" || previous == "-u" {
            let colon = word.find(':').filter(|_| self.short_flag == Some("-u"));
            return colon.map(|at| at + 1);
        }
        let is_flag = previous.starts_with('-') && previous.chars().all(is_in_name);
        let is_sql = ["by", "password"].iter().any(|it| previous.eq_ignore_ascii_case(it))
            && word.starts_with('\'');
        if follows_short_flag
            || is_flag && names_credential(previous)
            || is_sql
            || previous == "Bearer"
            || previous == "Basic" && is_opaque(word)
        {
            return Some(0);
        }
        self.note_program(bare);
        None
    }

    fn note_program(&mut self, word: &str) {
        let name = word.rsplit(['/', '(', '`']).next().unwrap_or(word);
        let is_flag = |word: &str| word.starts_with('-');
        let words = PASSWORD_FLAGS.list().iter().copied();
        let mut after_program = words.skip_while(|it| is_flag(it) || !name.starts_with(it));
        // A later word such as `mysql` is a host.
        self.short_flag = self.short_flag.or(after_program.find(|it| is_flag(it)));
    }

    /// Returns the passwords in the next line of a script.
    fn in_line(&mut self, line: &'a str) -> Vec<&'a str> {
        let mut all = Vec::new();
        let mut done = 0;
        for word in line.split_whitespace().filter(|it| *it != "\\") {
            let start = span_in(line, word).start;
            if let Some(offset) = self.next_word(word).filter(|_| start >= done) {
                let found = value(&line[start + offset..], WORD_ENDS);
                done = span_in(line, found).end;
                all.push(found);
            }
            if word.ends_with(';') {
                *self = Self::default();
            }
        }
        if !line.ends_with('\\') {
            *self = Self::default();
        }
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks that exactly the parts between `«` and `»` are found.
    fn check(marked: &str) {
        let mut text = marked.replace(['«', '»'], "");
        for span in Scanner::default().find(&text).into_iter().rev() {
            text.insert(span.end, '»');
            text.insert(span.start, '«');
        }
        assert_eq!(text, marked);
    }

    #[test]
    fn passwords_are_found() {
        for marked in [
            "postgres://app:«p@ss»@db:5432/x",
            "https://«abc»@git.io/a,amqp://a:«b»@c",
            "https://a.io/T0/«a1b2c3d4e5f6a7b8c9d0»?token=«a»&b=c",
            "Host=db;Password=«/abc»;Port=1",
            "db,name=가,Password=«나»,ssl=1",
            "-Xmx1g -Ddb.password='«a b»' --requirepass «abc» --port 1",
            "mysqladmin ping \\\n -p«abc» && mysql -p'«a b»'; mkdir -p a",
            "redis-cli -p 6379 -a «abc» ping | grep -a PONG",
            "curl -u 'me:«abc»' -H 'X-Api-Key: «abc»' -H \"Authorization: Bearer «abc»\" a",
            r#"{"password":"«a\"b»", "apiKey": "«c»", "a": "{\"token\":\"«d»\"}"}"#,
            "db:\n  password: «a b»\n  b: {secret: «c», d: e}\n  token: ${TOKEN:«abc»}",
            "[db]\r\npassword = «abc»\r\ndb.pass=«a&b»\r\nrequirepass «abc»",
            "<password>«abc»</password> 'password' => '«abc»'",
            "token: >-\n  «abc»\nenv:\n- name: PASSWORD\n  value: «abc»",
            "CREATE USER a IDENTIFIED BY '«abc»';",
            "-----BEGIN EC PRIVATE KEY-----\n«abc\ndef»\n-----END EC PRIVATE KEY-----",
            &format!("https://a.io{}", "/«a1b2c3d4e5f6a7b8c9d0»".repeat(500)),
        ] {
            check(marked);
        }
    }

    #[test]
    fn addresses_paths_and_code_stay() {
        for text in [
            "http://auth:8080 --auth=http://auth 0@a:9093,1@b:9093 postgres://app@db token:80",
            "ALLOW_EMPTY_PASSWORD=yes TOKEN=$(OTHER) --tls-key=/etc/tls/Key.pem -port 80",
            "fastcgi_pass php:9000;\nproxy_pass https://a;\nproxy_cache_path /a keys_zone=a:1m;",
            "mysql -p\"${password}\" -p$password; echo \"Password: \" && grep 'password=' a",
            "if [ \"$PASSWORD\" = \"\" ]; then : ${PASSWORD:?unset}; fi",
            "-----BEGIN CERTIFICATE-----\na1b2c3d4e5f6a7b8c9d0\n-----END CERTIFICATE-----",
        ] {
            check(text);
        }
    }
}

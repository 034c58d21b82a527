//! Splits a text of unknown format into keys and values: YAML, JSON, INI, properties, flags and
//! connection strings.

/// The most bytes of the keys around a value that are kept, innermost first.
const KEY_BYTES_MAX: usize = 200;

/// A key and the words of its value.
pub(super) struct Setting {
    /// The enclosing keys and its own, in upper case and joined by `_`.
    pub key: String,
    pub words: Vec<String>,
    /// Whether the words are neither one value nor a list with commas.
    pub is_prose: bool,
    /// Starts at 1.
    pub line: u32,
}

fn join(outer: &str, inner: &str) -> String {
    let normal = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_uppercase() } else { '_' };
    let inner: String = inner.chars().map(normal).collect();
    let key = format!("{outer}_{}", inner.trim_matches('_'));
    key[key.len().saturating_sub(KEY_BYTES_MAX)..].trim_matches('_').to_owned()
}

/// Returns the lines of a text with their numbers, without comments.
pub(super) fn lines(text: &str) -> Vec<(u32, &str)> {
    let mut all = Vec::new();
    let mut comment_end = None;
    for (number, line) in (1..).zip(text.trim_start_matches('\u{feff}').lines()) {
        let start = line.trim_start();
        for (open, close) in [("/*", "*/"), ("<!--", "-->")] {
            if start.starts_with(open) {
                comment_end.get_or_insert(close);
            }
        }
        if let Some(end) = comment_end {
            comment_end = comment_end.filter(|_| !line.contains(end));
        } else if !start.is_empty()
            && !["#", "//", ";", "-- "].iter().any(|it| start.starts_with(it))
        {
            let ends = [" #", "\t#", ";#", " //", "<!--"].iter().filter_map(|it| line.find(it));
            all.push((number, line[..ends.min().unwrap_or(line.len())].trim_end()));
        }
    }
    all
}

/// Returns the settings in a text that is the value of `key`.
pub(super) fn read(key: &str, text: &str) -> Vec<Setting> {
    let key = join("", key);
    let mut all = Vec::new();
    let mut section = key.clone();
    // The keys whose values are on the following lines, each with its indentation.
    let mut parents: Vec<(usize, String)> = Vec::new();
    let lines = lines(text);
    for (number, line) in &lines {
        let content = line.trim_start();
        let content = content.strip_prefix("- ").unwrap_or(content);
        let indent = line.len() - content.len();
        parents.retain(|(outer, _)| *outer < indent);
        let header = content.strip_prefix('[').and_then(|it| it.strip_suffix(']'));
        if let Some(name) = header.filter(|it| lines.len() > 1 && is_key(it)) {
            section = join(&key, name);
            continue;
        }
        let outer = parents.last().map_or(&section, |(_, key)| key);
        let mut found = read_line(outer, content, *number);
        match found.as_mut_slice() {
            [.., last] if last.words.is_empty() => parents.push((indent, last.key.clone())),
            // Many formats separate a key from its value by a space.
            [only] if lines.len() > 1 && only.is_prose && is_key(&only.words[0]) => {
                only.key = join(outer, &only.words.remove(0));
                only.is_prose = only.words.len() > 1;
            }
            _ => {}
        }
        all.extend(found.into_iter().filter(|it| !it.words.is_empty()));
    }
    all
}

fn is_key(word: &str) -> bool {
    !word.is_empty() && word.chars().all(|c| c.is_ascii_alphanumeric() || "_-.$".contains(c))
}

/// Removes `user:password@` from each URL, because a password can hold any separator.
fn without_credentials(line: &str) -> String {
    let mut parts: Vec<&str> = line.split("://").collect();
    for part in parts.iter_mut().skip(1) {
        let url = part.split([' ', '"']).next().unwrap_or_default();
        let authority = url.split(['/', '?', ';']).next().unwrap_or_default();
        let has_password =
            authority.rsplit_once(':').is_some_and(|it| it.1.parse::<u16>().is_err());
        if let Some(at) = authority.rfind('@').or(url.find('@').filter(|_| has_password)) {
            *part = &part[at + 1..];
        }
    }
    parts.join("://")
}

fn read_line(outer: &str, text: &str, line: u32) -> Vec<Setting> {
    let mut text = without_credentials(text);
    for (from, to) in [
        ("\":", ": "),
        ("':", ": "),
        ("=>", "="),
        (",", " , "),
        ("[::1]", "localhost"),
        ("Data Source=", "Server="),
        (":host=", ": host="),
    ] {
        text = text.replace(from, to);
    }
    let new =
        |key: &str| Setting { key: join(outer, key), words: Vec::new(), is_prose: false, line };
    let mut all = Vec::new();
    let mut current = new("");
    // The value of a flag or an assignment ends at a space.
    let mut ends_at_space = false;
    let mut follows_comma = false;
    for mut word in text.split(|c: char| c.is_whitespace() || "\"'`;(){}[]<>|\\".contains(c)) {
        if matches!(word, "" | ",") {
            follows_comma |= word == ",";
            continue;
        }
        if let Some(value) = word.strip_prefix('=').or((word == ":").then_some("")) {
            let key = current.words.pop().unwrap_or_default();
            all.push(std::mem::replace(&mut current, new(&key)));
            word = value;
        } else if let Some((key, value)) = split_key(word) {
            all.push(std::mem::replace(&mut current, new(key)));
            ends_at_space = !word.ends_with(':');
            word = value;
        }
        while let Some((key, value)) = word.split_once('=').filter(|it| is_key(it.0)) {
            current.key = join(&current.key, key);
            word = value;
        }
        if word.is_empty() {
            continue;
        }
        if !current.words.is_empty() && !follows_comma {
            if std::mem::take(&mut ends_at_space) {
                all.push(std::mem::replace(&mut current, new("")));
            }
            current.is_prose = true;
        }
        current.words.push(word.to_owned());
        follows_comma = false;
    }
    all.push(current);
    all
}

/// Splits `key=value`, `key:` or `--key`.
fn split_key(word: &str) -> Option<(&str, &str)> {
    let alone = word.strip_suffix(':').or(word.strip_prefix('-')).map(|key| (key, ""));
    word.split_once('=').or(alone).filter(|(key, _)| is_key(key))
}

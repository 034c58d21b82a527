//! Text helpers that the rules share.

/// Declares regular expressions that are compiled on first use.
macro_rules! patterns {
    ($($(#[$doc:meta])* $name:ident = $source:expr;)*) => {$(
        $(#[$doc])*
        pub(crate) static $name: std::sync::LazyLock<regex_lite::Regex> =
            std::sync::LazyLock::new(|| $crate::text::compile($source));
    )*};
}
pub(crate) use patterns;

pub(crate) fn compile(source: &str) -> regex_lite::Regex {
    regex_lite::Regex::new(source).expect("the pattern is a valid constant")
}

/// Returns the first group of the first match.
pub(crate) fn capture<'a>(pattern: &regex_lite::Regex, text: &'a str) -> Option<&'a str> {
    Some(pattern.captures(text)?.get(1)?.as_str())
}

/// Removes what editors and web pages add: invisible characters, no-break spaces, carriage returns
/// and the indentation that all lines share. Lines keep their numbers.
pub(crate) fn clean(text: &str) -> String {
    let text = text.replace(['\u{feff}', '\u{200b}', '\r'], "").replace('\u{a0}', " ");
    let indent = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let shared = text.lines().filter(|line| !line.trim().is_empty()).map(indent).min().unwrap_or(0);
    text.lines().flat_map(|line| [&line[shared.min(indent(line))..], "\n"]).collect()
}

pub(crate) fn is_comment(line: &str) -> bool {
    line.starts_with('#') || line.starts_with("//")
}

/// Returns whether `word` is in a list that spaces separate.
pub(crate) fn is_listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

/// Splits a text into the words that could be the names of objects.
pub(crate) fn words(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    text.split(ends_word).filter(|word| !word.is_empty())
}

pub(crate) fn ends_word(c: char) -> bool {
    !c.is_ascii_alphanumeric() && c != '-'
}

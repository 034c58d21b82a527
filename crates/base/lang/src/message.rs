//! Messages with named arguments, and their one formatter.
//!
//! In a template, `{pod}` is an argument, `{s}` ends an English plural unless the preceding
//! argument is 1, `{이}` is a Korean particle in the form that fits the preceding word, and
//! backticks enclose a name or a command. A `format!` for each message would add its own code to
//! the download.
//!
//! Invariant: a message compiles only if each language uses exactly the declared arguments.

use std::fmt::Display;

use smol_str::SmolStr;

use crate::josa::Josa;
use crate::{Bilingual, Lang, Texts};

/// The most characters that a brief message shows of an argument.
const ARGUMENT_MAX: usize = 160;
const PLURAL: &str = "s";
const PARTICLES: [(&str, Josa); 5] = [
    ("은", Josa::Topic),
    ("이", Josa::Subject),
    ("을", Josa::Object),
    ("과", Josa::With),
    ("으로", Josa::Toward),
];

/// How a part of a template is marked.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Markup {
    Plain,
    /// In backticks: a name or a command.
    Code,
    /// In asterisks: the key phrase.
    Strong,
    /// In brackets.
    Link,
}

/// The templates of a message in both languages, with the values of its arguments.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Message {
    templates: Texts,
    /// The name of each of `values`, followed by a space.
    names: &'static str,
    values: Vec<String>,
}

impl Message {
    /// Creates a message for a macro, which has checked the templates against `names`.
    #[inline(never)]
    pub fn new(templates: &Texts, names: &'static str, values: &[&dyn Display]) -> Self {
        Self {
            templates: *templates,
            names,
            values: values.iter().map(ToString::to_string).collect(),
        }
    }

    /// Returns the values of its arguments.
    pub fn values(&self) -> &[String] {
        &self.values
    }

    /// Returns the text with every argument in full.
    pub fn text(&self, lang: Lang) -> String {
        self.format(lang, usize::MAX)
    }

    /// Returns the text for a place without markup, in which an argument keeps its backticks.
    pub fn plain(&self, lang: Lang) -> String {
        let mut out = String::new();
        self.fill(self.templates[lang], &mut out, &str::to_owned);
        out
    }

    /// Returns the text for a panel of the page, in which a long argument ends in `…`.
    pub fn brief(&self, lang: Lang) -> String {
        self.format(lang, ARGUMENT_MAX)
    }

    /// Returns the brief text in English and in Korean.
    pub fn brief_in_both(self) -> Bilingual<SmolStr> {
        crate::in_each(|lang| self.brief(lang).into())
    }

    /// Returns the text in parts, each with the markup that encloses it in the template.
    pub fn parts(&self, lang: Lang) -> Vec<(Markup, SmolStr)> {
        const MARKS: [char; 4] = ['`', '*', '[', ']'];
        let mut whole = String::new();
        let mut parts = Vec::new();
        for (at, part) in self.templates[lang].split_inclusive(MARKS).enumerate() {
            let start = whole.len();
            self.fill(part.trim_end_matches(MARKS), &mut whole, &str::to_owned);
            let text = SmolStr::new(&whole[start..]);
            let markup = match at % 2 {
                0 if text.is_empty() => continue,
                0 => Markup::Plain,
                _ if part.ends_with('`') => Markup::Code,
                _ if part.ends_with('*') => Markup::Strong,
                _ => Markup::Link,
            };
            parts.push((markup, text));
        }
        parts
    }

    fn format(&self, lang: Lang, argument_max: usize) -> String {
        let mut out = String::new();
        let show = |value: &str| shorten(value, argument_max).replace('`', "'");
        self.fill(self.templates[lang], &mut out, &show);
        out
    }

    /// Appends a filled template. An argument is never read as a template or as markup.
    fn fill(&self, template: &str, out: &mut String, show: &dyn Fn(&str) -> String) {
        let mut parts = template.split('{');
        *out += parts.next().unwrap_or_default();
        let mut is_singular = false;
        for part in parts {
            let (name, rest) = part.split_once('}').unwrap_or(("", part));
            let mut arguments = self.names.split(' ').zip(&self.values);
            if let Some((_, value)) = arguments.find(|it| it.0 == name) {
                is_singular = value == "1";
                *out += &show(value);
                *out += rest;
            } else if name == PLURAL {
                *out += if is_singular { "" } else { PLURAL };
                *out += rest;
            } else if let Some((_, particle)) = PARTICLES.iter().find(|it| it.0 == name) {
                let form = particle.after(out);
                *out += form;
                *out += rest;
            } else {
                out.push('{');
                *out += part;
            }
        }
    }
}

impl From<Texts> for Message {
    fn from(texts: Texts) -> Self {
        Self::new(&texts, "", &[])
    }
}

/// Returns the first `max` characters of a text, followed by `…` if it has more.
pub fn shorten(text: &str, max: usize) -> String {
    match text.char_indices().nth(max) {
        Some((end, _)) => [&text[..end], "…"].concat(),
        None => text.to_owned(),
    }
}

/// Returns whether the templates together use all of `names`, and no other argument.
pub const fn uses_exactly(mut templates: &[&str], names: &[&str]) -> bool {
    let mut used = 0_u32;
    while let [template, others @ ..] = templates {
        templates = others;
        let mut bytes = template.as_bytes();
        while let [byte, rest @ ..] = bytes {
            bytes = rest;
            if *byte != b'{' || starts_with_particle(rest) || starts_with_name(rest, PLURAL) {
                continue;
            }
            let mut at = 0;
            while at < names.len() && !starts_with_name(rest, names[at]) {
                at += 1;
            }
            // An unknown name sets the bit after those of `names`.
            used |= 1 << at;
        }
    }
    used == (1 << names.len()) - 1
}

const fn starts_with_particle(text: &[u8]) -> bool {
    let mut at = 0;
    while at < PARTICLES.len() && !starts_with_name(text, PARTICLES[at].0) {
        at += 1;
    }
    at < PARTICLES.len()
}

/// Returns whether a text starts with `name` and a closing brace.
const fn starts_with_name(text: &[u8], name: &str) -> bool {
    let name = name.as_bytes();
    let mut at = 0;
    while at < name.len() && at < text.len() && text[at] == name[at] {
        at += 1;
    }
    at == name.len() && at < text.len() && text[at] == b'}'
}

#[cfg(test)]
mod tests {
    use super::*;

    fn calls(client: &str, server: &str) -> Message {
        let templates = ["`{client}` calls {server}", "{server}{을} `{client}`{이} 호출"];
        Message::new(&templates, "client server ", &[&client, &server])
    }

    #[test]
    fn particles_fit_their_arguments_and_arguments_stay_text() {
        assert_eq!(calls("web", "api").text(Lang::Ko), "api를 `web`이 호출");
        assert_eq!(calls("{server}`", "b").text(Lang::En), "`{server}'` calls b");
        assert_eq!(calls("{server}`", "b").plain(Lang::En), "`{server}`` calls b");
    }

    #[test]
    fn only_a_brief_text_cuts_an_argument_and_it_marks_the_cut() {
        let fits = "가".repeat(ARGUMENT_MAX);
        assert_eq!(calls("a", &fits).brief(Lang::En), format!("`a` calls {fits}"));
        let long = calls("a", &format!("{fits}나"));
        assert_eq!(long.brief(Lang::En), format!("`a` calls {fits}…"));
        assert_eq!(long.text(Lang::En), format!("`a` calls {fits}나"));
    }

    #[test]
    fn a_missing_unknown_or_unclosed_placeholder_is_refused() {
        assert!(uses_exactly(&["{pod}{이} {pod}", "{pods}"], &["pod", "pods"]));
        for template in ["none", "{pod} {node}", "{pod} {0}", "{pod} {}", "{pods}", "{pod"] {
            assert!(!uses_exactly(&[template], &["pod"]), "{template}");
        }
        assert!(!uses_exactly(&["{pod}"], &[]));
    }
}

//! The glossary in one language, and where its terms occur in a lesson's text.
//!
//! ```text
//! ## pod | pods
//! One or more containers that run together on one node.
//! ```
//!
//! A heading lists a term's forms. A form in backticks matches only code that is exactly that.

/// The name of the glossary's files, before the language.
pub const NAME: &str = "glossary";
/// The Korean particles and forms of the copula that may follow a term, also several in a row.
const PARTICLES: &str = "은 는 이 가 을 를 의 에 에서 에게 와 과 로 으로 도 만 마다 부터 까지 보다 \
    처럼 입니다 이며 이고 라고 란 라는 나 든 인 일 라면 이므로 들 끼리 뿐 별 당";

/// A term and its definition.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Term {
    /// The spellings. The first one is the title.
    pub forms: Vec<String>,
    /// One line of a lesson's Markdown.
    pub definition: String,
}

/// The terms that lessons explain on request.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Glossary {
    pub terms: Vec<Term>,
}

impl Glossary {
    pub fn parse(markdown: &str) -> Self {
        let term = |section: &str| {
            let (heading, definition) = section.split_once('\n').unwrap_or((section, ""));
            let forms = heading.split('|').map(str::trim).filter(|form| !form.is_empty());
            let forms: Vec<String> = forms.map(str::to_owned).collect();
            (!forms.is_empty()).then(|| Term { forms, definition: definition.trim().to_owned() })
        };
        Self { terms: markdown.split("\n## ").skip(1).filter_map(term).collect() }
    }

    /// Returns the index of the term that a code span is.
    pub fn term_of_code(&self, code: &str) -> Option<usize> {
        let is_form = |form: &String| {
            form.strip_prefix('`').and_then(|form| form.strip_suffix('`')) == Some(code)
        };
        self.terms.iter().position(|term| term.forms.iter().any(is_form))
    }

    /// Splits a text into parts, each with the index of its term if it is one.
    pub fn split<'a>(&self, text: &'a str) -> Vec<(&'a str, Option<usize>)> {
        let mut parts = Vec::new();
        let mut done = 0;
        for (at, _) in text.char_indices() {
            if at < done || text[..at].ends_with(is_in_word) {
                continue;
            }
            if let Some((length, term)) = self.longest_form(&text[at..]) {
                parts.push((&text[done..at], None));
                parts.push((&text[at..at + length], Some(term)));
                done = at + length;
            }
        }
        parts.push((&text[done..], None));
        parts.retain(|(part, _)| !part.is_empty());
        parts
    }

    /// Returns the length and the term of the longest form with which a text starts.
    fn longest_form(&self, text: &str) -> Option<(usize, usize)> {
        let terms = self.terms.iter().enumerate();
        let forms = terms.flat_map(|(at, term)| term.forms.iter().map(move |form| (form, at)));
        forms.filter(|(form, _)| starts_with(text, form)).map(|(form, at)| (form.len(), at)).max()
    }
}

fn is_in_word(c: char) -> bool {
    c.is_alphanumeric() || c == '-'
}

/// Returns whether a text starts with a form as a whole word. A sentence may capitalize it.
fn starts_with(text: &str, form: &str) -> bool {
    let Some((start, rest)) = text.split_at_checked(form.len()) else { return false };
    let start = start.as_bytes();
    let form = form.as_bytes();
    let is_same =
        start[1..] == form[1..] && [form[0], form[0].to_ascii_uppercase()].contains(&start[0]);
    is_same && is_particles(rest.split(|c| !is_in_word(c)).next().unwrap_or_default(), 3)
}

/// Returns whether the rest of a word consists of at most `count` particles.
fn is_particles(rest: &str, count: usize) -> bool {
    let mut tails = PARTICLES.split(' ').filter_map(|particle| rest.strip_prefix(particle));
    rest.is_empty() || count > 0 && tails.any(|tail| is_particles(tail, count - 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "# G\n\n## pod | pods | 파드\nA.\n\n## Service | 서비스\r\nB.\r\n\n\
        ## 서비스 어카운트\nC.\n\n## `ssh`\nD.\n";

    fn terms(text: &str) -> Vec<(&str, usize)> {
        let parts = Glossary::parse(TEXT).split(text);
        assert_eq!(parts.iter().map(|it| it.0).collect::<String>(), text);
        parts.into_iter().filter_map(|(part, term)| Some((part, term?))).collect()
    }

    #[test]
    fn a_term_is_a_whole_word() {
        assert_eq!(terms("Pods, a pod's Service."), [("Pods", 0), ("pod", 0), ("Service", 1)]);
        assert_eq!(terms("podman, tripod, pod-template, service, ssh"), []);
    }

    #[test]
    fn a_particle_may_follow_and_the_longest_form_wins() {
        assert_eq!(terms("파드에서는 서비스 어카운트를"), [("파드", 0), ("서비스 어카운트", 2)]);
        assert_eq!(terms("Service가 서비스합니다"), [("Service", 1)]);
    }

    #[test]
    fn code_matches_only_a_form_in_backticks() {
        let glossary = Glossary::parse(TEXT);
        assert_eq!(["ssh", "pod"].map(|it| glossary.term_of_code(it)), [Some(3), None]);
        assert_eq!(glossary.terms[1].definition, "B.");
    }
}

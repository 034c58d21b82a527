//! Turns a message's markup into the spans that the page renders.

use orrery_lang::{Lang, Markup, Message};
use orrery_view::story::{Sentence, TextSpan};
use orrery_view::subject::{ObjectId, Subject};

/// Returns a message as spans. Its links lead to `subjects` in turn, and then to the nodes that
/// they name.
pub(crate) fn spans(message: &Message, lang: Lang, subjects: &[Subject]) -> Sentence {
    let mut subjects = subjects.iter().cloned();
    let spans = message.parts(lang).into_iter().map(|(markup, text)| match markup {
        Markup::Plain => TextSpan::Text(text),
        Markup::Code => TextSpan::Mono(text),
        Markup::Strong => TextSpan::Strong(text),
        Markup::Link => {
            let subject = subjects.next().unwrap_or_else(|| ObjectId::node(&text).into());
            TextSpan::Link(text, subject)
        }
    });
    spans.collect()
}

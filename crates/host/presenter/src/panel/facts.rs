//! The facts about a container's program, each with where it comes from.

use orrery_api::Str;
use orrery_api::types::Container;
use orrery_i18n::{Lang, behavior as texts, shorten};
use orrery_images::behavior::{Behavior, Fact, Origin};
use orrery_ui_model::panel::{Block, Cell};

/// The most characters of a value that are shown.
const VALUE_MAX: usize = 120;

/// Returns the name of a container and the table of its facts.
pub(super) fn blocks(container: &Container, behavior: &Behavior, lang: Lang) -> [Block; 2] {
    let row = |fact: &Fact| {
        let value = if fact.value.is_empty() { "[]" } else { &fact.value };
        let source = match &fact.origin {
            Origin::Annotation => Cell::text(lang.pick(&texts::ANNOTATION)),
            Origin::Profile { file, line } => {
                Cell::Text(texts::profile_line(file, *line).text(lang))
            }
            Origin::Catalog => Cell::text(lang.pick(&texts::CATALOG)),
            Origin::Assumption => Cell::text(lang.pick(&texts::ASSUMPTION)),
        };
        vec![Cell::text(fact.key), Cell::Text(shorten(value, VALUE_MAX)), source]
    };
    let rows: Vec<_> = behavior.facts().iter().map(row).collect();
    let headings = [texts::FACT, texts::VALUE, texts::SOURCE].map(|it| it[lang]);
    let table = match rows.is_empty() {
        true => Block::Note(texts::NO_FACTS[lang].to_owned()),
        false => Block::table(&headings, rows),
    };
    [Block::Note(texts::container(&container.name, &container.image).brief(lang)), table]
}

/// Returns the profile files from which any fact comes.
pub(super) fn profile_files(behavior: &Behavior) -> Vec<Str> {
    let mut files = Vec::new();
    for fact in behavior.facts() {
        if let Origin::Profile { file, .. } = fact.origin
            && !files.contains(&file)
        {
            files.push(file);
        }
    }
    files
}

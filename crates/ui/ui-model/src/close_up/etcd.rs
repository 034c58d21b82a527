//! etcd's latest keys and revisions, its size against its quota, its alarms and its members.

use orrery_i18n::close_up as texts;
use orrery_view::close_up::{Database, KeyChange, Progress};

use super::stage;
use crate::pod_card::element::{group, icon, text};
use crate::pod_card::{Context, Element, percent};

/// Formats a size in the decimal units of `etcdctl endpoint status`.
fn size(bytes: u64) -> String {
    match bytes as f64 {
        bytes @ 1e9.. => format!("{:.1} GB", bytes / 1e9),
        bytes @ 1e6.. => format!("{:.1} MB", bytes / 1e6),
        bytes => format!("{:.0} kB", bytes / 1e3),
    }
}

pub(super) fn picture(cx: Context<'_>, database: Option<&Database>) -> Element {
    let mut drum = group("inside__drum").with(cx.label("inside__note", texts::LATEST_WRITES));
    let Some(database) = database else { return drum };
    for write in &database.writes {
        let change = match write.change {
            KeyChange::Created => texts::CREATED,
            KeyChange::Updated => texts::UPDATED,
            KeyChange::Deleted => texts::DELETED,
        };
        let row = group("written__row")
            .with(text("written__revision", &write.revision.to_string()))
            .with(text("written__key", &write.key))
            .with(cx.label("inside__note", change));
        drum.push(row);
    }
    let (progress, alarm) = match database.alarms.join(", ") {
        names if names.is_empty() => (Progress::Passed, texts::NO_ALARM.into()),
        names => (Progress::Failed, texts::alarm(&names)),
    };
    let mut members = group("inside__row");
    for (name, leads) in &database.members {
        members.push(group("inside__host").with(leads.then(|| icon("crown"))).with(text("", name)));
    }
    let facts = stage("written__facts inside__panel", progress)
        .with(cx.label("inside__name", texts::size(&size(database.bytes), &size(database.quota))))
        .with(group("inside__meter").var("share", percent(database.bytes, database.quota)))
        .with(cx.label("beats__status", alarm))
        .with(cx.label("inside__note", texts::MEMBERS))
        .with(members);
    group("inside__pair inside__pair--wide").with(drum).with(facts)
}

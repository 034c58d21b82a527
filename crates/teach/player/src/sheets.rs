//! Reads the fields that a step shows above the picture, and what they were when it began.

use super::{Player, Position};
use orrery_cluster::{Cluster, Session};
use orrery_scenario::{ObjectFields, ShownFields};
use orrery_view::player::{FieldView, Phase, Sheet, Sheets};

/// Maximum number of objects whose fields are drawn.
const SHEETS_MAX: usize = 6;

impl Player {
    /// Reads the present step's fields, and counts the objects that have no room.
    pub(super) fn read_fields(&self, cluster: &Cluster) -> (Vec<ObjectFields>, usize) {
        let mut objects = Vec::new();
        let mut left_out = 0;
        for shown in ShownFields::of(self.step()) {
            let (read, more) = shown.read(cluster, SHEETS_MAX - objects.len());
            objects.extend(read);
            left_out += more;
        }
        (objects, left_out)
    }

    /// Brings the sheets up to the moment that `session` shows.
    pub fn follow_fields(&mut self, session: &Session) {
        // A value could give the answer away.
        let is_hidden = self.phase() == Phase::Predicting;
        let inputs = (self.current, is_hidden, Position::of(session));
        if self.sheets_inputs.replace(inputs) == Some(inputs) {
            return;
        }
        let (objects, left_out) =
            if is_hidden { Default::default() } else { self.read_fields(session.cluster()) };
        let sheet = |(at, object)| sheet(object, objects.get(at + 1), &self.record().fields);
        let sheets = Sheets { all: objects.iter().enumerate().map(sheet).collect(), left_out };
        self.is_changed |= sheets != self.sheets;
        self.sheets = sheets;
    }
}

fn sheet(object: &ObjectFields, next: Option<&ObjectFields>, before: &[ObjectFields]) -> Sheet {
    let is_same = |it: &&ObjectFields| it.kind == object.kind && it.name == object.name;
    let old_values = before.iter().filter(is_same).flat_map(|it| &it.values);
    let values = object.values.iter().flatten();
    let field = |(name, value): &(String, String)| {
        let old = old_values.clone().flatten().find(|it| it.0 == *name).map(|it| &it.1);
        let before = old.filter(|old| *old != value).cloned();
        FieldView { name: name.clone(), value: value.clone(), before }
    };
    let is_named = |next: &ObjectFields| {
        let name = next.name.rsplit('/').next().unwrap_or_default();
        next.kind != object.kind && values.clone().any(|it| !name.is_empty() && it.1 == name)
    };
    Sheet {
        kind: object.kind.clone(),
        name: object.name.clone(),
        is_missing: object.values.is_none(),
        names_next: next.is_some_and(is_named),
        fields: values.clone().map(field).collect(),
    }
}

//! What a block's buttons and fields need to know of its page, worked out once.

use std::collections::BTreeSet;

use orrery_api::{Key, Resource};
use orrery_cluster::Cluster;
use orrery_images::base_name;
use orrery_view::tutorial::Block;

use super::blanks::{blanks, current_namespace, unset_variables};
use super::steps::{Place, first_places};
use crate::kind::stated_name;
use crate::shown_files::{only_prints, opened_file};
use crate::{Marks, Plan, ShellCommand};

pub(super) struct Outline {
    pub marks: Marks,
    /// The place of its first command.
    pub place: Place,
    /// The blanks of each command.
    pub blanks: Vec<Vec<String>>,
    /// Whether it is a file that neither it nor the text before it names.
    pub is_name_guessed: bool,
    /// The objects of a manifest that no earlier manifest defines.
    new_objects: Vec<(Resource, Key)>,
}

fn objects_of(manifest: &str) -> Vec<(Resource, Key)> {
    let (documents, _) = orrery_manifest::read(manifest);
    let object = |value: &orrery_api::Value| {
        let metadata = value.at("metadata");
        let resource = Resource::of_kind(value.at("apiVersion").text(), value.at("kind").text())?;
        Some((resource, Key::new(metadata.at("namespace").text(), metadata.at("name").text())))
    };
    documents.iter().filter_map(|it| object(&it.value)).collect()
}

/// Returns the objects of a block's file, or of the here-documents in its commands.
fn defined_by(plan: &Plan) -> Vec<(Resource, Key)> {
    if let Plan::File { text, .. } = plan {
        return objects_of(text);
    }
    let bodies = plan.commands().iter().filter_map(|it| {
        let (_, rest) = it.text.split_once("<<")?.1.split_once('\n')?;
        Some(rest.trim_end().rsplit_once('\n')?.0)
    });
    bodies.flat_map(objects_of).collect()
}

fn is_name_guessed(at: usize, blocks: &[Block], plans: &[Plan]) -> bool {
    let Plan::File { name, .. } = &plans[at] else { return false };
    let block = &blocks[at];
    let mut commands_above = plans[..at].last().into_iter().flat_map(Plan::commands);
    Marks::parse(&block.marks).file.is_none()
        && stated_name(block, &block.text).is_none()
        && !block.lead.contains(base_name(name))
        && !commands_above.any(|it| opened_file(&it.text) == Some(name) && !only_prints(&it.text))
}

impl Outline {
    pub(super) fn of_all(blocks: &[Block], plans: &[Plan], is_lab: bool) -> Vec<Self> {
        let mut defined: BTreeSet<(&str, String)> = BTreeSet::new();
        let mut outlines = Vec::new();
        for (at, place) in first_places(plans).into_iter().enumerate() {
            let mut new_objects = defined_by(&plans[at]);
            new_objects.retain(|(it, key)| defined.insert((it.info().kind, key.name().to_owned())));
            new_objects.retain(|_| matches!(plans[at], Plan::File { applies: true, .. }));
            let blanks_of = |command: &ShellCommand| {
                let mut all = blanks(&command.text);
                // A lab's scripts set variables too.
                if place != Place::Container && !is_lab {
                    all.extend(unset_variables(&command.text, blocks));
                }
                all
            };
            let blanks = plans[at].commands().iter().map(blanks_of).collect();
            let marks = Marks::parse(&blocks[at].marks);
            outlines.push(Self {
                marks,
                place,
                blanks,
                is_name_guessed: is_name_guessed(at, blocks, plans),
                new_objects,
            });
        }
        outlines
    }

    /// Returns an object that applying the block would change, although the page has not made it.
    pub(super) fn foreign_object(&self, cluster: &Cluster) -> Option<String> {
        self.new_objects.iter().find_map(|(resource, key)| {
            let namespace = match key.namespace() {
                _ if !resource.info().namespaced => "",
                "" => current_namespace(cluster),
                stated => stated,
            };
            cluster.collection(resource.stored())?.get(&Key::new(namespace, key.name()))?;
            // Applying a namespace again changes nothing that matters.
            (*resource != Resource::NAMESPACES)
                .then(|| format!("{}/{}", resource.info().singular, key.name()))
        })
    }
}

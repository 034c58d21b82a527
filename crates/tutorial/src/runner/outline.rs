//! What a block's buttons and fields need to know of its page, worked out once.

use orrery_api::{Key, Resource};
use orrery_cluster::Cluster;
use orrery_view::tutorial::Block;

use super::blanks::{blanks, current_namespace};
use super::steps::{Place, first_places};
use crate::text::words;
use crate::{Marks, Plan};

pub(super) struct Outline {
    pub marks: Marks,
    /// The place of its first command.
    pub place: Place,
    /// The blanks of each command.
    pub blanks: Vec<Vec<String>>,
    /// The objects of a manifest that no earlier manifest defines.
    new_objects: Vec<(Resource, Key)>,
}

fn new_objects(manifest: &str, earlier: &[Block]) -> Vec<(Resource, Key)> {
    let (documents, _) = orrery_manifest::read(manifest);
    let object = |value: &orrery_api::Value| {
        let kind = value.at("kind").text();
        let name = value.at("metadata").at("name").text();
        let header = format!("kind: {kind}");
        let defines = |it: &Block| {
            it.text.contains(&header)
                && words(&it.text).any(|word| Some(word) == words(name).next())
        };
        let resource = Resource::of_kind(value.at("apiVersion").text(), kind)?;
        let key = Key::new(value.at("metadata").at("namespace").text(), name);
        (!earlier.iter().any(defines)).then_some((resource, key))
    };
    documents.iter().filter_map(|it| object(&it.value)).collect()
}

impl Outline {
    pub(super) fn of_all(blocks: &[Block], plans: &[Plan]) -> Vec<Self> {
        let outline = |(at, place): (usize, Place)| Self {
            marks: Marks::parse(&blocks[at].marks),
            place,
            blanks: plans[at].commands().iter().map(|it| blanks(&it.text)).collect(),
            new_objects: match &plans[at] {
                Plan::File { text, applies: true, .. } => new_objects(text, &blocks[..at]),
                _ => Vec::new(),
            },
        };
        first_places(plans).into_iter().enumerate().map(outline).collect()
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

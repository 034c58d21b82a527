//! Finds the charts and kustomizations that need no rendering, because a change does not reach
//! their files.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use super::Reader;
use crate::context::Context;
use crate::files::{self, absolute, identity};
use crate::walk::{Found, Kind};
use crate::{chart, kustomization};
use orrery_report::Options;

#[derive(PartialEq)]
pub(super) struct Fingerprint {
    /// A hash of all that it reads; `None` if that cannot be read, or only once.
    hash: Option<u64>,
    /// For a plain manifest, the folder whose units it can join.
    reach: Option<PathBuf>,
}

impl Reader<'_> {
    /// Returns the path by which the other version knows something that was found.
    pub(super) fn key(&self, found: &Found) -> PathBuf {
        let mut path = absolute(&found.path);
        if found.variant > 0 {
            path.push(format!("#{}", found.variant));
        }
        match self.paths {
            [root] => path.strip_prefix(absolute(root)).unwrap_or(&path).to_owned(),
            _ => files::relative(&path),
        }
    }

    /// Leaves out the charts and kustomizations that read none of the named files.
    pub(crate) fn leave_out_others(&mut self, context: &Context) {
        let is_other = |found: &&Found| {
            let id = identity(&found.path);
            let own = self.kustomizations.iter().find(|it| it.identity == id);
            let values = self.configured_values(found).unwrap_or(&self.request.values_files);
            match own {
                _ if found.renderer().is_some() => false,
                _ if values
                    .iter()
                    .chain(&found.values)
                    .any(|it| context.files.contains(&identity(it))) =>
                {
                    false
                }
                Some(own) => own.included.is_disjoint(&context.files),
                None => {
                    found.kind == Kind::Chart && !context.files.iter().any(|it| it.starts_with(&id))
                }
            }
        };
        self.others = self.found.iter().filter(is_other).map(|it| self.key(it)).collect();
        self.found.iter_mut().for_each(|it| it.is_named = false);
    }

    pub(crate) fn take_fingerprints(&mut self) {
        let all = self.found.iter().filter_map(|it| Some((self.key(it), self.fingerprint(it)?)));
        self.fingerprints = all.collect();
        self.deployers = self.found.iter().map(|it| (self.key(it), self.deployer(it))).collect();
    }

    /// Marks what is the same in this old version and in the new one, whose fingerprints are taken.
    pub(crate) fn compare(&mut self, new: &mut Reader<'_>, options: &Options) {
        self.take_fingerprints();
        new.find_dropped(self);
        let versions = [&self.fingerprints, &new.fingerprints];
        let all = versions.into_iter().flatten();
        let (same, changed): (Vec<_>, Vec<_>) = all.partition(|(key, own)| {
            own.hash.is_some()
                && !new.dropped.contains(*key)
                && versions.iter().all(|it| it.get(*key) == Some(*own))
        });
        let reached: Vec<&PathBuf> = changed.iter().flat_map(|(_, it)| &it.reach).collect();
        for (key, own) in same {
            // Only its output tells whether a unit has a workload of `--workload`.
            let is_needed = own.reach.is_some()
                || new.reads_unchanged
                || !options.workloads.is_empty()
                || reached.iter().any(|it| key.starts_with(it));
            self.same.insert(key.clone(), is_needed);
        }
        new.same = self.same.clone();
        new.old_source_paths = std::mem::take(&mut self.source_paths);
        self.others = new.others.clone();
    }

    /// Returns `None` for a file that is no manifest of its own.
    fn fingerprint(&self, found: &Found) -> Option<Fingerprint> {
        let path = &found.path;
        let collected = match found.kind {
            // Only its output tells whether a change reaches a command.
            _ if found.renderer().is_some() => {
                return Some(Fingerprint { hash: None, reach: None });
            }
            Kind::File => return self.fingerprint_of_file(found),
            Kind::Chart => chart::collect(path),
            Kind::Kustomization => kustomization::collect(path),
        };

        let hash = collected.ok().map(|collected| {
            let mut hasher = DefaultHasher::new();
            (self.is_included(found), self.is_left_out(found)).hash(&mut hasher);
            if let Some(unit) = &found.declared {
                let values = unit.inline_values.as_ref().map(|it| &it.text);
                (&unit.namespace, &unit.release, &unit.flags, &unit.overrides, values)
                    .hash(&mut hasher);
                unit.gaps.iter().for_each(|it| it.inputs.hash(&mut hasher));
            }
            for file in &collected.files {
                (files::relative_to(path, file.name.as_ref()), &file.text).hash(&mut hasher);
            }
            for values in
                found.values.iter().chain(self.configured_values(found).unwrap_or_default())
            {
                files::text(values).hash(&mut hasher);
            }
            for values in self.helm.values.iter().chain(&self.helm.set_files) {
                values.text.hash(&mut hasher);
            }
            hasher.finish()
        });
        Some(Fingerprint { hash, reach: None })
    }

    fn fingerprint_of_file(&self, found: &Found) -> Option<Fingerprint> {
        if self.is_included(found) {
            return None;
        }
        let text = found.path.is_file().then(|| files::text(&found.path).ok()).flatten();
        if text.as_ref().is_some_and(|it| !it.contains("apiVersion")) {
            return None;
        }
        let mut hasher = DefaultHasher::new();
        text.hash(&mut hasher);
        let key = self.key(found);
        let reach = key.parent().filter(|_| !found.is_named).unwrap_or(Path::new(""));
        Some(Fingerprint { hash: text.map(|_| hasher.finish()), reach: Some(reach.to_owned()) })
    }
}

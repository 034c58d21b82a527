//! Renders the charts, the kustomizations and the units with a command that a reader has found.

use std::path::{Path, PathBuf};

use super::{Reader, Skip};
use crate::failure::{Failure, FailureKind};
use crate::files::{self, identity, name};
use crate::part::Part;
use crate::walk::{Found, Kind};
use crate::{Declared, Renderer, chart, kustomization, random_words};
use orrery_load::environment::PRODUCTION;
use orrery_load::{Rendered, sources_of_output};
use orrery_report::{Recipe, Tool};

impl Reader<'_> {
    /// Returns the files of values that the settings or a declaration give to a chart.
    pub(super) fn configured_values<'b>(&'b self, found: &'b Found) -> Option<&'b [PathBuf]> {
        let is_wanted = found.kind == Kind::Chart && self.helm.values.is_empty();
        let declared = found.declared.as_ref().map(|it| &it.values[..]);
        let own = declared.filter(|it| !it.is_empty());
        own.or(self.values.of(&found.path)).or(declared).filter(|_| is_wanted)
    }

    /// Returns whether a chart is rendered with a file of values because of that file's name.
    pub(super) fn is_environment(&self, found: &Found, values: &Path) -> bool {
        !found.is_named
            && self.helm.values.is_empty()
            && self.configured_values(found).is_none()
            && chart::environment(&found.path, values).is_some()
    }

    /// Notes the files that a chart or a kustomization reads.
    pub(super) fn note_inputs(&mut self, found: &Found) {
        let path = &found.path;
        let mut all = self.configured_values(found).unwrap_or_default().to_vec();
        match found.kind {
            Kind::File => all.push(path.clone()),
            Kind::Chart => {
                let is_read = |it: &PathBuf| {
                    chart::reads(path, &it.file_name().unwrap_or_default().to_string_lossy())
                };
                all.extend(files::list(path).into_iter().flatten().filter(is_read));
                all.extend(path.is_file().then(|| path.clone()));
                all.extend(chart::local_dependencies(path));
                all.extend(self.helm.values.iter().map(|it| PathBuf::from(&it.name)));
            }
            Kind::Kustomization => {
                let id = identity(path);
                let own = self.kustomizations.iter().filter(|it| it.identity == id);
                all.extend(own.flat_map(|it| &it.included).filter(|it| it.is_file()).cloned());
            }
        }
        self.inputs.extend(all.iter().map(|it| identity(it)));
    }

    /// Adds a chart with the values of each environment. One that is named gets only those of `-f`.
    pub(super) fn add_chart(&mut self, found: &Found) -> Result<(), Failure> {
        let path = &found.path;
        let unit = found.declared.clone().unwrap_or_else(|| Declared::at(path));
        self.note_inputs(found);
        if let Some(values) = self.configured_values(found).map(<[_]>::to_vec) {
            self.rendered.push(Declared::at(path));
            return self.add_release(found, &Declared { name: Some(unit.label()), values, ..unit });
        }
        let mut environments = found.values.clone();
        environments.retain(|it| self.is_environment(found, it));
        for values in &environments {
            let unit = Declared { values: vec![name(values).into()], ..unit.clone() };
            self.inputs.insert(identity(values));
            if let Err(failure) = self.add_release(found, &unit) {
                self.failures.push(failure);
            }
            self.rendered.push(unit);
        }
        // Unless production has a file of its own, it may run with the defaults.
        if environments.iter().any(|it| chart::environment(path, it) == Some(PRODUCTION)) {
            self.skip(Skip::Defaults, path);
            return Ok(());
        }
        let added = self.add_release(found, &unit);
        if added.is_err() && !environments.is_empty() {
            self.skip(Skip::Defaults, path);
            return Ok(());
        }
        self.rendered.push(unit);
        added
    }

    fn add_release(&mut self, found: &Found, unit: &Declared) -> Result<(), Failure> {
        let recipe =
            unit.recipe(self.helm).map_err(|it| Failure::unreadable(&unit.label(), &it))?;
        let rendered = chart::render(&found.path, &recipe);
        self.push_rendered(found, unit.label(), rendered)
    }

    pub(super) fn add_kustomization(&mut self, found: &Found) -> Result<(), Failure> {
        let unit = found.declared.clone().unwrap_or_else(|| Declared::at(&found.path));
        self.note_inputs(found);
        self.rendered.push(Declared::at(&found.path));
        let mut given =
            Recipe { shared_files: self.shared_files(&found.path), ..Recipe::default() };
        given.overrides.clone_from(&unit.overrides);
        if self.is_unrestricted
            || self.deployed.iter().any(|it| it.is_unrestricted && it.holds(&found.path))
        {
            given.flags.push("--load-restrictor=LoadRestrictionsNone".to_owned());
        }
        self.push_rendered(found, unit.label(), kustomization::render(&found.path, given))
    }

    /// Returns the files of a kustomization that another overlay includes too.
    fn shared_files(&self, folder: &Path) -> Vec<String> {
        let id = identity(folder);
        let own = self.kustomizations.iter().find(|it| it.identity == id);
        let Some(own) = own else { return Vec::new() };
        let others = self.kustomizations.iter().filter(|it| !own.included.contains(&it.identity));
        let files = kustomization::collect(folder).unwrap_or_default().files;
        let is_shared = |file: &String| {
            let id = identity(file.as_ref());
            others.clone().any(|it| it.included.contains(&id))
        };
        files.into_iter().map(|it| it.name).filter(is_shared).collect()
    }

    /// Adds what a unit's command prints. It is taken to read its path and the files that it names.
    pub(super) fn add_output(&mut self, found: &Found, renderer: &Renderer) -> Result<(), Failure> {
        let path = &found.path;
        let unit = found.declared.as_ref().map(Declared::label).unwrap_or_default();
        self.note_inputs(found);
        let words = renderer.words.iter().filter_map(|it| it.rsplit('=').next());
        let named = words.map(|it| renderer.folder.join(it)).filter(|it| it.is_file());
        self.inputs.extend(named.map(|it| identity(&it)));
        let is_compared = self.request.since.is_some() || !self.request.from.is_empty();
        let output = match self.request.allows_commands {
            true if is_compared && found.kind != Kind::Kustomization => {
                renderer.run().and_then(|first| Ok(random_words::replace(first, &renderer.run()?)))
            }
            true => renderer.run().map(|text| (text, None)),
            false => Err("a command runs only with --allow-commands".to_owned()),
        };
        let (tool, files) = match found.kind {
            Kind::Chart => (Tool::Helm, chart::collect(path).ok()),
            Kind::Kustomization => (Tool::Kustomize, kustomization::collect(path).ok()),
            Kind::File => (Tool::Kustomize, None),
        };
        let recipe = files.unwrap_or_default().recipe(tool, path, Recipe::default());
        let rendered = match output {
            Ok((text, gap)) => {
                Ok(Rendered { sources: sources_of_output(text, recipe), gaps: Vec::from_iter(gap) })
            }
            Err(cause) => Err(Failure { unit: unit.clone(), cause, kind: FailureKind::Command }),
        };
        self.push_rendered(found, unit, rendered)
    }

    fn push_rendered(
        &mut self,
        found: &Found,
        unit: String,
        rendered: Result<Rendered, Failure>,
    ) -> Result<(), Failure> {
        let rendered = rendered.map_err(|it| Failure { unit: unit.clone(), ..it })?;
        let mut part = Part::new(&found.path, rendered.sources, self.namespace_of(found));
        part.name = unit;
        part.gaps = rendered.gaps;
        part.is_rendered = true;
        self.push(found, part)
    }
}

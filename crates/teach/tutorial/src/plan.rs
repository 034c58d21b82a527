//! Says what each block of a page does, which can depend on the blocks around it.

use std::ops::Range;

use orrery_view::tutorial::Block;

use crate::commands::{ShellBlock, ShellCommand, Step};
use crate::file_names::{File, name_files};
use crate::file_uses::{FileUse, uses};
use crate::kind::{Kind, kind, stated_name};
use crate::text::{clean, patterns, words};
use crate::{Marks, prose, shown_files};
use orrery_images::base_name;

patterns! {
    /// A program's configuration or a chart's template, which no API server accepts.
    NOT_AN_OBJECT = r"(?m)^apiVersion: \S*(config|kubeadm|audit)\.k8s\.io|\.(Values|Release)\.";
    PRINTS_OBJECT = r"(-o|--output)[ =]?(yaml|json)[^>|]*$|(kustomize|helm template) [^>|]*$";
    LOOKS_AT_OBJECT = r"\b(get|describe|logs|exec|wait) ";
}

/// What a block does when it runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Plan {
    /// The block does not run in the page's cluster.
    None,
    Setup,
    /// The block is saved, and applied at once if `applies` is set.
    File {
        name: String,
        text: String,
        applies: bool,
    },
    /// The commands are typed. A transcript has prompts or the author's output.
    Shell {
        commands: Vec<ShellCommand>,
        is_transcript: bool,
        /// The lines that do not run, although they are not plainly output.
        doubtful: Vec<ShellCommand>,
    },
}

impl Plan {
    pub(crate) fn commands(&self) -> &[ShellCommand] {
        if let Self::Shell { commands, .. } = self { commands } else { &[] }
    }

    pub(crate) fn doubtful(&self) -> &[ShellCommand] {
        if let Self::Shell { doubtful, .. } = self { doubtful } else { &[] }
    }
}

/// Returns one plan for each block.
pub fn plan(blocks: &[Block]) -> Vec<Plan> {
    plan_page(blocks, false)
}

/// Like [`plan`], for a page that may be in a repository whose folders can be read.
pub(crate) fn plan_page(blocks: &[Block], has_folders: bool) -> Vec<Plan> {
    let mut page = Page { blocks, has_folders, parts: blocks.iter().map(Part::of).collect() };
    name_files(&mut page);
    let plans = page.parts.iter().enumerate().map(|(at, part)| match part {
        Part::None => Plan::None,
        Part::Setup => Plan::Setup,
        Part::File(file) => Plan::File {
            name: file.name.clone(),
            text: file.text.clone(),
            applies: page.applies_at_once(at, file),
        },
        Part::Shell(shell, _) => Plan::Shell {
            commands: shown_files::commands(&page, at, shell),
            is_transcript: shell.is_transcript(),
            doubtful: shell.doubtful.clone(),
        },
    });
    plans.collect()
}

/// A block, parsed without regard to the others.
pub(crate) enum Part {
    None,
    Setup,
    File(File),
    Shell(ShellBlock, Vec<FileUse>),
}

impl Part {
    fn of(block: &Block) -> Self {
        match kind(block) {
            _ if Marks::parse(&block.marks).separate => Self::None,
            Kind::None => Self::None,
            Kind::Setup => Self::Setup,
            Kind::File => Self::File(File::new(clean(&block.text))),
            Kind::Shell => {
                let text = clean(&block.text);
                let is_typed = Marks::parse(&block.marks).exec && !text.trim().starts_with("$ ");
                let shell =
                    if is_typed { ShellBlock::typed(&text) } else { ShellBlock::parse(&text) };
                let uses = shell.steps.iter().flat_map(|step| uses(&step.command.text)).collect();
                Self::Shell(shell, uses)
            }
        }
    }
}

/// The blocks of a page, each with its parsed form.
pub(crate) struct Page<'a> {
    pub(crate) blocks: &'a [Block],
    pub(crate) has_folders: bool,
    pub(crate) parts: Vec<Part>,
}

impl Page<'_> {
    pub(crate) fn file(&self, at: usize) -> Option<&File> {
        match self.parts.get(at)? {
            Part::File(file) => Some(file),
            _ => None,
        }
    }

    pub(crate) fn files(&self, blocks: Range<usize>) -> impl DoubleEndedIterator<Item = &File> {
        blocks.filter_map(|at| self.file(at))
    }

    pub(crate) fn steps(&self, blocks: Range<usize>) -> impl DoubleEndedIterator<Item = &Step> {
        self.parts[blocks].iter().flat_map(|part| match part {
            Part::Shell(shell, _) => shell.steps.as_slice(),
            _ => &[],
        })
    }

    pub(crate) fn uses(&self, blocks: Range<usize>) -> impl Iterator<Item = &FileUse> {
        self.parts[blocks].iter().flat_map(|part| match part {
            Part::Shell(_, uses) => uses.as_slice(),
            _ => &[],
        })
    }

    /// Returns whether the block `at` is the object that the command before it printed.
    pub(crate) fn is_output(&self, at: usize) -> bool {
        let block = &self.blocks[at];
        let last = self.steps(at.saturating_sub(1)..at).next_back();
        last.is_some_and(|step| step.shown.is_empty() && PRINTS_OBJECT.is_match(&step.command.text))
            && prose::may_be_output(block)
            && stated_name(block, &block.text).is_none()
    }

    /// Returns the block below the block `at`, if that is its output.
    pub(crate) fn output_below(&self, at: usize) -> String {
        let is_output = |block: &&Block| match self.parts[at + 1] {
            Part::None => {
                let is_listing = || {
                    let last = self.steps(at..at + 1).next_back();
                    block.text.starts_with("NAME ")
                        && last.is_some_and(|it| words(&it.command.text).any(|word| word == "get"))
                };
                (prose::may_be_output(block) || is_listing()) && block.marks.is_empty()
            }
            _ => self.file(at + 1).is_some() && self.is_output(at + 1),
        };
        self.blocks
            .get(at + 1)
            .filter(is_output)
            .map(|block| clean(&block.text))
            .unwrap_or_default()
    }

    fn applies_at_once(&self, at: usize, file: &File) -> bool {
        if file.objects.is_empty()
            || file.follows_command
            || NOT_AN_OBJECT.is_match(&file.text)
            || file.name.starts_with("/etc/")
            || self.is_output(at)
            || prose::announces_output(&self.blocks[at])
                && self.steps(at.saturating_sub(1)..at).next().is_some()
        {
            return false;
        }
        let len = self.parts.len();
        // Once commands have run, those after a second version no longer concern this one.
        let commands = (at..len).find(|at| matches!(self.parts[*at], Part::Shell(..)));
        if commands.is_some_and(|next| self.applies_twin(at, next, file)) {
            return false;
        }
        let is_version = |at: &usize| self.file(*at).is_some_and(|other| other.name == file.name);
        let end = (commands.unwrap_or(len)..len).find(is_version).unwrap_or(len);
        let reads = |used: &FileUse| match used.is_kustomization {
            true => self.kustomizations().any(|text| text.contains(base_name(&file.name))),
            false => used.covers(&file.name),
        };
        let applies = |at: &usize| self.uses(*at..at + 1).any(|used| used.applies && reads(used));
        let Some(applier) = (at..end).find(applies) else { return true };
        // A command that looks at the object before then expects the reader to have applied it.
        let between = || self.steps(at..applier).map(|step| step.command.text.as_str());
        let names_it = |text: &&str| words(text).any(|word| file.has_object(word));
        between().find(names_it).is_some_and(|text| LOOKS_AT_OBJECT.is_match(text))
    }

    /// Returns whether the block `next` applies another file that stands beside the file `at`, and
    /// has the same objects.
    fn applies_twin(&self, at: usize, next: usize, file: &File) -> bool {
        let before = (0..at).rfind(|at| matches!(self.parts[*at], Part::Shell(..)));
        let beside = self.files(before.unwrap_or(0)..next);
        let mut twins = beside.filter(|it| it.name != file.name && it.objects == file.objects);
        twins.any(|twin| self.uses(next..next + 1).any(|it| it.applies && it.covers(&twin.name)))
    }

    /// Returns the text of each block or command that writes a kustomization.
    pub(crate) fn kustomizations(&self) -> impl Iterator<Item = &String> {
        const NAME: &str = "kustomization.y";
        let all = 0..self.parts.len();
        let files = self.files(all.clone()).filter(|file| file.name.contains(NAME));
        let steps = self.steps(all).filter(|step| step.command.text.contains(NAME));
        let typed = steps.flat_map(|step| [&step.command.text, &step.shown]);
        files.map(|file| &file.text).chain(typed)
    }
}

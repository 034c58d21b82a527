//! The steps of the tests, and which of them each command runs.

use super::report::Report;
use super::requirements::Tool::{
    self, ChromeDriver, Chromium, Firefox, Fonts, Generators, Git, Kubectl, Linters, Node, Python,
    Trunk, Wasm, WebKit,
};
use super::{install, native, quick, trunk, web};
use crate::{Result, unknown_argument};

/// One kind of test.
pub struct Step {
    pub name: &'static str,
    pub title: &'static str,
    /// The other names that select it.
    groups: &'static [&'static str],
    tools: &'static [Tool],
    pub needs_page: bool,
    pub run: fn(&Options, &mut Report) -> Result<()>,
}

/// What the command line asks of each step.
pub struct Options<'a> {
    /// The arguments after `--`, for the step's runner.
    pub filter: &'a [String],
    /// Whether to run many seeds, the other browsers, the real sites and every twin of a journey.
    pub is_exhaustive: bool,
}

impl Options<'_> {
    /// Returns the variable that tells the tests of `is_exhaustive`.
    pub fn variable(&self) -> Option<(&'static str, &'static str)> {
        self.is_exhaustive.then_some(("ORRERY_ALL", "1"))
    }
}

/// The step that runs if none is named.
const ENGINE: &str = "engine";
pub const SIZE: &str = "size";
const E2E: &str = "e2e";
/// What `.ci/run` runs after `ENGINE`.
const CI: &str = "ci";
/// Every step, exhaustively. Beside other names, it only makes those steps exhaustive.
const ALL: &str = "all";
const NATIVE: &str = "native";

const STEPS: [Step; 11] = [
    Step {
        name: "quick",
        title: "tests of what changed",
        groups: &[],
        tools: &[Linters, Git],
        needs_page: false,
        run: quick::test,
    },
    Step {
        name: ENGINE,
        title: "scenarios, recordings, links, lessons and simulations",
        groups: &[NATIVE, ALL],
        tools: &[],
        needs_page: false,
        run: native::test_engine,
    },
    Step {
        name: "lint",
        title: "formatting and lints",
        groups: &[CI, ALL],
        tools: &[Linters, Node, Wasm],
        needs_page: false,
        run: super::lint,
    },
    Step {
        name: "unit",
        title: "unit tests",
        groups: &[NATIVE, CI, ALL],
        tools: &[Node],
        needs_page: false,
        run: native::test_units,
    },
    Step {
        name: "programs",
        title: "tests with git, kubectl and Python",
        groups: &[NATIVE, CI, ALL],
        tools: &[Git, Kubectl, Python],
        needs_page: false,
        run: native::test_with_programs,
    },
    Step {
        name: "install",
        title: "installation and downstream use",
        groups: &[ALL],
        tools: &[Git, Kubectl],
        needs_page: false,
        run: install::test_downstream,
    },
    Step {
        name: "wasm",
        title: "tests of the allocator and of the page's components",
        groups: &[CI, ALL],
        tools: &[Node, Wasm, Chromium, ChromeDriver],
        needs_page: false,
        run: web::unit_tests,
    },
    Step {
        name: "replay",
        title: "replays in the shipped engine",
        groups: &[CI, ALL],
        tools: &[Node, Wasm],
        needs_page: true,
        run: web::replay,
    },
    Step {
        name: SIZE,
        title: "size of the page",
        groups: &[CI, ALL],
        tools: &[Node, Wasm],
        needs_page: true,
        run: super::size,
    },
    Step {
        name: E2E,
        title: "browser tests",
        groups: &[CI, ALL],
        tools: &[Node, Wasm, Chromium, Fonts],
        needs_page: true,
        run: web::e2e,
    },
    Step {
        name: "trunk",
        title: "the site as Trunk builds and serves it",
        groups: &[ALL],
        tools: &[Node, Wasm, Chromium, Trunk],
        needs_page: true,
        run: trunk::test,
    },
];

/// The steps that a command line selects, in the order in which they run.
pub struct Plan<'a> {
    pub steps: Vec<&'static Step>,
    pub options: Options<'a>,
}

impl<'a> Plan<'a> {
    pub fn parse(args: &'a [String]) -> Result<Self> {
        let split = args.iter().position(|arg| arg == "--").unwrap_or(args.len());
        let filter = args.get(split + 1..).unwrap_or_default();
        let mut names: Vec<&str> = args[..split].iter().map(String::as_str).collect();
        let is_exhaustive = names.contains(&ALL);
        names.retain(|name| *name != ALL);
        if !filter.is_empty() && (names.len() != 1 || names == [CI]) {
            return Err("arguments after -- need exactly one step name before it".to_owned());
        }
        if names.is_empty() {
            names.push(if is_exhaustive { ALL } else { ENGINE });
        }
        let selects = |name: &str, step: &Step| step.name == name || step.groups.contains(&name);
        if let Some(name) = names.iter().find(|name| !STEPS.iter().any(|it| selects(name, it))) {
            return Err(unknown_argument("test", name));
        }
        let steps = STEPS.iter().filter(|step| names.iter().any(|name| selects(name, step)));
        Ok(Self { steps: steps.collect(), options: Options { filter, is_exhaustive } })
    }

    pub fn has(&self, name: &str) -> bool {
        self.steps.iter().any(|step| step.name == name)
    }

    pub fn tools(&self) -> Vec<Tool> {
        let mut tools: Vec<Tool> = self.steps.iter().flat_map(|step| step.tools).copied().collect();
        if self.options.is_exhaustive && self.has(E2E) {
            tools.extend([Firefox, WebKit, Generators]);
        }
        tools
    }

    /// Returns a line for each kind of test that does not run, with the command that runs it.
    pub fn left_out(&self) -> Vec<String> {
        let others = STEPS.iter().filter(|it| it.groups.contains(&ALL) && !self.has(it.name));
        let mut rows: Vec<(&str, &str)> = others.map(|step| (step.name, step.title)).collect();
        if !self.options.is_exhaustive {
            rows.push((ALL, "many seeds, real sites, Firefox, WebKit and the npm package"));
            rows.push((ALL, "the daily browser journeys, and the other language or theme"));
        }
        rows.iter().map(|(name, title)| format!("cargo xtask test {name:9} {title}")).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(line: &str) -> Result<Plan<'static>> {
        Plan::parse(line.split_whitespace().map(String::from).collect::<Vec<_>>().leak())
    }

    #[test]
    fn each_command_has_its_steps() {
        for (line, steps) in [
            ("", "engine"),
            ("ci", "lint unit programs wasm replay size e2e"),
            ("all", "engine lint unit programs install wasm replay size e2e trunk"),
            ("native -- drain", "engine unit programs"),
            ("all e2e -- webkit", "e2e"),
        ] {
            let names: Vec<_> = plan(line).unwrap().steps.iter().map(|step| step.name).collect();
            assert_eq!(names.join(" "), steps);
        }
        assert!(plan("browser").is_err() && plan("all -- drain").is_err());
    }

    #[test]
    fn the_plain_command_needs_no_tool_and_names_what_it_leaves_out() {
        let plain = plan("").unwrap();
        assert!(plain.tools().is_empty());
        let left_out = plain.left_out().join("\n");
        assert!(left_out.contains("test e2e ") && left_out.contains("Firefox"), "{left_out}");
        assert!(plan("all").unwrap().left_out().is_empty());
    }
}

//! Controls: a slider with which the learner changes one field, and watches the effect.
//!
//! ```text
//! control deployment/default/web spec.replicas 1 2 3 $ kubectl scale deploy web --replicas={value}
//! ```
//!
//! Invariant: a control only types its command, and shows the value that the cluster has.

use super::tokens::Tokens;
use super::{Action, Goal, LessonStep, Script, ScriptError, Step};
use orrery_cluster::Cluster;

/// The placeholder for the chosen value.
const VALUE: &str = "{value}";
/// Maximum number of values of a control.
const VALUES_MAX: usize = 10;

/// The `control` of a lesson step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Control {
    /// The 1-based line number.
    pub line: usize,
    /// The end of the field's path, such as `replicas` or `limits.cpu`.
    pub name: String,
    pub values: Vec<String>,
    field: Goal,
    command: String,
}

impl Control {
    /// Returns the control of a lesson step, if it has one.
    pub fn of(script: &Script, lesson_step: &LessonStep) -> Option<Self> {
        let steps = script.steps.iter().skip_while(|step| step.line <= lesson_step.line);
        let mut own = steps.take_while(|step| !matches!(step.action, Action::Beat(_)));
        let step = own.find(|step| Self::is_in(step))?;
        let mut tokens = Tokens::of(step.line, &step.source);
        tokens.next();
        // Parsing the script has checked the kind.
        Self::parse(&mut tokens, &|_| true).ok()
    }

    pub(crate) fn is_in(step: &Step) -> bool {
        step.source.split_whitespace().next() == Some("control")
    }

    /// Parses the arguments of `control`. `is_custom` tells whether a name is a custom kind.
    pub(crate) fn parse(
        tokens: &mut Tokens<'_>,
        is_custom: &dyn Fn(&str) -> bool,
    ) -> Result<Self, ScriptError> {
        let mut ahead = tokens.clone();
        let field = Goal::parse_kept(tokens, is_custom)?;
        let object = ahead.require("an object")?;
        let path = ahead.require("a field")?;
        let mut values = Vec::new();
        let command = loop {
            match tokens.take_command() {
                Some(command) => break command.to_owned(),
                None => values.push(tokens.require("`$ COMMAND`")?.text.to_owned()),
            }
        };
        if !(2..=VALUES_MAX).contains(&values.len()) || !command.contains(VALUE) {
            let expected = format!("2 to {VALUES_MAX} values, and a command with {VALUE}");
            return Err(object.error(format!("a control needs {expected}")));
        }
        let name = match path.text.split('.').collect::<Vec<_>>()[..] {
            [.., parent, last @ ("cpu" | "memory" | "seconds")] => format!("{parent}.{last}"),
            [.., last] => last.to_owned(),
            [] => String::new(),
        };
        Ok(Self { line: object.line, name, values, field, command })
    }

    /// Returns the command line that sets the field to `value`.
    pub fn command(&self, value: &str) -> String {
        self.command.replace(VALUE, value)
    }

    /// Returns the field's present value; empty if it has none.
    pub fn value(&self, cluster: &Cluster) -> String {
        self.field.value(cluster).unwrap_or_default()
    }
}

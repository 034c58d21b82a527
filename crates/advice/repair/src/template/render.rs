//! Renders a Helm template that came without its chart, asking the form for each value.
//!
//! Optional parts are suggested to be off, unless they hold a whole manifest.

use orrery_api::Value;

use super::expression::{Operand, printed};
use super::parse::{self, Action, Branch, DEPTH_MAX, Node};
use super::{Form, Line};

/// The work that rendering may take, in bytes read or written.
const FUEL: usize = 4 * 1024 * 1024;

pub(super) struct Renderer<'a> {
    pub(super) form: &'a mut Form,
    root: &'a [Node<'a>],
    pub(super) output: String,
    pub(super) dot: Operand,
    pub(super) variables: Vec<(&'a str, Operand)>,
    /// The action that is being evaluated.
    pub(super) action: Action<'a>,
    /// Whether an unknown condition is suggested to hold.
    pub(super) prefers_true: bool,
    pub(super) depth: usize,
    fuel: usize,
}

/// Returns the rendered text; `None` if the template is malformed or takes too long.
pub(super) fn render(text: &str, known: &[Line], form: &mut Form) -> Option<String> {
    let root = parse::parse(text, known)?;
    let mut renderer = Renderer {
        form,
        root: &root,
        output: String::new(),
        dot: Operand::Unknown(String::new()),
        variables: Vec::new(),
        action: Action { code: "", after: "", starts_line: false },
        prefers_true: true,
        depth: 0,
        fuel: FUEL,
    };
    // The switches of whole manifests are asked first, because other manifests test them too.
    for branch in blocks(&root).filter(|it| it.keyword == "if" && has_manifest(&it.body)) {
        if let Some(condition) = renderer.pipeline(branch.code) {
            renderer.is_true(&condition);
        }
    }
    renderer.nodes(&root)?;
    Some(renderer.output.trim_start_matches('\n').trim_end().to_owned() + "\n")
}

fn blocks<'a>(nodes: &'a [Node<'a>]) -> impl Iterator<Item = &'a Branch<'a>> {
    nodes.iter().filter_map(|node| match node {
        Node::Block(branches) => branches.first(),
        _ => None,
    })
}

fn has_manifest(nodes: &[Node]) -> bool {
    nodes.iter().any(|node| matches!(node, Node::Text(text) if text.contains("\nkind:")))
        || blocks(nodes).any(|branch| has_manifest(&branch.body))
}

/// Returns whether a block prints fields of its value, such as `.name` or `$port.name`.
fn prints_fields(nodes: &[Node]) -> bool {
    let is_field = |word: &str| {
        let field = word.split_once('.').filter(|_| word.starts_with(['.', '$']));
        field.is_some_and(|(_, name)| name.starts_with(char::is_lowercase))
    };
    nodes.iter().any(|node| matches!(node, Node::Action(it) if it.code.split(' ').any(is_field)))
}

/// Returns whether a manifest is invalid without an item of the list `name`.
fn is_required(name: &str) -> bool {
    [".hosts", ".paths", ".accessModes"].iter().any(|end| name.ends_with(end))
}

/// Splits `$key, $value := pipeline` into the variables and the pipeline.
fn declaration(code: &str) -> (Vec<&str>, &str) {
    match code.split_once(":=").filter(|_| code.starts_with('$')) {
        Some((names, code)) => (names.split(',').map(str::trim).collect(), code),
        None => (Vec::new(), code),
    }
}

impl<'a> Renderer<'a> {
    /// Accounts for one step that handles `bytes`.
    pub(super) fn spend(&mut self, bytes: usize) -> Option<()> {
        self.fuel = self.fuel.saturating_sub(bytes.saturating_add(32));
        if self.depth > DEPTH_MAX {
            self.fuel = 0;
        }
        (self.fuel > 0).then_some(())
    }

    fn write(&mut self, text: &str) -> Option<()> {
        self.output += text;
        self.spend(text.len())
    }

    fn nodes(&mut self, nodes: &'a [Node<'a>]) -> Option<()> {
        self.depth += 1;
        for node in nodes {
            match node {
                Node::Text(text) => self.write(text)?,
                Node::Action(action) => self.act(*action)?,
                Node::Block(branches) => self.block(branches)?,
            }
        }
        self.depth -= 1;
        Some(())
    }

    fn act(&mut self, action: Action<'a>) -> Option<()> {
        self.action = action;
        self.prefers_true = false;
        if let Some((name, code)) = action.code.split_once(" = ")
            && let Some(index) = self.variables.iter().rposition(|it| it.0 == name)
        {
            self.variables[index].1 = self.pipeline(code)?;
            return Some(());
        }
        let (names, code) = declaration(action.code);
        self.action.starts_line &= names.is_empty();
        let operand = self.pipeline(code)?;
        if let Some(name) = names.first() {
            self.variables.push((name, operand));
            return Some(());
        }
        let value = self.scalar(&operand);
        self.write(&printed(&value))
    }

    fn block(&mut self, branches: &'a [Branch<'a>]) -> Option<()> {
        let scope = self.variables.len();
        for branch in branches.iter().filter(|it| it.keyword != "define") {
            if self.branch(branch)? {
                break;
            }
        }
        self.variables.truncate(scope);
        Some(())
    }

    /// Renders a branch if it applies, and returns whether it does.
    fn branch(&mut self, branch: &'a Branch<'a>) -> Option<bool> {
        if branch.keyword.is_empty() {
            return self.nodes(&branch.body).map(|()| true);
        }
        self.action = Action { code: branch.code, after: "", starts_line: false };
        self.prefers_true = has_manifest(&branch.body);
        let (names, code) = declaration(branch.code);
        let operand = self.pipeline(code)?;
        let is_open = prints_fields(&branch.body) || has_manifest(&branch.body);
        let rounds: Vec<(Value, Operand)> = match (branch.keyword, &operand) {
            ("with", Operand::Unknown(_)) if is_open => vec![(Value::Null, operand)],
            ("range", Operand::Unknown(name)) if is_open || is_required(name) => {
                vec![(Value::Int(0), Operand::Unknown(format!("{name}[0]")))]
            }
            ("range", _) => {
                let all = self.structured(&operand, if names.len() == 2 { "{}" } else { "[]" });
                let fields = all.as_map().into_iter().flat_map(|it| it.iter());
                let fields = fields.map(|(key, value)| (Value::from(key.clone()), value));
                let items = (0..).map(Value::Int).zip(all.items());
                fields.chain(items).map(|(key, it)| (key, Operand::Known(it.clone()))).collect()
            }
            _ if self.is_true(&operand) => vec![(Value::Null, operand)],
            _ => Vec::new(),
        };
        let applies = !rounds.is_empty();
        for (key, value) in rounds {
            let bound = [value.clone(), Operand::Known(key)];
            self.variables.extend(names.iter().rev().copied().zip(bound));
            let dot = if branch.keyword == "if" { self.dot.clone() } else { value };
            self.with_dot(dot, &branch.body)?;
        }
        Some(applies)
    }

    fn with_dot(&mut self, dot: Operand, nodes: &'a [Node<'a>]) -> Option<()> {
        let outer = std::mem::replace(&mut self.dot, dot);
        self.nodes(nodes)?;
        self.dot = outer;
        Some(())
    }

    /// Renders a named template. One that the text does not define is a value of the form.
    pub(super) fn include(&mut self, name: &str, dot: Operand) -> Option<Operand> {
        let is_named = |it: &&Branch| it.keyword == "define" && it.code.trim_matches('"') == name;
        if let Some(definition) = blocks(self.root).find(is_named) {
            let start = self.output.len();
            self.with_dot(dot, &definition.body)?;
            return Some(Operand::Known(self.output.split_off(start).into()));
        }
        let lower = name.to_ascii_lowercase();
        if lower.contains("labels") || lower.ends_with("selector") {
            let unknown = Operand::Unknown(name.into());
            let labels = self.structured(&unknown, "{app.kubernetes.io/name: app}");
            return Some(Operand::Known(orrery_manifest::to_yaml(&labels).trim_end().into()));
        }
        Some(Operand::Unknown(name.into()))
    }
}

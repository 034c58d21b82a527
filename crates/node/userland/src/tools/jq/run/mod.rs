//! The jq evaluator.
//!
//! A filter appends all its outputs to a list before the next one runs, so the stack does not grow
//! with a pipeline. Outputs that precede an error are kept. Departure: an endless generator exceeds
//! the budget even under `limit`.
//!
//! Invariant: work is charged to the budget, and every value that a filter builds is within the
//! limits of size and depth. No filter catches an exceeded limit.

mod builtins;
mod generators;
mod operators;
mod paths;
mod strings;

use std::collections::VecDeque;
use std::rc::Rc;

use super::filter::{Dialect, Filter, Function, JqProgram, Link, Pattern};
use super::value::{ITEM_BYTES, Json};
use orrery_api::Str;
use orrery_sim::Printout;
use orrery_sim::budget::{Budget, Exceeded, check_depth, check_size};

pub(super) use builtins::BUILTINS;

/// The bytes of a value that cost one step to read or copy.
const BYTES_PER_STEP: usize = 16;

/// The reason a filter ends early.
pub(super) enum Stop {
    /// An error that `try` catches.
    Error(Json),
    Break(Str),
    /// The end of the program, with this exit code.
    Halt(i32),
    /// What is not simulated, or beyond a limit. A `try` that caught it would give a wrong answer.
    Declined(Printout),
}

impl From<Exceeded> for Stop {
    fn from(limit: Exceeded) -> Self {
        Self::Declined(limit.into())
    }
}

impl From<Printout> for Stop {
    fn from(text: Printout) -> Self {
        if text.is_declined() { Self::Declined(text) } else { text.into_string().into() }
    }
}

impl From<String> for Stop {
    fn from(message: String) -> Self {
        Self::Error(message.into())
    }
}

pub(super) type Outcome<T = ()> = Result<T, Stop>;

/// A value, with its path from the root while paths are tracked.
#[derive(Clone)]
pub(super) struct Item {
    pub value: Json,
    pub path: Option<Rc<Vec<Json>>>,
}

impl From<Json> for Item {
    fn from(value: Json) -> Self {
        Self { value, path: None }
    }
}

impl Item {
    /// Starts tracking paths at `value`.
    pub(super) fn root(value: Json) -> Self {
        Self { value, path: Some(Rc::default()) }
    }

    fn child(&self, keys: &[Json], value: Json) -> Self {
        Self { value, path: self.path.as_ref().map(|path| [path, keys].concat().into()) }
    }
}

/// The names in scope, innermost first.
#[derive(Clone, Default)]
struct Scope<'p>(Option<Rc<(Binding<'p>, Scope<'p>)>>);

enum Binding<'p> {
    Variables(Vec<(&'p str, Json)>),
    /// The arguments of a call, with the scope of the caller.
    Arguments(&'p [Str], &'p [Filter], Scope<'p>),
    Function(&'p Function),
}

impl<'p> Scope<'p> {
    fn with(&self, binding: Binding<'p>) -> Self {
        Self(Some(Rc::new((binding, self.clone()))))
    }
}

pub(super) struct Evaluator<'p> {
    program: &'p JqProgram,
    /// The variables of the command line, and `$ENV`.
    globals: &'p [(Str, Json)],
    pub budget: Budget,
    /// The unread inputs, each with the name of its file and its line or document number.
    pub inputs: VecDeque<(Json, Str, usize)>,
    /// The file and the number of the last input that was read.
    pub position: Option<(Str, usize)>,
    /// The text that the filter has written to stderr.
    pub stderr: String,
    pub now: f64,
}

/// Appends the outputs of `each` for every item, then returns `end`: how the items ended.
fn for_each((items, end): (Vec<Item>, Outcome), each: &mut dyn FnMut(Item) -> Outcome) -> Outcome {
    items.into_iter().try_for_each(each).and(end)
}

impl<'p> Evaluator<'p> {
    pub(super) fn new(program: &'p JqProgram, globals: &'p [(Str, Json)]) -> Self {
        let (budget, inputs, position, stderr, now) = Default::default();
        Self { program, globals, budget, inputs, position, stderr, now }
    }

    pub(super) fn next_input(&mut self) -> Option<Json> {
        let (value, file, number) = self.inputs.pop_front()?;
        self.position = Some((file, number));
        Some(value)
    }

    /// Returns the program's outputs for one input, and how they ended.
    pub(super) fn run(&mut self, input: &Item) -> (Vec<Item>, Outcome) {
        self.outputs(&self.program.main, input, &Scope::default())
    }

    fn is_yq(&self) -> bool {
        self.program.dialect == Dialect::Yq
    }

    fn step(&mut self, steps: usize) -> Outcome {
        Ok(self.budget.step(steps as u64)?)
    }

    /// Charges for a pass over a whole value, and returns the steps.
    pub(super) fn read(&mut self, value: &Json) -> Outcome<usize> {
        let steps = 1 + value.size() / BYTES_PER_STEP;
        self.step(steps).map(|()| steps)
    }

    /// Charges for a new value, and returns it if it is within the limits.
    fn built(&mut self, value: Json) -> Outcome<Json> {
        self.step(value.items().len() + value.as_str().map_or(0, str::len) / BYTES_PER_STEP)?;
        check_depth(value.depth()).and(check_size(value.size()))?;
        Ok(value)
    }

    fn outputs(
        &mut self,
        filter: &'p Filter,
        input: &Item,
        scope: &Scope<'p>,
    ) -> (Vec<Item>, Outcome) {
        let mut out = Vec::new();
        let end = self.eval(filter, input, scope, &mut out);
        (out, end)
    }

    /// Returns the values of a filter's outputs, without tracking their paths.
    fn values(
        &mut self,
        filter: &'p Filter,
        input: &Json,
        scope: &Scope<'p>,
    ) -> Outcome<Vec<Json>> {
        let (items, end) = self.outputs(filter, &input.clone().into(), scope);
        end.map(|()| items.into_iter().map(|item| item.value).collect())
    }

    /// Appends the outputs of a filter to `out`.
    fn eval(
        &mut self,
        filter: &'p Filter,
        input: &Item,
        scope: &Scope<'p>,
        out: &mut Vec<Item>,
    ) -> Outcome {
        self.step(1)?;
        self.budget.enter()?;
        let end = self.dispatch(filter, input, scope, out);
        self.budget.leave();
        check_size(out.len() * ITEM_BYTES)?;
        end
    }

    fn dispatch(
        &mut self,
        filter: &'p Filter,
        input: &Item,
        scope: &Scope<'p>,
        out: &mut Vec<Item>,
    ) -> Outcome {
        let value = match filter {
            Filter::Identity => {
                out.push(input.clone());
                return Ok(());
            }
            Filter::Literal(value) => value.clone(),
            Filter::Array(inner) => {
                let items = self.values(inner, &input.value, scope)?;
                self.built(Json::array(items))?
            }
            Filter::Chain(first, links) => return self.chain(first, links, input, scope, out),
            Filter::Object(entries) => return self.objects(entries, &input.value, scope, out),
            Filter::If(parts) => {
                return for_each(self.outputs(&parts[0], input, scope), &mut |it| {
                    self.eval(&parts[if it.value.is_true() { 1 } else { 2 }], input, scope, out)
                });
            }
            Filter::Try(parts) => {
                return match self.eval(&parts[0], input, scope, out) {
                    Err(Stop::Error(error)) => self.eval(&parts[1], &error.into(), scope, out),
                    end => end,
                };
            }
            Filter::Bind(pattern, parts) => {
                return for_each(self.outputs(&parts[0], input, scope), &mut |it| {
                    let scope = self.bind(pattern, &it.value, scope)?;
                    self.eval(&parts[1], input, &scope, out)
                });
            }
            Filter::Fold(pattern, parts) => return self.fold(pattern, parts, input, scope, out),
            Filter::Label(name, body) => {
                return match self.eval(body, input, scope, out) {
                    Err(Stop::Break(label)) if label == *name => Ok(()),
                    end => end,
                };
            }
            Filter::Break(name) => return Err(Stop::Break(name.clone())),
            Filter::Define(function, rest) => {
                return self.eval(rest, input, &scope.with(Binding::Function(function)), out);
            }
            Filter::Call(name, args) => return self.call(name, args, input, scope, out),
            Filter::Library(index, args) => {
                let function = &self.program.library[*index];
                let arguments = Binding::Arguments(&function.parameters, args, scope.clone());
                return self.eval(&function.body, input, &Scope::default().with(arguments), out);
            }
            Filter::Builtin(name, args) => return self.generate(name, args, input, scope, out),
        };
        out.push(value.into());
        Ok(())
    }

    /// Evaluates a variable, a parameter or a function of the filter.
    fn call(
        &mut self,
        name: &str,
        args: &'p [Filter],
        input: &Item,
        scope: &Scope<'p>,
        out: &mut Vec<Item>,
    ) -> Outcome {
        let mut inner = scope;
        while let Some((binding, outer)) = inner.0.as_deref() {
            match binding {
                Binding::Variables(all) => {
                    self.step(all.len() / BYTES_PER_STEP)?;
                    if let Some((_, value)) = all.iter().rfind(|(known, _)| *known == name) {
                        out.push(value.clone().into());
                        return Ok(());
                    }
                }
                Binding::Arguments(names, filters, caller) if args.is_empty() => {
                    if let Some(at) = names.iter().position(|known| known == name) {
                        return self.eval(&filters[at], input, caller, out);
                    }
                }
                Binding::Function(it) if it.name == name && it.parameters.len() == args.len() => {
                    let arguments = Binding::Arguments(&it.parameters, args, scope.clone());
                    return self.eval(&it.body, input, &inner.with(arguments), out);
                }
                _ => {}
            }
            inner = outer;
        }
        out.push(self.global(name).into());
        Ok(())
    }

    fn global(&self, name: &str) -> Json {
        let found = self.globals.iter().find(|(known, _)| known == name);
        found.map(|(_, value)| value.clone()).unwrap_or_default()
    }

    fn bind(
        &mut self,
        pattern: &'p Pattern,
        value: &Json,
        scope: &Scope<'p>,
    ) -> Outcome<Scope<'p>> {
        let mut all = Vec::new();
        for (name, select) in pattern {
            all.push((name.as_str(), self.values(select, value, scope)?.pop().unwrap_or_default()));
        }
        Ok(scope.with(Binding::Variables(all)))
    }

    /// Evaluates `reduce` or `foreach`.
    fn fold(
        &mut self,
        pattern: &'p Pattern,
        parts: &'p [Filter],
        input: &Item,
        scope: &Scope<'p>,
        out: &mut Vec<Item>,
    ) -> Outcome {
        for_each(self.outputs(&parts[1], input, scope), &mut |mut state| {
            for_each(self.outputs(&parts[0], input, scope), &mut |it| {
                let scope = self.bind(pattern, &it.value, scope)?;
                let previous = std::mem::replace(&mut state, Json::Null.into());
                for_each(self.outputs(&parts[2], &previous, &scope), &mut |next| {
                    state = next;
                    parts.get(3).map_or(Ok(()), |extract| self.eval(extract, &state, &scope, out))
                })
            })?;
            out.extend((parts.len() == 3).then_some(state));
            Ok(())
        })
    }

    /// Builds one object for each combination of the outputs of the keys and values.
    fn objects(
        &mut self,
        entries: &'p [(Filter, Filter)],
        input: &Json,
        scope: &Scope<'p>,
        out: &mut Vec<Item>,
    ) -> Outcome {
        let filters: Vec<&Filter> = entries.iter().flat_map(|(key, value)| [key, value]).collect();
        for parts in self.combinations(&filters, input, scope)? {
            let mut entries = Vec::new();
            for pair in parts.chunks(2) {
                self.read(&pair[0])?;
                let Json::Text(key) = &pair[0] else {
                    return Err(format!("Cannot use {} as object key", pair[0].describe()).into());
                };
                entries.push((key.clone(), pair[1].clone()));
            }
            out.push(self.built(Json::object(entries))?.into());
        }
        Ok(())
    }

    /// Returns every combination of one output of each filter.
    fn combinations(
        &mut self,
        filters: &[&'p Filter],
        input: &Json,
        scope: &Scope<'p>,
    ) -> Outcome<Vec<Vec<Json>>> {
        let mut all = vec![Vec::new()];
        for (at, filter) in filters.iter().enumerate() {
            let values = self.values(filter, input, scope)?;
            let count = all.len().saturating_mul(values.len()).saturating_mul(at + 1);
            check_size(count.saturating_mul(ITEM_BYTES))?;
            self.step(count)?;
            let mut longer = Vec::new();
            for start in &all {
                longer.extend(values.chunks(1).map(|last| [start, last].concat()));
            }
            all = longer;
        }
        Ok(all)
    }

    fn chain(
        &mut self,
        first: &'p Filter,
        links: &'p [Link],
        input: &Item,
        scope: &Scope<'p>,
        out: &mut Vec<Item>,
    ) -> Outcome {
        let mut left = self.outputs(first, input, scope);
        for (at, link) in links.iter().enumerate() {
            if let Err(Stop::Declined(_)) = left.1 {
                return left.1;
            }
            self.step(1)?;
            let mut next = Vec::new();
            let end = match link {
                Link::Index(key, is_optional) => {
                    let keys = key.as_ref().map(|key| self.values(key, &input.value, scope));
                    self.index_all(left, keys.transpose(), *is_optional, &mut next)
                }
                // The left side of an assignment is evaluated again, for its paths.
                Link::Binary(operator, right) if paths::is_assignment(operator) => {
                    let root = Item::root(input.value.clone());
                    let mut targets = Vec::new();
                    self.budget.enter()?;
                    let end = self.chain(first, &links[..at], &root, scope, &mut targets);
                    self.budget.leave();
                    end.and_then(|()| {
                        self.assign(operator, (&targets, right), input, scope, &mut next)
                    })
                }
                Link::Binary(operator, right) => {
                    self.join(operator, (left, right), input, scope, &mut next)
                }
            };
            left = (next, end);
        }
        out.append(&mut left.0);
        left.1
    }

    /// Applies an operator to the outputs of the chain so far and to the filter on its right.
    fn join(
        &mut self,
        operator: &str,
        ((mut items, end), right): ((Vec<Item>, Outcome), &'p Filter),
        input: &Item,
        scope: &Scope<'p>,
        out: &mut Vec<Item>,
    ) -> Outcome {
        match operator {
            "|" => for_each((items, end), &mut |it| self.eval(right, &it, scope, out)),
            "," => {
                *out = items;
                end.and_then(|()| self.eval(right, input, scope, out))
            }
            "?" => {
                *out = items;
                if let Err(Stop::Error(_)) = end { Ok(()) } else { end }
            }
            "//" => {
                self.step(items.len())?;
                items.retain(|item| item.value.is_true());
                *out = items;
                if out.is_empty() && end.is_ok() {
                    self.eval(right, input, scope, out)
                } else {
                    end
                }
            }
            "and" | "or" => for_each((items, end), &mut |it| {
                self.step(1)?;
                let decided = it.value.is_true() == (operator == "or");
                let values =
                    if decided { vec![it.value] } else { self.values(right, &input.value, scope)? };
                out.extend(values.iter().map(|it| Item::from(Json::Bool(it.is_true()))));
                Ok(())
            }),
            _ => {
                for right in self.values(right, &input.value, scope)? {
                    for left in &items {
                        out.push(self.operate(operator, &left.value, &right)?.into());
                    }
                }
                end
            }
        }
    }
}

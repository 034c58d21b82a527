//! A set of Go templates with their functions, and the maps and lists that they share while they
//! run. Models text/template/template.go.
//!
//! Invariant: maps and lists refer to each other by index, so a cycle or a deep chain of them costs
//! budget when it is read, and neither leaks nor overflows the stack when it is dropped.

use std::sync::Arc;

use super::tree::Node;
use super::{NIL, TemplateValue, eval, functions, parse};
use orrery_api::{Fields, Str, Value, quote};
use orrery_sim::budget::{Budget, Exceeded};
use orrery_sim::{Printout, VecMap, VecSet, wrap};

/// The bytes charged for a map, a list or one of their members.
const MEMBER_BYTES: usize = 32;

/// The functions that a program adds to those of text/template.
pub trait Library {
    /// Returns `NAME:SIGNATURE` for each function, separated by spaces. A method's name is
    /// `TYPE.NAME`. A signature has a letter for each argument: `s`tring, `i`nt, `b`ool, `m`ap or
    /// `a`ny. A final `*` allows any number of the last one.
    fn functions(&self) -> &'static str;

    /// Calls a function with arguments that match its signature.
    fn call(
        &mut self,
        runtime: &mut Runtime,
        name: &str,
        args: &[TemplateValue],
    ) -> Result<TemplateValue, Printout>;
}

/// A template and the file that defines it.
#[derive(PartialEq, Debug)]
pub(super) struct Named {
    pub file: Str,
    pub source: Str,
    pub nodes: Vec<Node>,
}

/// Templates that can invoke each other, and the state of their execution.
#[derive(Clone, PartialEq, Debug)]
pub struct Runtime {
    pub budget: Budget,
    /// The maps whose methods are the functions `Values.NAME`, as Helm's `.Values` has them.
    pub values: Vec<TemplateValue>,
    /// Whether a missing key is an error.
    pub(super) is_strict: bool,
    templates: VecMap<Str, Arc<Named>>,
    /// Each function's signature, and whether it is one of text/template.
    functions: VecMap<Str, (&'static str, bool)>,
    dicts: Vec<VecMap<Str, TemplateValue>>,
    /// The indexes of the `dicts` that are of type `map[string]string`.
    string_dicts: VecSet<usize>,
    lists: Vec<Vec<TemplateValue>>,
}

impl Runtime {
    pub fn new(library: &dyn Library) -> Self {
        let mut all = VecMap::new();
        for (table, is_builtin) in [(functions::BUILTINS, true), (library.functions(), false)] {
            for (name, signature) in table.split(' ').filter_map(|it| it.split_once(':')) {
                all.insert(Str::new_static(name), (signature, is_builtin));
            }
        }
        let budget = Budget::default();
        let templates = VecMap::new();
        Self {
            budget,
            values: vec![],
            is_strict: false,
            templates,
            functions: all,
            dicts: vec![],
            string_dicts: VecSet::new(),
            lists: vec![],
        }
    }

    /// Adds the template `file` and those that it defines. An error starts with `FILE:LINE`.
    pub fn parse(&mut self, file: &str, source: &str) -> Result<(), Printout> {
        let (nodes, defined) =
            parse::template(source, self).map_err(|reason| wrap!(reason, "{file}:{reason}"))?;
        let file = Str::from(file);
        let source = Str::from(source);
        let named = |nodes| Arc::new(Named { file: file.clone(), source: source.clone(), nodes });
        self.templates.insert(file.clone(), named(nodes));
        for (name, nodes) in defined.iter() {
            if !parse::is_blank(nodes) || self.template(name).is_none() {
                self.templates.insert(name.into(), named(nodes.clone()));
            }
        }
        Ok(())
    }

    /// Executes a template. Returns the output even if execution fails partway.
    pub fn execute(
        &mut self,
        library: &mut dyn Library,
        name: &str,
        dot: &TemplateValue,
    ) -> (String, Result<(), Printout>) {
        match self.template(name) {
            Some(template) => eval::run((name, &template), self, library, dot),
            None => (String::new(), Err(format!("template: no template {}", quote(name)).into())),
        }
    }

    /// Runs `work`, and then forgets the templates that it added.
    pub fn scoped<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> Result<T, Exceeded> {
        self.budget.step(self.templates.len() as u64 / 8)?;
        let outer = self.templates.clone();
        let result = work(self);
        self.templates = outer;
        Ok(result)
    }

    pub(super) fn template(&self, name: &str) -> Option<Arc<Named>> {
        self.templates.get(name).cloned()
    }

    pub(super) fn function(&self, name: &str) -> Option<(&'static str, bool)> {
        self.functions.get(name).copied()
    }

    pub fn new_list(&mut self, items: Vec<TemplateValue>) -> Result<TemplateValue, Exceeded> {
        self.budget.allocate((1 + items.len()) * MEMBER_BYTES)?;
        self.lists.push(items);
        Ok(TemplateValue::List(self.lists.len() - 1))
    }

    pub fn new_dict(&mut self) -> Result<TemplateValue, Exceeded> {
        self.budget.allocate(MEMBER_BYTES)?;
        self.dicts.push(VecMap::new());
        Ok(TemplateValue::Dict(self.dicts.len() - 1))
    }

    /// Returns the items of a list; none for another type.
    pub fn items(&self, list: &TemplateValue) -> &[TemplateValue] {
        if let TemplateValue::List(at) = list { &self.lists[*at] } else { &[] }
    }

    /// Returns the keys and values of a map, or the indexes and items of a list.
    pub fn members(&self, value: &TemplateValue) -> Vec<(TemplateValue, TemplateValue)> {
        let TemplateValue::Dict(at) = value else {
            return (0..).map(TemplateValue::Int).zip(self.items(value).iter().cloned()).collect();
        };
        let entries = self.dicts[*at].iter();
        entries.map(|(key, it)| (TemplateValue::Data(key.clone().into()), it.clone())).collect()
    }

    /// Returns the number of members of a map or list.
    pub fn length(&self, value: &TemplateValue) -> usize {
        match value {
            TemplateValue::Dict(at) => self.dicts[*at].len(),
            other => self.items(other).len(),
        }
    }

    pub fn get(&self, dict: &TemplateValue, key: &str) -> Option<TemplateValue> {
        if let TemplateValue::Dict(at) = dict { self.dicts[*at].get(key).cloned() } else { None }
    }

    /// Gives a map the type `map[string]string`.
    pub fn declare_strings(&mut self, dict: &TemplateValue) {
        if let TemplateValue::Dict(at) = dict {
            self.string_dicts.insert(*at);
        }
    }

    /// Returns the value of a key, or else the zero value of the map's members.
    pub(super) fn get_or_zero(&self, dict: &TemplateValue, key: &str) -> TemplateValue {
        self.get(dict, key).unwrap_or_else(|| match dict {
            TemplateValue::Dict(at) if self.string_dicts.contains(at) => {
                TemplateValue::Data("".into())
            }
            _ => NIL,
        })
    }

    /// Sets a key of a map in place; `None` removes it.
    pub fn set(
        &mut self,
        dict: &TemplateValue,
        key: &str,
        value: Option<TemplateValue>,
    ) -> Result<(), Exceeded> {
        let TemplateValue::Dict(at) = dict else { return Ok(()) };
        self.budget.allocate(MEMBER_BYTES + key.len())?;
        self.budget.step(self.dicts[*at].len() as u64 / 64)?;
        match value {
            Some(value) => self.dicts[*at].insert(key.into(), value),
            None => self.dicts[*at].remove(key),
        };
        Ok(())
    }

    /// Returns whether a value is truthy. Models IsTrue.
    pub fn is_true(&self, value: &TemplateValue) -> bool {
        self.length(value) > 0 || !value.value().is_empty()
    }

    /// Copies a value into the runtime, where functions can change its maps.
    pub fn thaw(&mut self, value: &Value) -> Result<TemplateValue, Exceeded> {
        match value {
            Value::List(items) => {
                let items = items.iter().map(|item| self.thaw(item)).collect::<Result<_, _>>()?;
                self.new_list(items)
            }
            Value::Map(fields) => {
                let dict = self.new_dict()?;
                for (key, value) in fields.iter() {
                    let value = self.thaw(value)?;
                    self.set(&dict, key, Some(value))?;
                }
                Ok(dict)
            }
            scalar => Ok(TemplateValue::Data(scalar.clone())),
        }
    }

    /// Copies a value out of the runtime.
    pub fn freeze(&mut self, value: &TemplateValue) -> Result<Value, Exceeded> {
        if !matches!(value, TemplateValue::Dict(_) | TemplateValue::List(_)) {
            return Ok(value.value());
        }
        self.budget.enter()?;
        let mut fields = Fields::new();
        let mut items = Vec::new();
        for (key, member) in self.members(value) {
            // Steps bound the size of the copy, which may repeat a shared member many times.
            self.budget.step(8 + (key.text().len() + member.text().len()) as u64 / 4)?;
            match (key, self.freeze(&member)?) {
                (TemplateValue::Data(Value::Str(key)), member) => _ = fields.insert(key, member),
                (_, member) => items.push(member),
            }
        }
        self.budget.leave();
        Ok(if let TemplateValue::Dict(_) = value { fields.into() } else { items.into() })
    }

    /// Freezes a value, but keeps the distinctions that [`Value`] lacks.
    pub(super) fn frozen(&mut self, value: &TemplateValue) -> Result<TemplateValue, Exceeded> {
        match value {
            TemplateValue::Missing | TemplateValue::Int(_) => Ok(value.clone()),
            other => self.freeze(other).map(TemplateValue::Data),
        }
    }
}

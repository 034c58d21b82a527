//! `import-values`: tables of a subchart that become defaults of its parent.
//!
//! Models processImportValues. Go imports a table by reference, so what a later import merges into
//! it also appears in the subchart, and wherever else the table was imported.

use crate::chart::alias;
use crate::values;
use orrery_api::{Str, Value};
use orrery_sim::VecMap;
use orrery_sim::budget::{Budget, Exceeded};

/// The bytes charged for each entry of a table.
const ENTRY_BYTES: usize = 64;

/// Returns `all`, the values of a chart and its subcharts, with the imports of `dependencies`.
pub(crate) fn apply(
    all: Value,
    dependencies: &[Value],
    budget: &mut Budget,
) -> Result<Value, Exceeded> {
    if dependencies.iter().all(|it| it.at("import-values").is_empty()) {
        return Ok(all);
    }
    let mut heap = Heap { tables: Vec::new(), budget };
    let root = heap.store(&all);
    let imported = heap.store(&values::empty());
    for dependency in dependencies {
        for import in dependency.at("import-values").items() {
            let (child, parent) = match import {
                Value::Str(name) => (format!("exports.{name}"), "."),
                _ => (import.at("child").text().into(), import.at("parent").text()),
            };
            let path = format!("{}.{child}", alias(dependency));
            let Some(mut table) = heap.table_at(&root, &path) else { continue };
            for key in parent.rsplit('.').filter(|key| !key.is_empty()) {
                table = heap.add([(key.into(), table)].into_iter().collect());
            }
            heap.fill(&imported, &table)?;
        }
    }
    let mut all = heap.load(&root)?;
    values::fill(&mut all, &heap.load(&imported)?, true);
    Ok(all)
}

#[derive(Clone)]
enum Node {
    /// An index into [`Heap::tables`].
    Table(usize),
    Other(Value),
}

/// Tables that can be shared. The budget ends the walk of a table that contains itself.
struct Heap<'a> {
    tables: Vec<VecMap<Str, Node>>,
    budget: &'a mut Budget,
}

impl Heap<'_> {
    fn add(&mut self, table: VecMap<Str, Node>) -> Node {
        self.tables.push(table);
        Node::Table(self.tables.len() - 1)
    }

    fn store(&mut self, value: &Value) -> Node {
        let Some(fields) = value.as_map() else { return Node::Other(value.clone()) };
        let table = fields.iter().map(|(key, it)| (key.clone(), self.store(it))).collect();
        self.add(table)
    }

    fn table_at(&self, root: &Node, path: &str) -> Option<Node> {
        let found = path.split('.').try_fold(root, |node, key| match node {
            Node::Table(index) => self.tables[*index].get(key),
            Node::Other(_) => None,
        });
        found.filter(|node| matches!(node, Node::Table(_))).cloned()
    }

    /// Copies a table's entries, and charges the budget for them.
    fn entries(&mut self, index: usize) -> Result<VecMap<Str, Node>, Exceeded> {
        self.budget.allocate(self.tables[index].len() * ENTRY_BYTES)?;
        Ok(self.tables[index].clone())
    }

    /// Adds to `target` what only `source` has. Models MergeTables.
    fn fill(&mut self, target: &Node, source: &Node) -> Result<(), Exceeded> {
        let (Node::Table(target), Node::Table(source)) = (target, source) else { return Ok(()) };
        self.budget.enter()?;
        for (key, node) in self.entries(*source)? {
            match self.tables[*target].get(&key).cloned() {
                Some(existing) => self.fill(&existing, &node)?,
                None => _ = self.tables[*target].insert(key, node),
            }
        }
        self.budget.leave();
        Ok(())
    }

    fn load(&mut self, node: &Node) -> Result<Value, Exceeded> {
        let index = match node {
            Node::Table(index) => *index,
            Node::Other(value) => return Ok(value.clone()),
        };
        self.budget.enter()?;
        let mut table = values::empty();
        for (key, node) in self.entries(index)? {
            *table.entry(&key) = self.load(&node)?;
        }
        self.budget.leave();
        Ok(table)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn imported(imports: &str) -> Result<Value, Exceeded> {
        let all = values::parse_yaml("sub: {a: {p: 1}, b: {p: 2, q: 2}, port: 80}").unwrap();
        let dependency = values::parse_yaml(&format!("name: sub\nimport-values: [{imports}]"));
        apply(all, &[dependency.unwrap()], &mut Budget::default())
    }

    #[test]
    fn an_imported_table_is_shared() {
        let imports = "{child: a, parent: one}, {child: a, parent: two}, {child: b, parent: one}";
        let all = imported(imports).unwrap();
        for path in ["one", "two", "sub.a"] {
            assert_eq!(values::at_dotted(&all, path).to_json(), r#"{"p":1,"q":2}"#, "{path}");
        }
    }

    #[test]
    fn only_tables_are_imported() {
        let imports = "{child: port, parent: one}, {child: missing, parent: two.inner}";
        assert_eq!(imported(imports), imported(""));
    }

    #[test]
    fn a_table_in_itself_is_an_error() {
        let imports = "{child: a, parent: one}, {child: a, parent: one.inner}";
        assert_eq!(imported(imports), Err(Exceeded::Depth));
    }
}

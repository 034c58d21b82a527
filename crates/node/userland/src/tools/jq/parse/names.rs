//! Name resolution: a call means the filter's own definition, a function of the library, which is
//! written in jq and parsed on first use, or a builtin.

use super::super::SUPPORT;
use super::super::filter::{Dialect, Filter};
use super::super::run::BUILTINS;
use super::{ParseResult, Parser};
use orrery_api::Str;
use orrery_sim::declined;
use orrery_sim::support::{Support, Table};

const LIBRARY: &str = include_str!("../library.jq");
const YQ_LIBRARY: &str = include_str!("../yq.jq");

/// Returns the source of a function in a library, after its `def`.
fn find(library: &'static str, name: &str, arity: usize) -> Option<&'static str> {
    library.split("\ndef ").find(|source| {
        let Some(rest) = source.strip_prefix(name) else { return false };
        let head = rest.split(':').next().unwrap_or_default();
        if head.starts_with('(') {
            head.split(';').count() == arity
        } else {
            head.len() + arity == 0
        }
    })
}

impl Parser<'_> {
    pub(super) fn resolve(&mut self, name: Str, args: Vec<Filter>) -> ParseResult {
        let arity = args.len();
        self.budget.step(self.scope.len() as u64 + 100)?;
        if self.scope.iter().any(|known| known.0 == name && known.1 == arity) {
            return Ok(Filter::Call(name, args));
        }
        let is_yq = self.dialect == Dialect::Yq;
        let signature = format!("{name}/{arity}");
        let table = Table::of(SUPPORT, if is_yq { "yq operators" } else { "jq functions" });
        match table.support(&name) {
            Some(Support::NotSimulated) => return Err(declined!("{name} is not simulated")),
            None if is_yq => return Err(format!("lexer: invalid input text \"{name}\"").into()),
            _ => {}
        }
        let own = find(YQ_LIBRARY, &name, arity).filter(|_| is_yq);
        if let Some(source) = own.or_else(|| find(LIBRARY, &name, arity)) {
            return self.library_function(source).map(|index| Filter::Library(index, args));
        }
        self.reads_inputs |= matches!(name.as_str(), "input" | "inputs");
        match BUILTINS.split(' ').any(|known| known == signature) {
            true => Ok(Filter::Builtin(name, args)),
            false if name.starts_with('$') => Err(format!("{name} is not defined").into()),
            false => Err(format!("{signature} is not defined").into()),
        }
    }

    /// Returns the index of a library function.
    fn library_function(&mut self, source: &'static str) -> ParseResult<usize> {
        if let Some(index) = self.library.iter().position(|(known, _)| *known == source) {
            return Ok(index);
        }
        let outer = (self.rest, self.dialect, std::mem::take(&mut self.scope));
        (self.rest, self.dialect) = (source, Dialect::Jq);
        let function = self.function(false);
        (self.rest, self.dialect, self.scope) = outer;
        self.library.push((source, function?));
        Ok(self.library.len() - 1)
    }
}

//! Builtins that evaluate a filter, track paths or have several outputs.

use super::super::filter::Filter;
use super::super::value::{ITEM_BYTES, Json};
use super::paths::path_of;
use super::{Evaluator, Item, Outcome, Scope, Stop, for_each};
use orrery_sim::budget::check_size;

impl<'p> Evaluator<'p> {
    /// Appends the outputs of a builtin to `out`.
    pub(super) fn generate(
        &mut self,
        name: &str,
        args: &'p [Filter],
        input: &Item,
        scope: &Scope<'p>,
        out: &mut Vec<Item>,
    ) -> Outcome {
        match name {
            "empty" => {}
            "inputs" => out.extend(std::iter::from_fn(|| self.next_input().map(Item::from))),
            "path" => {
                return for_each(
                    self.outputs(&args[0], &Item::root(input.value.clone()), scope),
                    &mut |it| {
                        out.push(self.built(Json::array(path_of(&it)?.to_vec()))?.into());
                        Ok(())
                    },
                );
            }
            "limit" => {
                for count in self.values(&args[0], &input.value, scope)? {
                    let count = count.as_number().unwrap_or_default() as usize;
                    let (items, end) = self.outputs(&args[1], input, scope);
                    let is_cut = items.len() >= count && !matches!(end, Err(Stop::Declined(_)));
                    out.extend(items.into_iter().take(count));
                    if !is_cut {
                        end?;
                    }
                }
            }
            "recurse" => {
                let mut pending = vec![input.clone()];
                while let Some(item) = pending.pop() {
                    let (children, end) = self.outputs(&args[0], &item, scope);
                    out.push(item);
                    pending.extend(children.into_iter().rev());
                    check_size((out.len() + pending.len()) * ITEM_BYTES)?;
                    end?;
                }
            }
            "walk" => {
                out.extend(self.walk(&args[0], &input.value, scope)?.into_iter().map(Item::from))
            }
            _ => {
                let filters: Vec<&Filter> = args.iter().collect();
                for args in self.combinations(&filters, &input.value, scope)? {
                    self.apply(name, &args, input, out)?;
                }
            }
        }
        Ok(())
    }

    /// Appends the outputs of a builtin whose arguments are values.
    fn apply(&mut self, name: &str, args: &[Json], input: &Item, out: &mut Vec<Item>) -> Outcome {
        match (name, args) {
            ("range", [Json::Number(from), Json::Number(to), Json::Number(by)]) => {
                let count = if *by == 0.0 { 0 } else { ((to - from) / by).ceil() as usize };
                check_size(count.saturating_add(out.len()).saturating_mul(ITEM_BYTES))?;
                self.step(count)?;
                out.extend((0..count).map(|at| Item::from(Json::Number(from + at as f64 * by))));
            }
            ("range", _) => return Err("Range bounds must be numeric".to_owned().into()),
            ("getpath", [Json::Array(path)]) => {
                out.push(input.child(&path.items, self.get_path(&input.value, &path.items)?));
            }
            _ => {
                let value = self.builtin(name, &input.value, args)?;
                out.push(self.built(value)?.into());
            }
        }
        Ok(())
    }

    /// Applies a filter to every part of a value, the innermost first.
    fn walk(&mut self, filter: &'p Filter, value: &Json, scope: &Scope<'p>) -> Outcome<Vec<Json>> {
        self.budget.enter()?;
        let parts: Outcome<Vec<_>> =
            value.items().iter().map(|it| self.walk(filter, it, scope)).collect();
        self.budget.leave();
        let rebuilt = match (value, parts?) {
            (Json::Array(_), parts) => Json::array(parts.concat()),
            (Json::Object(node), parts) => {
                let entries = node.keys.iter().zip(&parts);
                Json::object(
                    entries
                        .filter_map(|(key, it)| Some((key.clone(), it.first()?.clone())))
                        .collect(),
                )
            }
            _ => value.clone(),
        };
        let rebuilt = self.built(rebuilt)?;
        self.values(filter, &rebuilt, scope)
    }
}

//! The builtins that declare and remove variables: `export`, `local`, `declare`, `unset`.

use crate::Stream;
use crate::getopt::Args;
use crate::process::{Kernel, Process};
use crate::shell::Var;
use crate::shell::command::split_assignment;
use crate::shell::lex::is_name;
use crate::shell::work::Work;
use orrery_api::Str;

impl Process {
    pub(super) fn declare(
        &mut self,
        keyword: &str,
        args: &Args<'_>,
        kernel: &mut Kernel<'_>,
    ) -> i32 {
        if args.operands.is_empty() {
            let line = |(name, value): (&Str, &Str)| {
                format!("export {name}='{}'\n", value.replace('\'', "'\\''"))
            };
            let text: String = self.shell.exported().map(line).collect();
            self.print(kernel, Stream::Out, &text);
        }
        let mut code = 0;
        for operand in &args.operands {
            let (name, value) =
                split_assignment(operand).map_or((*operand, None), |(name, it)| (name, Some(it)));
            if !is_name(name) {
                self.print_error(kernel, format!("{keyword}: `{operand}': not a valid identifier"));
                code = 1;
                continue;
            }
            let mut before = self.shell.vars.get(name).cloned();
            let saved = self.work.iter_mut().rev().find_map(|work| match work {
                Work::Return(_, vars) => Some(vars),
                _ => None,
            });
            let saved = saved.filter(|vars| vars.iter().all(|(known, _)| known != name));
            if let Some(vars) = saved.filter(|_| keyword == "local" && !args.has('g')) {
                vars.push((name.into(), before.clone()));
                before = before.filter(|_| !self.shell.dialect.is_bash());
            }
            let empty =
                if args.has("a|A") { Var::list(Default::default()) } else { Var::default() };
            let mut var = value.map(Var::from).or(before).unwrap_or(empty);
            var.is_associative |= args.has('A');
            var.is_exported |= keyword == "export" || args.has('x');
            // An array literal is assigned after its declaration.
            var.is_readonly |= (keyword == "readonly" || args.has('r')) && value.is_some();
            self.shell.put(name.into(), var);
        }
        code
    }

    pub(super) fn unset(&mut self, args: &Args<'_>) {
        for operand in &args.operands {
            let element = operand.strip_suffix(']').and_then(|it| it.split_once('['));
            if let Some((name, key)) = element {
                let Some(mut array) = self.shell.vars.get(name).cloned() else { continue };
                array.set_element(key, None);
                self.shell.put(name.into(), array);
            } else if args.has('f') || self.shell.vars.remove(*operand).is_none() && !args.has('v')
            {
                self.shell.functions.remove(*operand);
            }
        }
    }
}

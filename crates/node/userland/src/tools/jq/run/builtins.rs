//! Builtins that map a value and the values of their arguments to one value.

use super::super::value::Json;
use super::paths::items_of;
use super::{Evaluator, Outcome, Stop};
use orrery_sim::{SharedSort, declined};

/// The builtins that are written in Rust, with their numbers of arguments.
pub(crate) const BUILTINS: &str = "empty/0 inputs/0 path/1 limit/2 recurse/1 walk/1 range/3 getpath/1 \
    type/0 length/0 keys_unsorted/0 has/1 error/0 add/0 setpath/2 delpaths/1 _group/1 _indices/1 \
    contains/1 floor/0 ceil/0 round/0 trunc/0 sqrt/0 pow/2 $ENV/0 now/0 input/0 input_filename/0 \
    filename/0 di/0 debug/0 stderr/0 halt_error/1 tonumber/0 fromjson/0 utf8bytelength/0 \
    ascii_downcase/0 ascii_upcase/0 startswith/1 endswith/1 explode/0 implode/0 join/1 _match/2 \
    todate/0 fromdate/0 @text/0 @json/0 @base64/0 @base64d/0 @uri/0 @csv/0 @tsv/0 @sh/0";

impl Evaluator<'_> {
    // long: one arm for each builtin.
    pub(super) fn builtin(&mut self, name: &str, input: &Json, args: &[Json]) -> Outcome<Json> {
        Ok(match (name, input, args) {
            ("type", ..) => input.type_name().into(),
            ("length", Json::Number(number), _) => Json::Number(number.abs()),
            ("length", Json::Null | Json::Array(_) | Json::Object(_), _) => {
                input.items().len().into()
            }
            ("keys_unsorted", Json::Array(node) | Json::Object(node), _) => {
                Json::array((0..node.items.len()).map(|at| input.key(at)).collect())
            }
            ("has", Json::Null, _) => false.into(),
            ("has", Json::Object(node), [Json::Text(key)]) => {
                self.step(node.keys.len() / 16)?;
                node.position(key).is_some().into()
            }
            ("has", Json::Array(node), [Json::Number(at)]) => {
                (0.0..node.items.len() as f64).contains(at).into()
            }
            ("has", _, [key]) => {
                let input = input.type_name();
                let key = key.type_name();
                return Err(format!("Cannot check whether {input} has a {key} key").into());
            }
            ("error", ..) => return Err(Stop::Error(input.clone())),
            ("add", ..) => self.add(items_of(input)?)?,
            ("setpath", _, [Json::Array(path), value]) => {
                let mut root = input.clone();
                self.set_path(&mut root, &path.items, Some(value.clone()))?;
                root
            }
            ("delpaths", _, [paths])
                if paths.items().iter().all(|it| matches!(it, Json::Array(_))) =>
            {
                let mut root = input.clone();
                self.read(paths)?;
                self.delete_paths(
                    &mut root,
                    items_of(paths)?.iter().map(|it| it.items().to_vec()).collect(),
                )?;
                root
            }
            ("getpath" | "setpath" | "delpaths", ..) => {
                return Err("Path must be specified as an array".to_owned().into());
            }
            ("_group", Json::Array(node), [keys]) if keys.items().len() == node.items.len() => {
                self.read(keys)?;
                let compare = |a: &usize, b: &usize| keys.items()[*a].compare(&keys.items()[*b]);
                let mut order: Vec<usize> = (0..node.items.len()).collect();
                order.shared_sort_by(compare);
                let group = |same: &[usize]| {
                    Json::array(same.iter().map(|at| node.items[*at].clone()).collect())
                };
                Json::array(order.chunk_by(|a, b| compare(a, b).is_eq()).map(group).collect())
            }
            ("_indices" | "contains", _, [part]) if input.type_name() == part.type_name() => {
                let pairs = self.read(input)?.saturating_mul(self.read(part)?);
                self.step(pairs)?;
                if name == "contains" {
                    contains(input, part).into()
                } else {
                    indices(input.items(), part.items())
                }
            }
            ("floor", Json::Number(number), _) => Json::Number(number.floor()),
            ("ceil", Json::Number(number), _) => Json::Number(number.ceil()),
            ("round", Json::Number(number), _) => Json::Number(number.round()),
            ("trunc", Json::Number(number), _) => Json::Number(number.trunc()),
            ("sqrt", Json::Number(number), _) => Json::Number(number.sqrt()),
            ("pow", _, [Json::Number(base), Json::Number(exponent)]) if exponent.fract() == 0.0 => {
                self.step(exponent.abs() as usize)?;
                let power = (0..exponent.abs() as usize).fold(1.0, |power, _| power * base);
                Json::Number(if *exponent < 0.0 { 1.0 / power } else { power })
            }
            ("pow", ..) => {
                return Err(declined!("pow is simulated only for whole exponents").into());
            }
            ("$ENV", ..) => self.global(name),
            ("now", ..) => Json::Number(self.now),
            ("input", ..) => self.next_input().ok_or("No more inputs".to_owned())?,
            ("input_filename" | "filename", ..) => {
                self.position.as_ref().map_or(Json::Null, |(file, _)| Json::Text(file.clone()))
            }
            ("di", ..) => self.position.as_ref().map_or(0, |(_, number)| *number).into(),
            ("debug" | "stderr" | "halt_error", ..) => {
                self.budget.allocate(input.size() + 16)?;
                self.stderr += &match input {
                    _ if name == "debug" => format!("[\"DEBUG:\",{}]\n", input.to_json()),
                    _ if name == "stderr" || input.as_str().is_some() => input.to_text(),
                    _ => input.to_json() + "\n",
                };
                match args.first() {
                    Some(code) => return Err(Stop::Halt(code.as_number().unwrap_or(5.0) as i32)),
                    None => input.clone(),
                }
            }
            _ => {
                args.iter().chain([input]).try_for_each(|value| self.read(value).map(drop))?;
                let found = self.string_builtin(name, input, args)?;
                found.ok_or_else(|| type_error(name, input, args))?
            }
        })
    }

    /// Adds numbers from left to right, and other values by halves, which avoids quadratic copying.
    fn add(&mut self, all: &[Json]) -> Outcome<Json> {
        self.step(1)?;
        if all.len() < 3 || all.iter().any(|item| item.as_number().is_some()) {
            self.step(all.len())?;
            return all.iter().try_fold(Json::Null, |sum, item| self.operate("+", &sum, item));
        }
        let (left, right) = all.split_at(all.len() / 2);
        let left = self.add(left)?;
        let right = self.add(right)?;
        self.operate("+", &left, &right)
    }
}

/// Returns the error for a builtin that does not accept the types of its input and arguments.
fn type_error(name: &str, input: &Json, args: &[Json]) -> String {
    let problem = match name {
        "length" => "has no length",
        "keys_unsorted" => "has no keys",
        "_group" => "cannot be sorted, as it is not an array",
        "_match" => "cannot be matched, as it is not a string",
        "floor" | "ceil" | "round" | "trunc" | "sqrt" => "number required",
        "tonumber" => "cannot be parsed as a number",
        "fromjson" => "only strings can be parsed",
        "@csv" | "@tsv" => &format!("cannot be {}-formatted, only array", &name[1..]),
        "contains" => &format!("and {} cannot have their containment checked", args[0].describe()),
        "startswith" | "endswith" => return format!("{name}() requires string inputs"),
        _ => &format!("is not a valid input of {}", name.trim_start_matches('_')),
    };
    format!("{} {problem}", input.describe())
}

fn indices(items: &[Json], part: &[Json]) -> Json {
    let is_match = |window: &[Json]| window.iter().zip(part).all(|(a, b)| a.compare(b).is_eq());
    let windows = items.windows(part.len().max(1)).enumerate().filter(|_| !part.is_empty());
    Json::array(windows.filter(|(_, window)| is_match(window)).map(|(at, _)| at.into()).collect())
}

fn contains(whole: &Json, part: &Json) -> bool {
    match (whole, part) {
        (Json::Text(whole), Json::Text(part)) => whole.contains(part.as_str()),
        (Json::Array(whole), Json::Array(part)) => {
            part.items.iter().all(|part| whole.items.iter().any(|whole| contains(whole, part)))
        }
        (Json::Object(_), Json::Object(_)) => part
            .entries()
            .iter()
            .all(|(key, part)| whole.get(key).is_some_and(|it| contains(it, part))),
        _ => whole.compare(part).is_eq(),
    }
}

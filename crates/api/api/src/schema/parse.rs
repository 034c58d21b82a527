//! The parser for the field table, which describes the fields of every built-in API type.
//!
//! Each line is a type: its name, then its fields, separated by spaces. A field is `name:type`
//! followed by markers:
//!
//! - `!` required and always serialized, `?` optional but always serialized, `*` a pointer in Go
//! - `~T` Go type `T`, `^S` from the embedded struct `S`
//! - `+map=a,b`, `+set`, `+patch=key`, `+retain` and `+atomic` for the merge behavior
//! - `|value` for each enum value
//!
//! Types are `b` boolean, `i` int32, `l` int64, `d` double, `s` string, `y` bytes, `t` and `m`
//! times in seconds and microseconds, `q` quantity, `n` int-or-string, `a` any, `=T` an object of
//! type `T`, `[x]` a list of `x` and `{x}` a map of `x`.
//!
//! Invariant: the table is generated, so a line that fails to parse is a bug in Orrery.

use super::{Field, ListType, Merge, Ty, Type, TypeId};
use orrery_sim::VecMap;

type TypeIds = VecMap<&'static str, TypeId>;

/// Parses the types of `table`, in order. Each line of `packages` is a package and the number of
/// consecutive types in it.
pub(super) fn types(table: &'static str, packages: &'static str) -> Vec<Type> {
    let name = |line: &'static str| line.split(' ').next().unwrap_or_default();
    let type_ids = table.lines().zip(0..).map(|(line, at)| (name(line), TypeId(at))).collect();
    let packages = packages.lines().flat_map(|line| {
        let (package, count) = line.split_once(' ').expect("a package has a count");
        std::iter::repeat_n(package, count.parse().expect("counts are numbers"))
    });
    let read = |(line, package): (&'static str, &'static str)| {
        let key = name(line);
        let fields = line.split(' ').skip(1).map(|text| field(text, &type_ids)).collect();
        Type { name: key.rsplit('.').next().unwrap_or(key), key, package, fields }
    };
    table.lines().zip(packages).map(read).collect()
}

fn field(text: &'static str, type_ids: &TypeIds) -> Field {
    let (name, rest) = text.split_once(':').expect("a field has a type");
    // Enum values come last, because they may contain marker characters.
    let (rest, values) = rest.split_once('|').map_or((rest, None), |(it, all)| (it, Some(all)));
    let (ty, mut rest) = ty(rest, type_ids);
    let mut field = Field {
        name,
        ty,
        required: false,
        always: false,
        pointer: false,
        go_type: None,
        embedded: None,
        merge: Merge {
            list: ListType::Atomic,
            patch_key: None,
            retain_keys: false,
            atomic_map: false,
        },
        values: values.map(|all| all.split('|').collect()).unwrap_or_default(),
    };
    while let Some(marker) = rest.chars().next() {
        let (token, after) = split_token(&rest[1..]);
        rest = after;
        match marker {
            '!' => (field.required, field.always) = (true, true),
            '?' => field.always = true,
            '*' => field.pointer = true,
            '~' => field.go_type = Some(token),
            '^' => field.embedded = Some(token),
            '+' => merge(token, &mut field.merge),
            _ => unreachable!("unknown marker: {text}"),
        }
    }
    field
}

/// Splits `text` at the next marker.
fn split_token(text: &'static str) -> (&'static str, &'static str) {
    let end = text.find(['!', '?', '*', '~', '^', '+']).unwrap_or(text.len());
    text.split_at(end)
}

fn merge(token: &'static str, merge: &mut Merge) {
    match token.split_once('=') {
        Some(("map", keys)) => merge.list = ListType::Map(keys.split(',').collect()),
        Some((_, key)) => merge.patch_key = Some(key),
        None => match token {
            "set" => merge.list = ListType::Set,
            "retain" => merge.retain_keys = true,
            _ => merge.atomic_map = true,
        },
    }
}

/// Parses a type, and returns it with the remaining text.
fn ty(text: &'static str, type_ids: &TypeIds) -> (Ty, &'static str) {
    let rest = &text[1..];
    let inner = || {
        let (item, rest) = ty(rest, type_ids);
        // The table is static, so its item types can be leaked.
        (&*Box::leak(Box::new(item)), &rest[1..])
    };
    let scalar = match text.as_bytes()[0] {
        b'b' => Ty::Bool,
        b'i' => Ty::Int32,
        b'l' => Ty::Int64,
        b'd' => Ty::Double,
        b's' => Ty::Text,
        b'y' => Ty::Bytes,
        b't' => Ty::Time,
        b'm' => Ty::MicroTime,
        b'q' => Ty::Quantity,
        b'n' => Ty::IntOrString,
        b'a' => Ty::Any,
        b'[' => {
            let (item, rest) = inner();
            return (Ty::List(item), rest);
        }
        b'{' => {
            let (item, rest) = inner();
            return (Ty::Map(item), rest);
        }
        _ => {
            let (name, _) = split_token(rest);
            let name = name.trim_end_matches([']', '}']);
            return (Ty::Object(type_ids[name]), &rest[name.len()..]);
        }
    };
    (scalar, rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_all_syntax() {
        let types = types(
            "A a:[=v1.A]!+map=x,y+patch=x b:s*~v1.B^C|d|e+1|*\nv1.A c:{[s]}?+retain",
            "p 1\nq.v1 1",
        );
        let a = &types[0].fields[0];
        let b = &types[0].fields[1];
        assert!(matches!(a.ty, Ty::List(Ty::Object(TypeId(1)))) && a.required && a.always);
        assert_eq!(a.merge.list, ListType::Map(vec!["x", "y"]));
        assert_eq!(a.merge.patch_key, Some("x"));
        assert!(b.pointer && b.values == ["d", "e+1", "*"]);
        assert_eq!((b.go_type, b.embedded), (Some("v1.B"), Some("C")));
        assert_eq!((types[1].name, types[1].key, types[1].package), ("A", "v1.A", "q.v1"));
        let c = &types[1].fields[0];
        assert!(matches!(c.ty, Ty::Map(Ty::List(Ty::Text))) && c.always && !c.required);
        assert!(c.merge.retain_keys);
    }

    #[test]
    fn names_are_sorted_and_found() {
        for ty in super::super::TYPES.iter() {
            assert!(ty.fields.is_sorted_by_key(|field| field.name), "{}", ty.key);
            assert!(ty.package.starts_with("io.k8s."), "{}", ty.key);
            assert!(super::super::named(ty.key).is_some_and(|found| std::ptr::eq(found, ty)));
        }
    }
}

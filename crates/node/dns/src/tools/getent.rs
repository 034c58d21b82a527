//! `getent hosts` and `getent ahosts`, which use the glibc resolver.

use super::{Call, Printed, QueryFn, strip_dot};
use crate::LookupResult;
use crate::message::{Kind, Question, reverse_name};
use orrery_sim::SharedSort;

/// Runs `getent`.
pub fn getent(call: Call, query: QueryFn) -> Printed {
    let mut args = call.positional();
    let (Some(database), Some(name)) = (args.next(), args.next()) else {
        return ("getent: wrong number of arguments\n".to_owned(), 1);
    };
    if let ("hosts", Ok(ip)) = (database, name.parse()) {
        let response = query(&Question::new(&reverse_name(ip), Kind::Ptr)).unwrap_or_default();
        let Some(record) = response.answer.first() else { return (String::new(), 2) };
        return (format!("{name:<15} {}\n", strip_dot(&record.data.to_string())), 0);
    }
    let LookupResult::Addresses(canonical, mut addresses) = call.resolver.find(name, query) else {
        return (String::new(), 2);
    };
    addresses.shared_sort();
    let mut text = String::new();
    for (at, ip) in addresses.iter().map(ToString::to_string).enumerate() {
        let found = if at == 0 { canonical.as_str() } else { "" };
        match database {
            "ahosts" | "ahostsv4" => {
                text.push_str(&format!("{ip:<15} STREAM {found}\n"));
                text.push_str(&format!("{ip:<15} DGRAM  \n{ip:<15} RAW    \n"));
            }
            _ => text.push_str(&format!("{ip:<15} {canonical}\n")),
        }
    }
    (text, 0)
}

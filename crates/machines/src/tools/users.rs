//! `useradd`: creates accounts for services that should not run as root.
//!
//! Models shadow-utils. Every user gets a group with the same name and ID.

use super::{Deed, Look, Outcome};
use orrery_programs::files::account;

/// Runs `useradd [FLAG...] NAME`.
pub fn useradd(args: &[&str], look: &Look<'_>) -> Outcome {
    let is_name = |name: &&&str| {
        name.starts_with(char::is_alphabetic)
            && name.chars().all(|c| c.is_alphanumeric() || c == '-')
    };
    let Some(name) = args.last().filter(is_name) else {
        return Outcome::failed(2, "Usage: useradd [options] LOGIN\n");
    };
    let [users, groups] = ["/etc/passwd", "/etc/group"].map(|it| look.read(it).unwrap_or_default());
    if account(&users, name).is_some() {
        return Outcome::failed(9, format!("useradd: user '{name}' already exists\n"));
    }
    let number = 999 + users.lines().count();
    let user = format!("{users}{name}:x:{number}:{number}::/home/{name}:/bin/sh\n");
    let deeds = vec![
        Deed::Write("/etc/passwd".to_owned(), user.into()),
        Deed::Write("/etc/group".to_owned(), format!("{groups}{name}:x:{number}:\n").into()),
    ];
    Outcome { deeds, ..Outcome::default() }
}

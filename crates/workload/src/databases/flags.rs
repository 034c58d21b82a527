//! The arguments of a database's client.
//!
//! Models what the clients' own readers of arguments have in common.

/// The long flags whose value may stand in the next word.
const VALUED: [&str; 8] =
    ["command", "dbname", "eval", "execute", "host", "port", "user", "username"];

/// How a tool was called: its flags with their values, and the other words.
pub struct Flags<'a> {
    pub flags: Vec<(&'a str, &'a str)>,
    pub words: Vec<&'a str>,
}

impl<'a> Flags<'a> {
    /// `valued` are the short flags that take a value, which may stand in the next word; `glued`
    /// those whose value is never there.
    pub fn read(args: &[&'a str], valued: &str, glued: &str) -> Self {
        let (mut flags, mut words, mut rest) = (Vec::new(), Vec::new(), args.iter());
        while let Some(arg) = rest.next() {
            if let Some(long) = arg.strip_prefix("--") {
                flags.push(match long.split_once('=') {
                    Some(pair) => pair,
                    None if VALUED.contains(&long) => {
                        (long, rest.next().copied().unwrap_or_default())
                    }
                    None => (long, ""),
                });
            } else if let Some(short) = arg.strip_prefix('-').filter(|short| !short.is_empty()) {
                for (at, letter) in short.char_indices() {
                    let (flag, behind) = short[at..].split_at(letter.len_utf8());
                    let value = match behind {
                        "" if valued.contains(letter) => rest.next().copied().unwrap_or_default(),
                        value if valued.contains(letter) || glued.contains(letter) => value,
                        _ => {
                            flags.push((flag, ""));
                            continue;
                        }
                    };
                    flags.push((flag, value));
                    break;
                }
            } else {
                words.push(*arg);
            }
        }
        Self { flags, words }
    }

    /// The value of the last flag that has one of these names.
    pub fn flag(&self, names: &[&str]) -> Option<&'a str> {
        self.flags.iter().rev().find(|(name, _)| names.contains(name)).map(|(_, value)| *value)
    }
}

//! Prints tables in the formats of `iptables-save`, `iptables -S` and `iptables -L -n`.

use std::fmt::{self, Write as _};

use super::{Listed, Rule, Table, Target};

impl Table {
    /// Returns the output of `iptables -t TABLE -L [CHAIN] -n`, or `None` if the chain does not
    /// exist.
    pub fn list(&self, chain: Option<&str>) -> Option<String> {
        let mut text = String::new();
        for (name, rules) in self.chains().filter(|(name, _)| chain.is_none_or(|it| it == *name)) {
            let head = match self.is_built_in(name) {
                true => "policy ACCEPT".to_owned(),
                false => format!("{} references", self.references(name)),
            };
            let separator = if text.is_empty() { "" } else { "\n" };
            let columns = "target     prot opt source               destination         ";
            writeln!(text, "{separator}Chain {name} ({head})\n{columns}").ok()?;
            rules.iter().try_for_each(|rule| writeln!(text, "{}", Listed(rule))).ok()?;
        }
        (!text.is_empty()).then_some(text)
    }

    /// Returns the output of `iptables -S [CHAIN]`, or `None` if the chain does not exist.
    pub fn list_rules(&self, chain: Option<&str>) -> Option<String> {
        let all = || self.chains().filter(|(name, _)| chain.is_none_or(|it| it == *name));
        let head = |(name, _): (&str, &[Rule])| match self.is_built_in(name) {
            true => format!("-P {name} ACCEPT\n"),
            false => format!("-N {name}\n"),
        };
        let rules = |(name, rules): (&str, &[Rule])| {
            rules.iter().map(|rule| format!("-A {name}{rule}\n")).collect::<String>()
        };
        let text = all().map(head).chain(all().map(rules)).collect::<String>();
        (!text.is_empty()).then_some(text)
    }

    fn references(&self, chain: &str) -> usize {
        let jumps_to_chain =
            |rule: &&Rule| matches!(&rule.target, Target::Chain(name) if name == chain);
        self.chains().flat_map(|(_, rules)| rules).filter(jumps_to_chain).count()
    }
}

/// Formats as `iptables-save` does, without the timestamp lines.
impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "*{}", self.name)?;
        for (name, _) in self.chains() {
            let policy = if self.is_built_in(name) { "ACCEPT" } else { "-" };
            writeln!(f, ":{name} {policy} [0:0]")?;
        }
        for (name, rules) in self.chains() {
            rules.iter().try_for_each(|rule| writeln!(f, "-A {name}{rule}"))?;
        }
        f.write_str("COMMIT\n")
    }
}

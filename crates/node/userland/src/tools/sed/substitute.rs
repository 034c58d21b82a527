//! The `s` command of `sed`.

use crate::regex::{Groups, Regex};
use orrery_sim::budget::{Budget, Exceeded, check_size};

pub(super) struct Substitution {
    pub regex: Regex,
    /// The replacement, with its references and case conversions.
    pub with: String,
    /// The number of the first match to replace.
    pub first: usize,
    pub is_global: bool,
    pub prints: bool,
}

impl Substitution {
    /// Returns the new line, or `None` if nothing is replaced.
    pub(super) fn apply(
        &self,
        line: &str,
        budget: &mut Budget,
    ) -> Result<Option<String>, Exceeded> {
        budget.step(self.regex.steps(line))?;
        let mut out = String::new();
        let mut copied = None;
        let count = if self.is_global { usize::MAX } else { self.first.max(1) };
        for ((groups, range, steps), number) in
            self.regex.find_all_with_steps(line).take(count).zip(1..)
        {
            budget.step(steps)?;
            if number < self.first {
                continue;
            }
            budget.step(1 + self.with.len() as u64 / 16)?;
            out += &line[copied.unwrap_or(0)..range.start];
            self.expand(line, &groups, &mut out)?;
            copied = Some(range.end);
        }
        check_size(out.len() + line.len() - copied.unwrap_or(0))?;
        Ok(copied.map(|end| out + &line[end..]))
    }

    /// Appends the replacement of one match.
    fn expand(&self, line: &str, groups: &Groups, out: &mut String) -> Result<(), Exceeded> {
        let group = |at: usize| groups.get(at).cloned().flatten().map_or("", |range| &line[range]);
        let mut chars = self.with.chars();
        let mut buffer = [0; 4];
        // `\U` and `\L` last until `\E`; `\u` and `\l` convert one character.
        let mut case = 'E';
        let mut next_case = None;
        while let Some(c) = chars.next() {
            let is_escaped = c == '\\';
            let text = match if is_escaped { chars.next().unwrap_or(c) } else { c } {
                '&' if !is_escaped => group(0),
                digit @ '0'..='9' if is_escaped => group(digit as usize - '0' as usize),
                letter @ ('U' | 'L' | 'E') if is_escaped => {
                    case = letter;
                    continue;
                }
                letter @ ('u' | 'l') if is_escaped => {
                    next_case = Some(letter);
                    continue;
                }
                c => c.encode_utf8(&mut buffer),
            };
            check_size(out.len() + text.len())?;
            if case == 'E' && next_case.is_none() {
                out.push_str(text);
                continue;
            }
            for c in text.chars() {
                match next_case.take().unwrap_or(case) {
                    'U' | 'u' => out.extend(c.to_uppercase()),
                    'L' | 'l' => out.extend(c.to_lowercase()),
                    _ => out.push(c),
                }
            }
        }
        Ok(())
    }
}

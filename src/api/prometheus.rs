//! Pages in Prometheus' text format, as every component serves them at `/metrics`.

use std::fmt::{Display, Write};

use super::HttpResponse;

/// A page that is being written.
#[derive(Default, Debug)]
pub struct Page(String);

/// The samples of one name.
#[derive(Debug)]
pub struct Family<'a> {
    text: &'a mut String,
    name: &'a str,
    /// What stands before the first sample. A family without any is left out.
    head: String,
}

impl Page {
    /// Begins the samples of a value that goes up and down. `help` may be empty.
    pub fn gauge<'a>(&'a mut self, name: &'a str, help: &str) -> Family<'a> {
        self.family(name, "gauge", help)
    }

    /// Begins those of one that only grows.
    pub fn counter<'a>(&'a mut self, name: &'a str, help: &str) -> Family<'a> {
        self.family(name, "counter", help)
    }

    fn family<'a>(&'a mut self, name: &'a str, kind: &str, help: &str) -> Family<'a> {
        let help = if help.is_empty() { String::new() } else { format!("# HELP {name} {help}\n") };
        Family { text: &mut self.0, name, head: format!("{help}# TYPE {name} {kind}\n") }
    }
}

impl Family<'_> {
    /// Adds a sample. Labels have names of Kubernetes as their values, which need no escapes.
    pub fn add(&mut self, labels: &[(&str, &str)], value: impl Display) {
        *self.text += &std::mem::take(&mut self.head);
        *self.text += self.name;
        for (at, (label, value)) in labels.iter().enumerate() {
            _ = write!(self.text, "{}{label}=\"{value}\"", if at == 0 { '{' } else { ',' });
        }
        _ = writeln!(self.text, "{} {value}", if labels.is_empty() { "" } else { "}" });
    }
}

impl From<Page> for HttpResponse {
    fn from(page: Page) -> Self {
        Self::new(200, "text/plain; version=0.0.4; charset=utf-8", page.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn families_without_samples_are_left_out() {
        let mut page = Page::default();
        page.gauge("none", "Nothing.");
        page.gauge("up", "").add(&[], 1);
        let mut total = page.counter("total", "All.");
        total.add(&[("a", "1"), ("b", "2")], 3);
        total.add(&[("a", "4")], 0.5);
        let expected = "# TYPE up gauge\nup 1\n# HELP total All.\n# TYPE total counter\n\
                        total{a=\"1\",b=\"2\"} 3\ntotal{a=\"4\"} 0.5\n";
        assert_eq!(page.0, expected);
    }
}

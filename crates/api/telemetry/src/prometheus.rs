//! The Prometheus text exposition format, which every component serves at `/metrics`.

use std::fmt::{Display, Write};

use orrery_api::HttpResponse;

/// A builder for a `/metrics` response.
#[derive(Default, Debug)]
pub struct Page(String);

/// A metric family: the samples that share one name.
#[derive(Debug)]
pub struct Family<'a> {
    text: &'a mut String,
    name: &'a str,
    /// The `HELP` and `TYPE` lines, written with the first sample so that empty families are
    /// omitted.
    header: String,
}

/// A Prometheus histogram with `N` buckets. Their bounds are not stored: each call passes them.
#[derive(Clone, Debug)]
pub struct Histogram<const N: usize> {
    /// Non-cumulative bucket counts: each value is counted at the first bound it does not exceed.
    buckets: [u32; N],
    count: u64,
    sum: f64,
}

impl<const N: usize> Default for Histogram<N> {
    fn default() -> Self {
        Self { buckets: [0; N], count: 0, sum: 0.0 }
    }
}

impl<const N: usize> Histogram<N> {
    /// Records a value.
    pub fn observe(&mut self, bounds: &[f64; N], value: f64) {
        if let Some(at) = bounds.iter().position(|bound| value <= *bound) {
            self.buckets[at] = self.buckets[at].saturating_add(1);
        }
        (self.count, self.sum) = (self.count + 1, self.sum + value);
    }

    /// Returns the number of observations.
    pub fn count(&self) -> u64 {
        self.count
    }
}

impl Page {
    /// Starts a gauge family. `help` may be empty.
    pub fn gauge<'a>(&'a mut self, name: &'a str, help: &str) -> Family<'a> {
        self.family(name, "gauge", help)
    }

    /// Starts a counter family.
    pub fn counter<'a>(&'a mut self, name: &'a str, help: &str) -> Family<'a> {
        self.family(name, "counter", help)
    }

    /// Starts a histogram family.
    pub fn histogram<'a>(&'a mut self, name: &'a str, help: &str) -> Family<'a> {
        self.family(name, "histogram", help)
    }

    fn family<'a>(&'a mut self, name: &'a str, kind: &str, help: &str) -> Family<'a> {
        let help = if help.is_empty() { String::new() } else { format!("# HELP {name} {help}\n") };
        Family { text: &mut self.0, name, header: format!("{help}# TYPE {name} {kind}\n") }
    }
}

impl Family<'_> {
    /// Adds a sample. Label values are Kubernetes names, so they are not escaped.
    pub fn add(&mut self, labels: &[(&str, &str)], value: impl Display) {
        self.sample("", labels, &value);
    }

    /// Adds the samples of a histogram.
    pub fn add_histogram<const N: usize>(
        &mut self,
        labels: &[(&str, &str)],
        bounds: &[f64; N],
        histogram: &Histogram<N>,
    ) {
        let mut cumulative = 0;
        for (bound, count) in bounds.iter().zip(histogram.buckets) {
            cumulative += u64::from(count);
            self.sample("_bucket", &[labels, &[("le", &bound.to_string())]].concat(), &cumulative);
        }
        self.sample("_bucket", &[labels, &[("le", "+Inf")]].concat(), &histogram.count);
        self.sample("_sum", labels, &histogram.sum);
        self.sample("_count", labels, &histogram.count);
    }

    fn sample(&mut self, suffix: &str, labels: &[(&str, &str)], value: &dyn Display) {
        *self.text += &std::mem::take(&mut self.header);
        *self.text += self.name;
        *self.text += suffix;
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
    fn empty_families_are_omitted() {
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

    #[test]
    fn buckets_count_all_values_up_to_their_bound() {
        let bounds = [0.5, 2.0];
        let mut page = Page::default();
        let mut durations = Histogram::default();
        [0.25, 0.5, 1.0, 7.0].into_iter().for_each(|value| durations.observe(&bounds, value));
        page.histogram("t", "").add_histogram(&[("a", "1")], &bounds, &durations);
        let expected = r#"# TYPE t histogram
t_bucket{a="1",le="0.5"} 2
t_bucket{a="1",le="2"} 3
t_bucket{a="1",le="+Inf"} 4
t_sum{a="1"} 8.75
t_count{a="1"} 4
"#;
        assert_eq!(page.0, expected);
    }
}

//! A container's CPU and memory against its request and limit, as gauges or as plots.

use orrery_i18n::pod_card as texts;
use orrery_view::focus::Part;
use orrery_view::pod_card::{ContainerDetail, Gauge, Moment, USAGE_SPAN, UsageSample};

use super::element::{Content, Element, group, text};
use super::{Context, percent};

/// The percentage of its memory limit from which a container is marked.
const NEARLY_FULL: u64 = 90;

/// One resource of a container.
pub(super) struct Usage {
    part: Part,
    gauge: Gauge,
    throttled_since: Option<Moment>,
}

impl Usage {
    pub(super) fn of(container: &ContainerDetail) -> [Self; 2] {
        let throttled_since = container.throttled_since;
        [
            Self { part: Part::Cpu, gauge: container.cpu, throttled_since },
            Self { part: Part::Memory, gauge: container.memory, throttled_since: None },
        ]
    }

    /// Formats an amount in the units of `kubectl top`, or in whole gibibytes.
    fn amount(&self, amount: u64) -> String {
        match self.part {
            // Samples are rounded down, so a server with little work has zero.
            Part::Cpu if amount == 0 => "<1m".to_owned(),
            Part::Cpu => format!("{amount}m"),
            _ if amount < 1 << 20 => "<1Mi".to_owned(),
            _ if amount.is_multiple_of(1 << 30) => format!("{}Gi", amount >> 30),
            _ => format!("{}Mi", amount >> 20),
        }
    }

    /// Returns a box with the resource's name and present use.
    fn frame(&self, cx: Context, class: &str, warning: Option<String>) -> Element {
        let Gauge { used, limit, .. } = self.gauge;
        let is_cpu = self.part == Part::Cpu;
        let name = if is_cpu { "CPU" } else { *cx.lang.pick(&texts::MEMORY) };
        let is_full = limit.is_some_and(|it| percent(used.unwrap_or(0), it) >= NEARLY_FULL);
        let is_strained = if is_cpu { warning.is_some() } else { is_full };
        let head = group("pod-usage__head")
            .with(text("pod-usage__name", name))
            .with(warning.map(|words| text("pod-tag is-warning", &words)))
            .with(text("pod-usage__value", &used.map_or("–".to_owned(), |it| self.amount(it))));
        group(class).class_if("pod-usage--strained", is_strained).with(head)
    }

    /// Draws only the present use. Without a name, millicores would read as minutes.
    pub(super) fn figure(&self, cx: Context) -> Option<Element> {
        let name = if self.part == Part::Cpu { "CPU " } else { "" };
        let amount = self.amount(self.gauge.used?);
        cx.part(self.part, text("pod-usage__value", &format!("{name}{amount}")))
    }

    pub(super) fn is_highlighted(&self, cx: Context) -> bool {
        cx.focus.highlights(self.part)
    }

    fn request(&self, cx: Context) -> Option<Element> {
        Some(cx.label("pod-usage__request", texts::request(&self.amount(self.gauge.request?))))
    }

    fn limit(&self, cx: Context) -> Option<Element> {
        Some(cx.label("pod-usage__end", texts::limit(&self.amount(self.gauge.limit?))))
    }

    /// Draws a bar that ends at the limit, or else at the node's capacity.
    pub(super) fn gauge(&self, cx: Context) -> Option<Element> {
        let Gauge { used, request, limit, capacity } = self.gauge;
        let end = self.gauge.end();
        let bar = group("pod-gauge__bar")
            .class_if("pod-gauge__bar--limited", limit.is_some())
            .var("used", percent(used.unwrap_or(0), end))
            .with(request.map(|_| group("pod-gauge__tick")));
        let of_node = || cx.label("pod-usage__end", texts::capacity(&self.amount(capacity)));
        let scale = group("pod-gauge__scale")
            .with(self.request(cx))
            .with(self.limit(cx).or_else(|| (capacity > 0).then(of_node)));
        let warning = self.throttled_since.map(|_| cx.say(texts::THROTTLED));
        let frame = self.frame(cx, "pod-usage pod-gauge", warning);
        let frame = frame.var("request", percent(request.unwrap_or(0), end));
        cx.part(self.part, frame.with(bar).with(scale))
    }

    /// Draws the last minute. Without usage, a request or a limit is drawn as a gauge.
    pub(super) fn plot(&self, cx: Context, samples: &[UsageSample]) -> Option<Element> {
        let Gauge { used, request, limit, .. } = self.gauge;
        let Some(used) = used else { return request.or(limit).and_then(|_| self.gauge(cx)) };
        let is_cpu = self.part == Part::Cpu;
        let value = |it: &UsageSample| if is_cpu { it.cpu_milli } else { it.memory_bytes };
        let peak = samples.iter().map(value).fold(used.max(request.unwrap_or(0)), u64::max);
        let least_top = if is_cpu { 10 } else { 16 << 20 };
        let top = limit.unwrap_or(peak.saturating_add(peak / 2).max(least_top));

        // The line runs from the present into the past.
        let newest = samples.last().map_or(cx.now, |it| it.at);
        let mut line = format!("M100 {}", 100 - percent(used, top));
        for sample in samples.iter().rev() {
            let age = newest.saturating_sub(sample.at).div_duration_f64(USAGE_SPAN).min(1.0);
            line += &format!("L{:.1} {}", 100.0 - age * 100.0, 100 - percent(value(sample), top));
        }
        let field = group("pod-plot__field")
            .class_if("pod-plot__field--limited", limit.is_some())
            .var("request", percent(request.unwrap_or(0), top))
            .with(Element::new("pod-plot__area", Content::Path(format!("{line}V100H100Z"))))
            .with(request.map(|_| group("pod-plot__request")))
            .with(Element::new("pod-plot__line", Content::Path(line)))
            .with(self.limit(cx).unwrap_or_else(|| text("pod-usage__end", &self.amount(top))))
            .with(self.request(cx));
        let axis = group("pod-row pod-plot__axis")
            .with(cx.label("", texts::ago(&cx.length(USAGE_SPAN))))
            .with(cx.label("", texts::NOW));
        let warning = self.throttled_since.map(|since| {
            format!("{} {}", cx.say(texts::THROTTLED), cx.say(texts::lasting(&cx.since(since))))
        });
        cx.part(self.part, self.frame(cx, "pod-usage pod-plot", warning).with(field).with(axis))
    }
}

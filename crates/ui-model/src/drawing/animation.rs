//! Animated SVG export of a time range.
//!
//! A shape that appears in several frames is drawn once, and CSS keyframes control its visibility.
//! With reduced motion, or in a viewer without CSS animation, the last frame is shown.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use orrery_view::format::instant;
use orrery_view::picture::Picture;
use orrery_view::stage::layout::StageLayout;

use super::map::{Canvas, layout, shapes};
use super::{DrawStyle, SIZE, escape, finish};

/// One frame of an animation.
pub struct Frame {
    pub at: Duration,
    pub picture: Picture,
}

/// Maximum playing time up to the last frame, in seconds.
const DURATION_MAX_S: f64 = 12.0;
/// The time for which the last frame stays, in seconds.
const HOLD_S: f64 = 2.0;

/// Renders the frames as one looping animation.
pub fn animate(frames: &[Frame], style: &DrawStyle<'_>) -> String {
    let layout = layout(frames.iter().map(|frame| &frame.picture), SIZE);
    let canvas = Canvas { layout, style, marks: BTreeMap::new() };
    let mut visibility: BTreeMap<String, Vec<bool>> = BTreeMap::new();
    let mut order: Vec<String> = Vec::new();
    for (index, frame) in frames.iter().enumerate() {
        let mut all = shapes(&frame.picture, &canvas);
        all.push(clock(frame.at, &canvas.layout));
        for shape in all {
            let visible = visibility.entry(shape.clone()).or_insert_with(|| {
                order.push(shape);
                vec![false; frames.len()]
            });
            visible[index] = true;
        }
    }
    let starts = starts(frames);
    let (mut keyframes, mut body) = (String::new(), String::new());
    let total = starts.last().copied().unwrap_or(0.0) + HOLD_S;
    for (number, shape) in order.iter().enumerate() {
        let visible = &visibility[shape];
        if visible.iter().all(|visible| *visible) {
            body += shape;
            continue;
        }
        let _ = write!(keyframes, "@keyframes k{number}{{");
        let mut before = None;
        for (&visible, start) in visible.iter().zip(&starts) {
            if before != Some(visible) {
                let _ = write!(
                    keyframes,
                    "{:.2}%{{opacity:{}}}",
                    start / total * 100.0,
                    u8::from(visible)
                );
                before = Some(visible);
            }
        }
        let last = u8::from(before == Some(true));
        let _ = write!(keyframes, "to{{opacity:{last}}}}}#k{number}{{animation-name:k{number}}}");
        let _ = write!(body, "<g id=\"k{number}\" class=\"k\" opacity=\"{last}\">{shape}</g>");
    }
    let rule = format!(
        "<style>@media (prefers-reduced-motion:no-preference){{.k{{animation:{total:.1}s step-end \
         infinite}}{keyframes}}}</style>"
    );
    let ends = [frames.first(), frames.last()].map(|end| end.map(|frame| instant(frame.at)));
    let title = ends.into_iter().flatten().collect::<Vec<_>>().join(" – ");
    finish((canvas.layout.width, canvas.layout.height), &title, &(rule + &body), style)
}

/// Returns each frame's start in seconds, sped up if needed to fit [`DURATION_MAX_S`].
fn starts(frames: &[Frame]) -> Vec<f64> {
    let first = frames.first().map_or(Duration::ZERO, |frame| frame.at);
    let since = |frame: &Frame| frame.at.saturating_sub(first).as_secs_f64();
    let length = frames.last().map_or(0.0, since);
    let time_scale = (DURATION_MAX_S / length.max(0.001)).min(1.0);
    frames.iter().map(|frame| since(frame) * time_scale).collect()
}

/// Draws the time in the bottom right corner.
fn clock(at: Duration, layout: &StageLayout) -> String {
    format!(
        "<text x=\"{}\" y=\"{}\" text-anchor=\"end\" fill=\"var(--ink)\" \
         font-family=\"ui-monospace, Menlo, Consolas, monospace\" font-size=\"11\">{}</text>",
        layout.width - 8.0,
        layout.height - 3.0,
        escape(&instant(at))
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_i18n::Lang;
    use orrery_view::sample;

    #[test]
    fn static_shapes_are_drawn_once_and_new_ones_appear() {
        let full = sample::teaching();
        let mut empty = full.clone();
        empty.pods.clear();
        let at = Duration::from_secs;
        let frames = [
            Frame { at: at(10), picture: empty.clone() },
            Frame { at: at(11), picture: empty },
            Frame { at: at(12), picture: full },
        ];
        let style =
            DrawStyle { color: &|_| "c".into(), symbol: &|_| String::new(), lang: Lang::En };
        let svg = animate(&frames, &style);
        assert_eq!(svg.matches(">master-1<").count(), 1, "{svg}");
        // The pods appear halfway through the four-second loop.
        assert!(svg.contains("{0.00%{opacity:0}50.00%{opacity:1}to{opacity:1}}"), "{svg}");
        assert!(svg.contains("animation:4.0s"));
        assert!(!svg.contains("<script") && !svg.contains("var("));
    }

    #[test]
    fn long_ranges_are_sped_up() {
        let frame = |secs| Frame { at: Duration::from_secs(secs), picture: Picture::default() };
        assert_eq!(starts(&[frame(100), frame(160), frame(220)]), [0.0, 6.0, 12.0]);
        assert!(starts(&[]).is_empty());
    }
}

//! The large map as an SVG image.

use std::fmt::Write as _;

use super::{DrawStyle, escape, finish};
use crate::overview_paint::{Palette, ZoneDrawing};
use orrery_view::overview::Overview;
use orrery_view::overview::grid::{FRAME, GAP, Grid};

/// The size within which the zones are laid out.
const SIZE: (u32, u32) = (1000, 560);
/// The height of the title.
const TITLE: u32 = 32;

/// Draws the zones of a large cluster below a sentence that describes it.
pub fn large_map(overview: &Overview, style: &DrawStyle<'_>) -> String {
    let (grid, lang) = (Grid::fit(&overview.zones, SIZE, false), style.lang);
    let (palette, title) = (Palette::of(overview), lang.overview_sentence(overview));
    let mut shapes = text(&title, GAP, 21, "--ink");
    let (mut top, width) = (TITLE, grid.width + FRAME.0);
    for row in overview.zones.chunks(grid.columns as usize) {
        let placements: Vec<_> = row.iter().map(|zone| grid.place(zone, false)).collect();
        let height = placements.iter().map(|it| it.height).max().unwrap_or(0) + FRAME.1;
        for ((zone, placement), column) in row.iter().zip(&placements).zip(0..) {
            _ = write!(
                shapes,
                "<g transform=\"translate({} {top})\"><rect width=\"{width}\" height=\"{height}\" \
                 rx=\"8\" fill=\"var(--surface)\" stroke=\"var(--line)\"/>{}{}\
                 <g transform=\"translate({} {})\" font-size=\"11\">",
                GAP + column * (width + GAP),
                text(lang.zone_name(&zone.name), GAP, 20, "--ink"),
                text(&lang.zone_load(&zone.totals()), GAP, 38, "--ink-3"),
                FRAME.0 / 2,
                FRAME.1 - FRAME.0 / 2
            );
            shapes += &cells(&ZoneDrawing::new(zone, grid, placement, palette, lang));
            shapes += "</g></g>";
        }
        top += height + GAP;
    }
    finish((f64::from(SIZE.0 + 2 * GAP), f64::from(top)), &title, &shapes, style)
}

fn cells(drawing: &ZoneDrawing) -> String {
    let mut shapes = String::new();
    for layer in &drawing.layers {
        let paint = if layer.stroke > 0.0 { "fill=\"none\" stroke" } else { "fill" };
        _ = write!(
            shapes,
            "<path {paint}=\"var({})\" opacity=\"{}\" d=\"{}\"/>",
            layer.color,
            layer.opacity,
            layer.svg_path()
        );
    }
    drawing.labels.iter().for_each(|it| shapes += &text(&it.text, it.x, it.y, it.color));
    shapes
}

fn text(text: &str, x: u32, y: u32, color: &str) -> String {
    format!("<text x=\"{x}\" y=\"{y}\" fill=\"var({color})\">{}</text>", escape(text))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_i18n::Lang;
    use orrery_view::sample::zone;

    #[test]
    fn every_node_is_drawn_and_names_are_escaped() {
        let overview =
            Overview { zones: vec![zone("<a>", 2500), zone("b", 2500)], ..Default::default() };
        let style =
            DrawStyle { color: &|_| "c".into(), symbol: &|_| String::new(), lang: Lang::En };
        let svg = large_map(&overview, &style);
        assert_eq!(svg.matches("h-").count(), 5000);
        assert!(svg.contains("&lt;a&gt;") && svg.contains("5,000 nodes"), "{}", &svg[..600]);
    }
}

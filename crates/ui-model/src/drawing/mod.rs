//! SVG export: the cluster as a standalone image with inlined colors, for slides, papers and pages
//! without scripts. A time range becomes a CSS-only animation. The page uses only [`pair`]; the
//! others are released functions, for programs without a browser.
//!
//! Invariant: shapes refer to the page's color variables (`var(--ok)`), but none remains in the
//! finished SVG, and cluster data is always escaped as text, never markup.

mod animation;
mod map;
mod overview;

use orrery_i18n::Lang;

pub use animation::{Frame, animate};
pub use map::{badge, pair, still};
pub use overview::large_map;

/// The colors, icons and language that a drawing takes from the page.
pub struct DrawStyle<'a> {
    /// Resolves a color variable such as `--ok`.
    pub color: &'a dyn Fn(&str) -> String,
    /// Returns the markup of an icon such as `look-ready`.
    pub symbol: &'a dyn Fn(&str) -> String,
    pub lang: Lang,
}

/// The width and minimum height of a standalone drawing.
const SIZE: (f64, f64) = (760.0, 390.0);

/// Wraps `shapes` in an SVG document and resolves its color variables.
fn finish((width, height): (f64, f64), title: &str, shapes: &str, style: &DrawStyle<'_>) -> String {
    let svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" \
         width=\"{width}\" height=\"{height}\" role=\"img\" \
         font-family=\"system-ui, 'Segoe UI', 'Noto Sans KR', sans-serif\" font-size=\"12\">\
         <title>{}</title><rect width=\"100%\" height=\"100%\" fill=\"var(--bg)\"/>{shapes}</svg>\n",
        escape(title)
    );
    let mut out = String::with_capacity(svg.len());
    let mut parts = svg.split("var(");
    out.push_str(parts.next().unwrap_or_default());
    for part in parts {
        let (name, rest) = part.split_once(')').unwrap_or((part, ""));
        out.push_str(&escape((style.color)(name).trim()));
        out.push_str(rest);
    }
    out
}

/// Escapes text for markup. Also escapes `(`, so that text is never taken for a color variable.
fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            '"' => out.push_str("&quot;"),
            '(' => out.push_str("&#40;"),
            _ => out.push(c),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::compare::Comparison;
    use orrery_view::picture::Picture;
    use orrery_view::sample;

    fn draw(picture: &Picture) -> String {
        let style = DrawStyle {
            color: &|name| format!("[{name}]"),
            symbol: &|name| format!("<path id=\"{name}\" fill=\"var(--ok)\"/>"),
            lang: Lang::En,
        };
        still(picture, &style)
    }

    #[test]
    fn branches_share_a_layout_and_differences_are_marked() {
        let (here, mut there) = (sample::teaching(), sample::teaching());
        there.pods.pop_first();
        let compared = Comparison::default().with([&here, &there]);
        let style =
            DrawStyle { color: &|_| "c".into(), symbol: &|_| String::new(), lang: Lang::En };
        let [one, other] = pair(&compared, (560.0, 520.0), &style).expect("both pictures are set");
        let marks = |svg: &str| svg.matches("stroke-linecap").count();
        assert_eq!((marks(&one), marks(&other)), (1, 0), "{one}");
        assert!(one.contains("kube-scheduler standby"), "components show their state: {one}");
        assert_eq!(
            one.split("viewBox").nth(1).map(|it| &it[..20]),
            other.split("viewBox").nth(1).map(|it| &it[..20])
        );
        assert!(pair(&Comparison::default(), (560.0, 520.0), &style).is_none());
    }

    #[test]
    fn drawing_shows_hosts_and_pods() {
        let svg = draw(&sample::teaching());
        for part in [
            "master-2",
            "leader",
            "node-3",
            "containerd",
            "…2xk7p",
            "Creating",
            "look-waiting",
            "[--ok]",
        ] {
            assert!(svg.contains(part), "{part}: {svg}");
        }
        assert!(!svg.contains("var("), "all colors are resolved");
    }

    #[test]
    fn the_crown_is_on_the_row_of_etcd() {
        let svg = draw(&sample::teaching());
        let (_, rest) = svg.split_once("i-crown").expect("there is a crown");
        let title = rest.split("<title>").nth(1).unwrap_or_default();
        assert!(title.starts_with("etcd leader") && !rest.contains("i-crown"), "{svg}");
    }

    #[test]
    fn cluster_data_is_escaped() {
        let mut picture = sample::teaching();
        let mut worker = picture.workers["node-1"].clone();
        worker.name = "<b>&var(--x)".into();
        picture.workers.insert(worker.name.clone(), worker);
        let svg = draw(&picture);
        assert!(svg.contains("&lt;b&gt;&amp;var&#40;--x)"), "{svg}");
        assert!(!svg.contains("<b>"));
    }

    #[test]
    fn large_and_empty_clusters_are_drawn() {
        let mut picture = sample::crowded();
        for n in 0..300 {
            let mut worker = picture.workers.values().next().expect("a worker").clone();
            worker.name = format!("more-{n}").into();
            picture.workers.insert(worker.name.clone(), worker);
        }
        assert!(draw(&picture).len() < 400_000);
        assert!(draw(&Picture::default()).starts_with("<svg "));
    }
}

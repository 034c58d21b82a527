//! What is handed on: the link to a cluster, and the line that puts it into somebody's page.
//!
//! The query of a link is presentation alone, what comes after `#` is the cluster. Invariant: each
//! line works as it is written, pasted into an empty page of its host.

use smol_str::SmolStr;

use super::embed::Pane;
use super::order::{natural, sort_by};
use super::picture::Picture;
use super::words::Lang;

/// Chat programs cut longer links.
pub const SAFE_LINK_LETTERS: usize = 2000;

/// How whoever opens a link sees the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Look {
    /// The language; none leaves it to the reader.
    pub lang: Option<Lang>,
    /// Whether the theme is dark; none leaves that to the reader as well.
    pub dark: Option<bool>,
    /// What an embed shows, in its order. The first view is that of the whole page.
    pub panes: Vec<Pane>,
    /// What the picture in its place looks like until it is started; see [`sketch`].
    pub sketch: String,
}

/// A cluster in a few numbers, from which `embed/index.html` draws a picture: how many masters,
/// which of them leads, how many pods wait for a node, and how many each worker has.
pub fn sketch(picture: &Picture) -> String {
    let mut masters: Vec<_> = picture.masters.values().collect();
    sort_by(&mut masters, |a, b| natural(&a.name, &b.name));
    let leader = masters.iter().position(|master| master.leads()).map_or(0, |index| index + 1);
    let mut workers: Vec<_> = picture.workers.keys().collect();
    sort_by(&mut workers, |a, b| natural(a, b));
    let on = |node: Option<&SmolStr>| {
        picture.pods.values().filter(|pod| pod.node.as_ref() == node).count()
    };
    let numbers = [masters.len(), leader, on(None)].into_iter();
    let numbers = numbers.chain(workers.into_iter().take(10).map(|name| on(Some(name))));
    numbers.map(|number| number.to_string()).collect::<Vec<_>>().join(".")
}

/// Where a cluster is put.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Host {
    /// Any page of HTML.
    Html,
    /// Markdown that takes no HTML: a README, an issue.
    Markdown,
    /// Pages of MDX.
    Docusaurus,
    /// Material for MkDocs, and Python-Markdown in general.
    MkDocs,
    /// kramdown.
    Jekyll,
    /// Takes the bare address.
    Notion,
    /// reveal.js, Marp, Slidev.
    Slides,
}

impl Host {
    /// All of them, in the order of the dialog.
    pub const ALL: [Self; 7] = [
        Self::Html,
        Self::Markdown,
        Self::Docusaurus,
        Self::MkDocs,
        Self::Jekyll,
        Self::Notion,
        Self::Slides,
    ];

    /// A name for elements.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Html => "html",
            Self::Markdown => "markdown",
            Self::Docusaurus => "docusaurus",
            Self::MkDocs => "mkdocs",
            Self::Jekyll => "jekyll",
            Self::Notion => "notion",
            Self::Slides => "slides",
        }
    }

    /// The line that puts a cluster there. `page` is where the playground is, `document` what comes
    /// after `#`.
    pub fn line(self, page: &str, look: &Look, document: &str, lang: Lang) -> String {
        let title = lang.share_embed_title();
        let embed = look.embed(page, document);
        // Documents hold no quote, and `&` alone needs another spelling within HTML.
        let src = embed.replace('&', "&amp;");
        let frame = |size: &str, style: &str| {
            format!(
                "<iframe src=\"{src}\" title=\"{title}\" {size} loading=\"lazy\" {style}></iframe>"
            )
        };
        let wide = "width=\"100%\" height=\"420\"";
        match self {
            Self::Html | Self::MkDocs => frame(wide, "style=\"border:0\""),
            // kramdown leaves a block alone only when it knows its name.
            Self::Jekyll => format!("<div>{}</div>", frame(wide, "style=\"border:0\"")),
            Self::Docusaurus => frame(wide, "style={{border: 0}}"),
            Self::Markdown => format!("[{title}]({})", look.link(page, document)),
            Self::Notion => embed,
            Self::Slides => frame("width=\"960\" height=\"540\"", "style=\"border:0\""),
        }
    }
}

impl Look {
    /// The link to the whole page.
    pub fn link(&self, page: &str, document: &str) -> String {
        let view = self.panes.iter().find(|pane| pane.is_view());
        let view = view.filter(|view| **view != Pane::Placement);
        let view = view.map_or_else(String::new, |view| format!("view={}", view.slug()));
        address(page, &self.query(view), document)
    }

    /// The address of what stands in another page: a picture at first, the cluster after a click.
    pub fn embed(&self, page: &str, document: &str) -> String {
        let folder = page.rsplit_once('/').map_or("", |(folder, _)| folder);
        let panes: Vec<&str> = self.panes.iter().map(|pane| pane.slug()).collect();
        let shown = format!("view={}&map={}", panes.join(","), self.sketch);
        address(&format!("{folder}/embed/"), &self.query(shown), document)
    }

    fn query(&self, shown: String) -> String {
        let lang = self.lang.map(|lang| format!("lang={}", lang.tag()));
        let theme = self.dark.map(|dark| format!("theme={}", if dark { "dark" } else { "light" }));
        let shown = Some(shown).filter(|shown| !shown.is_empty());
        [lang, theme, shown].into_iter().flatten().collect::<Vec<_>>().join("&")
    }
}

fn address(page: &str, query: &str, document: &str) -> String {
    let mark = if query.is_empty() { "" } else { "?" };
    format!("{page}{mark}{query}#{document}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;

    const PAGE: &str = "https://host.example/k8s/";

    fn look(panes: &[Pane]) -> Look {
        Look { lang: None, dark: None, panes: panes.to_vec(), sketch: "3.1.0".into() }
    }

    #[test]
    fn a_link_says_no_more_than_was_chosen() {
        let plain = look(&[Pane::Placement, Pane::Time]);
        assert_eq!(plain.link(PAGE, "s1.x"), "https://host.example/k8s/#s1.x");
        let chosen =
            Look { lang: Some(Lang::Ko), dark: Some(true), ..look(&[Pane::Yaml, Pane::Raft]) };
        let expected = "https://host.example/k8s/?lang=ko&theme=dark&view=raft#s1.x";
        assert_eq!(chosen.link(PAGE, "s1.x"), expected);
        let expected =
            "https://host.example/k8s/embed/?lang=ko&theme=dark&view=yaml,raft&map=3.1.0#s1.x";
        assert_eq!(chosen.embed(PAGE, "s1.x"), expected);
        let file = "https://host.example/k8s/index.html";
        assert_eq!(
            plain.embed(file, "s"),
            "https://host.example/k8s/embed/?view=placement,time&map=3.1.0#s"
        );
    }

    #[test]
    fn a_sketch_counts() {
        assert_eq!(sketch(&sample::teaching()), "3.2.1.2.2.1");
        assert_eq!(sketch(&Picture::default()), "0.0.0");
    }

    #[test]
    fn each_host_gets_its_own_spelling() {
        let look = Look { lang: Some(Lang::En), ..look(&[Pane::Placement]) };
        let line = |host: Host| host.line(PAGE, &look, "s1.x", Lang::En);
        let check = |host, parts: &[&str]| {
            let line = line(host);
            assert!(parts.iter().all(|part| line.contains(part)), "{line}");
        };
        let src =
            "src=\"https://host.example/k8s/embed/?lang=en&amp;view=placement&amp;map=3.1.0#s1.x\"";
        check(Host::Html, &[src, "style=\"border:0\"", "title=\""]);
        check(Host::Docusaurus, &[src, "style={{border: 0}}"]);
        check(Host::Jekyll, &["<div><iframe ", "</iframe></div>"]);
        check(Host::Markdown, &["[", "](https://host.example/k8s/?lang=en#s1.x)"]);
        assert_eq!(
            line(Host::Notion),
            "https://host.example/k8s/embed/?lang=en&view=placement&map=3.1.0#s1.x"
        );
        check(Host::Slides, &["width=\"960\""]);
    }
}

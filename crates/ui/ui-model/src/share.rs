//! Share links and embed snippets.
//!
//! A link's query holds only display options; its fragment holds the cluster.
//!
//! Invariant: each snippet works unchanged when pasted into an empty page on its platform.

use smol_str::SmolStr;

use orrery_i18n::{Lang, share};
use orrery_view::embed::Pane;
use orrery_view::node::Power;
use orrery_view::order::{natural, sort_by};
use orrery_view::picture::Picture;

/// The link length in characters beyond which chat apps may truncate it.
pub const SAFE_LINK_CHARS: usize = 2000;

/// The display options of a link or an embed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct DisplayOptions {
    /// The language; `None` follows the reader's preference.
    pub lang: Option<Lang>,
    /// Whether the theme is dark; `None` follows the reader's preference.
    pub dark: Option<bool>,
    /// The panes of an embed, in order. A full-page link opens the first view among them.
    pub panes: Vec<Pane>,
    /// The placeholder that an embed draws until it is started; see [`placeholder`].
    pub placeholder: String,
    /// The percent-encoded title and the step count of the open lesson, for the poster.
    pub lesson: Option<(String, usize)>,
    /// The parameter that chooses a tab of the view, such as `tab=usage`; may be empty.
    pub tab: String,
    /// Whether the Cluster view must stay although users are on, which otherwise opens App.
    pub pins_cluster: bool,
}

/// Encodes a cluster as the numbers from which `embed/index.html` draws its placeholder: the master
/// count, the leader's number, the unscheduled pod count and the pods on each worker (up to ten).
pub fn placeholder(picture: &Picture) -> String {
    let mut masters: Vec<_> = picture.masters.values().collect();
    sort_by(&mut masters, |a, b| natural(&a.name, &b.name));
    let leader = masters.iter().position(|master| master.leads()).map_or(0, |index| index + 1);
    let mut workers: Vec<_> = picture.workers.keys().collect();
    sort_by(&mut workers, |a, b| natural(a, b));
    let worker_powers = workers.iter().take(10).map(|name| picture.workers[*name].power);
    let powers: Vec<Power> = masters.iter().map(|it| it.power).chain(worker_powers).collect();
    let pods_on = |node: Option<&SmolStr>| {
        picture.pods.values().filter(|pod| !pod.is_system() && pod.node.as_ref() == node).count()
    };
    let numbers = [masters.len(), leader, pods_on(None)].into_iter();
    let numbers = numbers.chain(workers.into_iter().take(10).map(|name| pods_on(Some(name))));
    let numbers = numbers.map(|number| number.to_string()).collect::<Vec<_>>().join(".");
    // The positions of the hosts that are off follow, masters first.
    let off = powers.iter().enumerate().filter(|(_, power)| **power == Power::Off);
    numbers + &off.map(|(at, _)| format!("-{at}")).collect::<String>()
}

/// A platform that a cluster can be embedded in.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EmbedTarget {
    /// Any HTML page.
    Html,
    /// Markdown that disallows HTML: a README, an issue.
    Markdown,
    /// MDX pages.
    Docusaurus,
    /// Material for MkDocs, and Python-Markdown in general.
    MkDocs,
    /// kramdown.
    Jekyll,
    /// Takes the bare URL.
    Notion,
    /// reveal.js, Marp, Slidev.
    Slides,
}

impl EmbedTarget {
    /// All platforms, in the order of the dialog.
    pub const ALL: [Self; 7] = [
        Self::Html,
        Self::Markdown,
        Self::Docusaurus,
        Self::MkDocs,
        Self::Jekyll,
        Self::Notion,
        Self::Slides,
    ];

    /// Returns a name for use in the DOM.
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

    /// Returns the embed snippet. `page` is the playground's URL and `document` the fragment.
    pub fn snippet(
        self,
        page: &str,
        options: &DisplayOptions,
        document: &str,
        lang: Lang,
    ) -> String {
        let title = if options.lesson.is_some() {
            share::EMBED_LESSON[lang]
        } else {
            share::EMBED_TITLE[lang]
        };
        let embed = options.embed(page, document);
        // A document contains no quotes, so only `&` needs HTML escaping.
        let src = embed.replace('&', "&amp;");
        let frame = |size: &str, style: &str| {
            format!(
                "<iframe src=\"{src}\" title=\"{title}\" {size} loading=\"lazy\" \
                 allow=\"clipboard-write\" {style}></iframe>"
            )
        };
        // On a phone, a lesson's text and question stand below its picture.
        let height = if options.lesson.is_some() { 560 } else { 420 };
        let wide = &format!("width=\"100%\" height=\"{height}\"");
        match self {
            Self::Html | Self::MkDocs => frame(wide, "style=\"border:0\""),
            // kramdown only leaves an HTML block alone if it knows the tag.
            Self::Jekyll => format!("<div>{}</div>", frame(wide, "style=\"border:0\"")),
            Self::Docusaurus => frame(wide, "style={{border: 0}}"),
            Self::Markdown => format!("[{title}]({})", options.link(page, document)),
            Self::Notion => embed,
            Self::Slides => frame("width=\"960\" height=\"540\"", "style=\"border:0\""),
        }
    }
}

impl DisplayOptions {
    /// Returns the link to the full page.
    pub fn link(&self, page: &str, document: &str) -> String {
        let view = self.panes.iter().find(|pane| pane.is_view());
        let view = view.filter(|view| **view != Pane::Map || self.pins_cluster);
        let view = view.map_or_else(String::new, |view| format!("view={}", self.name(*view)));
        url(page, &self.query(view), document)
    }

    /// Returns the URL of the embed, which shows a placeholder and loads the cluster on click.
    pub fn embed(&self, page: &str, document: &str) -> String {
        let dir = page.rsplit_once('/').map_or("", |(dir, _)| dir);
        let panes: Vec<&str> = self.panes.iter().map(|pane| self.name(*pane)).collect();
        let mut view_params = format!("view={}&map={}", panes.join(","), self.placeholder);
        if let Some((title, steps)) = &self.lesson {
            view_params += &format!("&title={title}&steps={steps}");
        }
        url(&format!("{dir}/embed/"), &self.query(view_params), document)
    }

    fn name(&self, pane: Pane) -> &'static str {
        if pane == Pane::Map && self.pins_cluster { "cluster" } else { pane.slug() }
    }

    fn query(&self, view_params: String) -> String {
        let lang = self.lang.map(|lang| format!("lang={}", lang.tag()));
        let theme = self.dark.map(|dark| format!("theme={}", if dark { "dark" } else { "light" }));
        let view_params = Some(view_params).filter(|view_params| !view_params.is_empty());
        let tab = Some(self.tab.clone()).filter(|tab| !tab.is_empty());
        [lang, theme, view_params, tab].into_iter().flatten().collect::<Vec<_>>().join("&")
    }
}

fn url(page: &str, query: &str, document: &str) -> String {
    let mark = if query.is_empty() { "" } else { "?" };
    format!("{page}{mark}{query}#{document}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_view::sample;

    const PAGE: &str = "https://host.example/k8s/";

    fn options(panes: &[Pane]) -> DisplayOptions {
        DisplayOptions { panes: panes.to_vec(), placeholder: "3.1.0".into(), ..Default::default() }
    }

    #[test]
    fn links_contain_only_the_chosen_options() {
        let plain = options(&[Pane::Map, Pane::Time]);
        assert_eq!(plain.link(PAGE, "s1.x"), "https://host.example/k8s/#s1.x");
        let chosen = DisplayOptions {
            lang: Some(Lang::Ko),
            dark: Some(true),
            ..options(&[Pane::Yaml, Pane::Raft])
        };
        let expected = "https://host.example/k8s/?lang=ko&theme=dark&view=raft#s1.x";
        assert_eq!(chosen.link(PAGE, "s1.x"), expected);
        let expected =
            "https://host.example/k8s/embed/?lang=ko&theme=dark&view=yaml,raft&map=3.1.0#s1.x";
        assert_eq!(chosen.embed(PAGE, "s1.x"), expected);
        let usage = DisplayOptions { tab: "tab=usage".into(), ..options(&[Pane::Objects]) };
        assert_eq!(usage.link(PAGE, "s"), "https://host.example/k8s/?view=objects&tab=usage#s");
        let file = "https://host.example/k8s/index.html";
        assert_eq!(
            plain.embed(file, "s"),
            "https://host.example/k8s/embed/?view=placement,time&map=3.1.0#s"
        );
    }

    #[test]
    fn the_cluster_view_is_named_while_users_are_on() {
        let panes = [Pane::Map, Pane::Time];
        let pinned = DisplayOptions { pins_cluster: true, ..options(&panes) };
        assert_eq!(pinned.link(PAGE, "s"), "https://host.example/k8s/?view=cluster#s");
        assert!(pinned.embed(PAGE, "s").contains("?view=cluster,time&"));
        assert_eq!(Pane::parse("cluster,time"), panes);
    }

    #[test]
    fn placeholder_encodes_the_counts() {
        assert_eq!(placeholder(&sample::teaching()), "3.2.1.2.2.1");
        assert_eq!(placeholder(&Picture::default()), "0.0.0");
    }

    #[test]
    fn each_target_gets_its_own_snippet() {
        let options = DisplayOptions { lang: Some(Lang::En), ..options(&[Pane::Map]) };
        let snippet = |target: EmbedTarget| target.snippet(PAGE, &options, "s1.x", Lang::En);
        let check = |target, parts: &[&str]| {
            let snippet = snippet(target);
            assert!(parts.iter().all(|part| snippet.contains(part)), "{snippet}");
        };
        let src =
            "src=\"https://host.example/k8s/embed/?lang=en&amp;view=placement&amp;map=3.1.0#s1.x\"";
        check(EmbedTarget::Html, &[src, "style=\"border:0\"", "title=\""]);
        check(EmbedTarget::Docusaurus, &[src, "style={{border: 0}}"]);
        check(EmbedTarget::Jekyll, &["<div><iframe ", "</iframe></div>"]);
        check(EmbedTarget::Markdown, &["[", "](https://host.example/k8s/?lang=en#s1.x)"]);
        assert_eq!(
            snippet(EmbedTarget::Notion),
            "https://host.example/k8s/embed/?lang=en&view=placement&map=3.1.0#s1.x"
        );
        check(EmbedTarget::Slides, &["width=\"960\""]);
    }
}

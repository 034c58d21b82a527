//! A styled tree of text, icons and curves. One renderer for all of it keeps the download small.

use orrery_view::pod::PodDisplayState;

/// A box of a picture, laid out by `style/pod-card.css` and `style/close-up.css`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Element {
    pub class: String,
    /// CSS variables, whose values are numbers.
    pub style: String,
    pub content: Content,
}

/// What an [`Element`] holds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Content {
    Children(Vec<Element>),
    Text(String),
    /// A symbol of the icon sprite.
    Symbol {
        href: String,
        view_box: &'static str,
    },
    /// An SVG path in a square of 100, stretched over the element.
    Path(String),
}

impl Element {
    pub(crate) fn new(class: &str, content: Content) -> Self {
        Self { class: class.to_owned(), style: String::new(), content }
    }

    /// Appends a child, if there is one, to a [`group`].
    pub(crate) fn push(&mut self, child: impl Into<Option<Self>>) {
        if let Content::Children(children) = &mut self.content {
            children.extend(child.into());
        }
    }

    #[inline(never)]
    pub(crate) fn with(mut self, child: impl Into<Option<Self>>) -> Self {
        self.push(child);
        self
    }

    pub(crate) fn class_if(mut self, class: &str, applies: bool) -> Self {
        if applies {
            self.class.push(' ');
            self.class.push_str(class);
        }
        self
    }

    pub(crate) fn var(mut self, name: &str, value: u64) -> Self {
        self.style += &format!("--{name}:{value};");
        self
    }

    /// Places the element in `count` rows of a grid, whose first row is 1.
    pub(crate) fn in_rows(self, first: usize, count: usize) -> Self {
        self.var("row", first as u64).var("rows", count as u64)
    }
}

pub(crate) fn group(class: &str) -> Element {
    Element::new(class, Content::Children(Vec::new()))
}

pub(crate) fn text(class: &str, text: &str) -> Element {
    Element::new(class, Content::Text(text.to_owned()))
}

/// Returns a text in which backticks enclose names.
pub(crate) fn prose(class: &str, sentence: &str) -> Element {
    if !sentence.contains('`') {
        return text(class, sentence);
    }
    let mut all = group(class);
    for (at, part) in sentence.split('`').enumerate() {
        all.push(text(["", "sentence__mono"][at % 2], part));
    }
    all
}

/// Returns some items, followed by the number of those among `count` that are left out.
pub(crate) fn excerpt(items: Vec<Element>, count: usize) -> Option<Element> {
    if items.is_empty() {
        return None;
    }
    let more = (count > items.len()).then(|| text("pod-tag", &format!("+{}", count - items.len())));
    let items = Element::new("pod-excerpt__items", Content::Children(items));
    Some(group("pod-excerpt").with(items).with(more))
}

pub(crate) fn icon(name: &str) -> Element {
    Element::new("icon", Content::Symbol { href: format!("#i-{name}"), view_box: "0 0 16 16" })
}

pub(crate) fn state_icon(state: PodDisplayState) -> Element {
    let href = format!("#look-{}", state.slug());
    Element::new("look", Content::Symbol { href, view_box: "0 0 10 10" })
}

pub(crate) fn arrow(label: &str) -> Element {
    group("pod-arrow").with(group("pod-arrow__line").with(text("pod-arrow__label", label)))
}

//! The YAML composer: builds values and spans from tokens, handling anchors, merge keys and limits.
//!
//! Values are built bottom-up. An alias shares its anchor's value, but its expanded size is
//! counted, so no input can expand without bound. Models gopkg.in/yaml.v2 parserc.go and decode.go,
//! and sigs.k8s.io/yaml convertToJSONableObject.

use super::Dialect;
use super::node::{Anchor, ListNode, MapNode, Node, check_depth};
use super::resolve::{self, Scalar};
use super::scan::{Result, Scanner};
use super::token::{ErrorStage, Kind, Style, Tag, Token, YamlError};
use crate::cursor::Mark;
use crate::position::{Duplicate, Pos, SpanTree};
use crate::read::BYTES_MAX;
use orrery_api::{Str, Value};
use orrery_sim::VecMap;

/// A parsed YAML document.
#[derive(Debug, Default)]
pub(super) struct Composed {
    pub(super) value: Value,
    pub(super) span_tree: SpanTree,
    pub(super) duplicates: Vec<Duplicate>,
    /// The start of any ignored text after the end of the document.
    pub(super) rest: Option<Mark>,
}

/// Parses the first document of `text`, which starts after `lines_before` lines. Like upstream,
/// ignores the text after the document. Adds the expanded size of its scalars to `bytes`.
pub(super) fn compose(
    text: &str,
    lines_before: u32,
    dialect: Dialect,
    bytes: &mut usize,
) -> Result<Composed> {
    let mut composer = Composer {
        scanner: Scanner::new(text),
        lines_before,
        dialect,
        anchors: VecMap::new(),
        duplicates: Vec::new(),
        deferred_error: None,
        visited: 0,
        aliased: 0,
        bytes: *bytes,
    };
    let node = composer.document()?;
    *bytes = composer.bytes;
    if let Some(deferred_error) = composer.deferred_error {
        return Err(deferred_error);
    }
    let rest = composer.scanner.rest();
    let Node { value, span_tree, .. } = node;
    Ok(Composed { value, span_tree, duplicates: composer.duplicates, rest })
}

pub(super) struct Composer<'a> {
    scanner: Scanner<'a>,
    pub(super) lines_before: u32,
    pub(super) dialect: Dialect,
    anchors: VecMap<Str, Anchor>,
    pub(super) duplicates: Vec<Duplicate>,
    /// The first decoding error. It is deferred because upstream decodes only after parsing
    /// succeeds, so a later syntax error takes precedence.
    deferred_error: Option<YamlError>,
    /// The number of nodes the decoder would visit with all aliases expanded.
    pub(super) visited: u64,
    /// The number of those nodes that come from aliases.
    aliased: u64,
    /// The bytes of all scalars so far, with aliases expanded, including earlier documents.
    bytes: usize,
}

/// The anchor and tag that precede a node.
#[derive(Default)]
struct Properties {
    anchor: Option<Str>,
    tag: Option<(Tag, Mark)>,
    from: Option<Mark>,
}

impl Composer<'_> {
    fn document(&mut self) -> Result<Node> {
        let explicit = match self.scanner.peek()?.kind {
            Kind::StreamEnd => return Ok(self.null_at(Mark::default())),
            Kind::DocumentStart => {
                self.scanner.take()?;
                true
            }
            Kind::Directive => return Err(self.directive_error()?),
            _ => false,
        };
        let next = self.scanner.peek()?;
        let at = next.from;
        let node = match next.kind {
            Kind::Directive | Kind::DocumentStart | Kind::DocumentEnd | Kind::StreamEnd
                if explicit =>
            {
                self.null_at(at)
            }
            _ => self.node(NodeContext::BLOCK, 0)?,
        };
        // Upstream peeks for an end marker here, which surfaces scanner errors.
        self.scanner.peek()?;
        Ok(node)
    }

    /// Returns the error for directives. kubectl's reader splits at the `---` after them, so their
    /// document is always missing.
    fn directive_error(&mut self) -> Result<YamlError> {
        while self.scanner.peek()?.kind == Kind::Directive {
            self.scanner.take()?;
        }
        let at = self.scanner.peek()?.from;
        Ok(YamlError::parser("did not find expected <document start>", at, Mark::default()))
    }

    fn node(&mut self, context: NodeContext, depth: usize) -> Result<Node> {
        let properties = self.properties()?;
        let visited = self.visited;
        let bytes = self.bytes;
        if let Some(anchor) = &properties.anchor {
            self.anchors.insert(anchor.clone(), Anchor::Open);
        }
        let mut node = self.content(context, depth, &properties)?;
        (node.weight, node.bytes) = (self.visited - visited, self.bytes - bytes);
        if let Some(anchor) = properties.anchor {
            self.anchors.insert(anchor, Anchor::Done(node.clone()));
        }
        Ok(node)
    }

    /// Parses an optional anchor and tag, in either order.
    fn properties(&mut self) -> Result<Properties> {
        let mut properties = Properties::default();
        loop {
            let is_new_property = match self.scanner.peek()?.kind {
                Kind::Anchor(_) => properties.anchor.is_none(),
                Kind::Tag(_) => properties.tag.is_none(),
                _ => false,
            };
            if !is_new_property {
                break;
            }
            let token = self.scanner.take()?;
            properties.from.get_or_insert(token.from);
            match token.kind {
                Kind::Anchor(name) => properties.anchor = Some(name),
                Kind::Tag(tag) => properties.tag = Some((tag, token.from)),
                _ => {}
            }
        }
        if let Some((tag, at)) = &properties.tag
            && !matches!(tag.handle.as_str(), "" | "!" | "!!")
        {
            let from = properties.from.unwrap_or(*at);
            return Err(YamlError::parser("found undefined tag handle", *at, from));
        }
        Ok(properties)
    }

    fn content(
        &mut self,
        context: NodeContext,
        depth: usize,
        properties: &Properties,
    ) -> Result<Node> {
        let has_no_properties = properties.from.is_none();
        let next = self.scanner.peek()?;
        let at = next.from;
        let from = properties.from.unwrap_or(next.from);
        match next.kind {
            Kind::Alias(_) if has_no_properties => self.alias(depth),
            Kind::Scalar(..) => self.scalar(properties),
            Kind::FlowList => self.flow_list(depth),
            Kind::FlowMap => self.flow_map(depth),
            Kind::BlockList if context.block => self.block_list(depth, from),
            Kind::BlockMap if context.block => self.block_map(depth, from),
            Kind::BlockEntry if context.indentless_list => self.indentless_list(depth),
            _ if !has_no_properties => {
                let tag = properties.tag.as_ref().map(|(tag, _)| tag);
                self.make_scalar(Str::default(), Style::Plain, tag, from, at)
            }
            _ => Err(YamlError::parser("did not find expected node content", at, from)),
        }
    }

    fn alias(&mut self, depth: usize) -> Result<Node> {
        let Token { kind: Kind::Alias(name), from, to } = self.scanner.take()? else {
            unreachable!("the caller peeked an alias");
        };
        self.visited += 1;
        match self.anchors.get(&name) {
            Some(Anchor::Done(node)) => {
                let mut node = node.clone();
                node.span_tree = SpanTree::leaf(from.span(to, self.lines_before));
                self.visited += node.weight;
                self.aliased += node.weight;
                self.bytes += node.bytes;
                check_depth(depth + node.height, from)?;
                self.check_aliases(from)?;
                node.is_merge_key = false;
                Ok(node)
            }
            Some(Anchor::Open) => {
                self.defer_decode_error(format!("anchor '{name}' value contains itself"), from);
                Ok(self.null_at(from))
            }
            None => Err(YamlError::decoder(format!("unknown anchor '{name}' referenced"), from)),
        }
    }

    /// Rejects excessive aliasing: 99% of the nodes of a small document may come from aliases, and
    /// a decreasing share of a larger one. Models gopkg.in/yaml.v2 decode.go allowedAliasRatio, in
    /// integer percent.
    fn check_aliases(&self, at: Mark) -> Result<()> {
        const SMALL: u64 = 400_000;
        const LARGE: u64 = 4_000_000;
        let excess = self.visited.clamp(SMALL, LARGE) - SMALL;
        let allowed_percent = 99 - 89 * excess / (LARGE - SMALL);
        if self.aliased > 100
            && self.visited > 1000
            && self.aliased * 100 > allowed_percent * self.visited
        {
            return Err(YamlError::decoder("document contains excessive aliasing", at));
        }
        if self.bytes > BYTES_MAX {
            let text = format!("too large with its aliases expanded: limit is {BYTES_MAX}");
            return Err(YamlError::decoder(text, at));
        }
        Ok(())
    }

    fn scalar(&mut self, properties: &Properties) -> Result<Node> {
        let Token { kind: Kind::Scalar(text, style), from, to } = self.scanner.take()? else {
            unreachable!("the caller peeked a scalar");
        };
        let tag = properties.tag.as_ref().map(|(tag, _)| tag);
        self.make_scalar(text, style, tag, from, to)
    }

    fn make_scalar(
        &mut self,
        text: Str,
        style: Style,
        tag: Option<&Tag>,
        from: Mark,
        to: Mark,
    ) -> Result<Node> {
        self.visited += 1;
        self.bytes += text.len();
        let tag = tag.map(|tag| match tag.handle.as_str() {
            "!!" => format!("!!{}", tag.suffix),
            handle => resolve::short_tag(&[handle, &tag.suffix].concat()),
        });
        let is_merge_key = text == "<<"
            && match tag.as_deref() {
                None | Some("!") => style == Style::Plain,
                tag => tag == Some("!!merge"),
            };
        let scalar = match tag.as_deref() {
            None if style == Style::Quoted => Ok(Scalar::Text(text)),
            None => Ok(resolve::plain_with(text, self.dialect.booleans)),
            Some(tag) => resolve::tagged(tag, text),
        };
        let scalar = scalar.unwrap_or_else(|message| {
            self.defer_decode_error(message, from);
            Scalar::Null
        });
        if let Some(name) = scalar.unsupported() {
            self.defer_json_error(format!("json: unsupported value: {name}"), from);
        }
        let key = scalar.key();
        let value = Value::from(scalar);
        let span_tree = SpanTree::leaf(from.span(to, self.lines_before));
        Ok(Node { value, span_tree, key, is_merge_key, height: 0, weight: 1, bytes: 0 })
    }

    /// Returns a null node for an omitted value.
    fn null_at(&mut self, at: Mark) -> Node {
        self.visited += 1;
        let span_tree = SpanTree::leaf(at.span(at, self.lines_before));
        Node {
            value: Value::Null,
            span_tree,
            key: None,
            is_merge_key: false,
            height: 0,
            weight: 1,
            bytes: 0,
        }
    }

    /// Parses a block sequence (`- a`) that is indented deeper than its parent.
    fn block_list(&mut self, depth: usize, from: Mark) -> Result<Node> {
        let mut list = ListNode::begin(self, depth, from)?;
        let opening = self.scanner.take()?.from;
        loop {
            let token = self.scanner.take()?;
            match token.kind {
                Kind::BlockEntry => {
                    let next = self.scanner.peek()?;
                    let item = match next.kind {
                        Kind::BlockEntry | Kind::BlockEnd => self.null_at(token.to),
                        _ => self.node(NodeContext::BLOCK, depth + 1)?,
                    };
                    list.push(item);
                }
                Kind::BlockEnd => return Ok(list.finish(self, token.to)),
                _ => {
                    let text = "did not find expected '-' indicator";
                    return Err(YamlError::parser(text, token.from, opening));
                }
            }
        }
    }

    /// Parses a block sequence (`- a`) at the same indentation as its key.
    fn indentless_list(&mut self, depth: usize) -> Result<Node> {
        let from = self.scanner.peek()?.from;
        let mut list = ListNode::begin(self, depth, from)?;
        loop {
            let token = self.scanner.peek()?;
            if token.kind != Kind::BlockEntry {
                let end = token.from;
                return Ok(list.finish(self, end));
            }
            let at = self.scanner.take()?.to;
            let next = self.scanner.peek()?;
            let item = match next.kind {
                Kind::BlockEntry | Kind::Key | Kind::Value | Kind::BlockEnd => self.null_at(at),
                _ => self.node(NodeContext::BLOCK, depth + 1)?,
            };
            list.push(item);
        }
    }

    fn block_map(&mut self, depth: usize, from: Mark) -> Result<Node> {
        let mut map = MapNode::begin(self, depth, from)?;
        let opening = self.scanner.take()?.from;
        let ends = |kind: &Kind| matches!(kind, Kind::Key | Kind::Value | Kind::BlockEnd);
        loop {
            let token = self.scanner.take()?;
            match token.kind {
                Kind::Key => {}
                Kind::BlockEnd => return Ok(map.finish(self, token.to)),
                _ => {
                    let text = "did not find expected key";
                    return Err(YamlError::parser(text, token.from, opening));
                }
            }
            let key = match ends(&self.scanner.peek()?.kind) {
                true => self.null_at(token.to),
                false => self.node(NodeContext::ENTRY, depth + 1)?,
            };
            let value = self.value(NodeContext::ENTRY, depth, ends)?;
            map.push(self, key, value);
        }
    }

    /// Parses the `:` and value of a map entry. Returns null if the value is omitted.
    fn value(
        &mut self,
        context: NodeContext,
        depth: usize,
        ends: fn(&Kind) -> bool,
    ) -> Result<Node> {
        let next = self.scanner.peek()?;
        if next.kind != Kind::Value {
            let at = next.from;
            return Ok(self.null_at(at));
        }
        let at = self.scanner.take()?.to;
        if ends(&self.scanner.peek()?.kind) {
            return Ok(self.null_at(at));
        }
        self.node(context, depth + 1)
    }

    fn flow_list(&mut self, depth: usize) -> Result<Node> {
        let opening = self.scanner.take()?.from;
        let mut list = ListNode::begin(self, depth, opening)?;
        loop {
            if !list.items.is_empty() && self.scanner.peek()?.kind != Kind::FlowListEnd {
                let text = "did not find expected ',' or ']'";
                self.take_flow_entry(text, opening)?;
            }
            match self.scanner.peek()?.kind {
                Kind::FlowListEnd => {
                    let end = self.scanner.take()?.to;
                    return Ok(list.finish(self, end));
                }
                Kind::Key => list.push(self.flow_pair(depth + 1)?),
                _ => list.push(self.node(NodeContext::FLOW, depth + 1)?),
            }
        }
    }

    fn take_flow_entry(&mut self, message: &str, opening: Mark) -> Result<()> {
        let next = self.scanner.peek()?;
        if next.kind != Kind::FlowEntry {
            return Err(YamlError::parser(message, next.from, opening));
        }
        self.scanner.take().map(|_| ())
    }

    /// Parses a single-pair map `a: b` inside `[…]`.
    fn flow_pair(&mut self, depth: usize) -> Result<Node> {
        let ends = |kind: &Kind| matches!(kind, Kind::FlowEntry | Kind::FlowListEnd);
        let from = self.scanner.take()?.from;
        let mut map = MapNode::begin(self, depth, from)?;
        let next = self.scanner.peek()?;
        let key = if ends(&next.kind) || next.kind == Kind::Value {
            // Upstream consumes the token that ends the key.
            let at = self.scanner.take()?.to;
            self.null_at(at)
        } else {
            self.node(NodeContext::FLOW, depth + 1)?
        };
        let value = self.value(NodeContext::FLOW, depth, ends)?;
        let end = self.scanner.peek()?.from;
        map.push(self, key, value);
        Ok(map.finish(self, end))
    }

    fn flow_map(&mut self, depth: usize) -> Result<Node> {
        let ends = |kind: &Kind| matches!(kind, Kind::FlowEntry | Kind::FlowMapEnd);
        let opening = self.scanner.take()?.from;
        let mut map = MapNode::begin(self, depth, opening)?;
        let mut first = true;
        loop {
            if !first && self.scanner.peek()?.kind != Kind::FlowMapEnd {
                self.take_flow_entry("did not find expected ',' or '}'", opening)?;
            }
            first = false;
            let next = self.scanner.peek()?;
            let at = next.from;
            match next.kind {
                Kind::FlowMapEnd => {
                    let end = self.scanner.take()?.to;
                    return Ok(map.finish(self, end));
                }
                Kind::Key => {
                    self.scanner.take()?;
                    let next = &self.scanner.peek()?.kind;
                    let key = match ends(next) || *next == Kind::Value {
                        true => self.null_at(at),
                        false => self.node(NodeContext::FLOW, depth + 1)?,
                    };
                    let value = self.value(NodeContext::FLOW, depth, ends)?;
                    map.push(self, key, value);
                }
                _ => {
                    let key = self.node(NodeContext::FLOW, depth + 1)?;
                    let value = self.null_at(at);
                    map.push(self, key, value);
                }
            }
        }
    }

    pub(super) fn defer_decode_error(&mut self, message: String, at: Mark) {
        if self.deferred_error.as_ref().is_none_or(|first| first.stage == ErrorStage::Conversion) {
            self.deferred_error = Some(YamlError::decoder(message, at));
        }
    }

    /// Records an error of the JSON conversion, which runs after decoding, so any decoding error
    /// takes precedence.
    pub(super) fn defer_json_error(&mut self, message: String, at: Mark) {
        self.deferred_error.get_or_insert_with(|| YamlError::conversion(message, at));
    }

    pub(super) fn mark_of(&self, node: &Node) -> Mark {
        let Pos { line, column } = node.span_tree.span.from;
        Mark { offset: 0, line: line - self.lines_before - 1, column: column - 1 }
    }
}

/// The collection styles allowed where a node is expected.
#[derive(Clone, Copy)]
struct NodeContext {
    block: bool,
    /// Whether a list may be at the same indentation as its key.
    indentless_list: bool,
}

impl NodeContext {
    const BLOCK: Self = Self { block: true, indentless_list: false };
    const ENTRY: Self = Self { block: true, indentless_list: true };
    const FLOW: Self = Self { block: false, indentless_list: false };
}

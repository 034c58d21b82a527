//! A film: a picture whose parts appear, grow and travel one after another.
//!
//! Each part is drawn once, with the time at which the stylesheet shows it. Trips are trails for
//! the one player of beats. So no frame costs any code, and without motion the last frame remains.
//!
//! Invariant: beats never overlap.

use orrery_i18n::Lang;
use orrery_view::beat::BeatKind;
use orrery_view::geometry::{Point, Rect};
use orrery_view::map::route::Lane;
use orrery_view::map::trails::Trail;
use orrery_view::subject::Subject;
use smol_str::SmolStr;

use super::svg::Svg;

/// The size for which the pictures are designed, and the largest that they take before they are
/// magnified.
const USUAL: (f64, f64) = (700.0, 320.0);
const LARGEST: (f64, f64) = (860.0, 400.0);
const SMALLEST: (f64, f64) = (360.0, 270.0);
const SCALES: (f64, f64) = (0.6, 1.6);
const NARROW: f64 = 600.0;
/// The most by which a picture with little in it is magnified further.
const FILL_MAX: f64 = 1.4;
/// The height from which a narrow picture stacks its parts, and the most that it takes.
const TALL: (f64, f64) = (440.0, 500.0);
/// The milliseconds that a film takes at least, at most in a lesson's step, and at most otherwise.
const MILLIS_MIN: f64 = 1800.0;
const STEP_MILLIS_MAX: f64 = 5500.0;
const MILLIS_MAX: f64 = 9000.0;

/// What a film is drawn for.
#[derive(Clone, Copy)]
pub struct Screen<'a> {
    pub size: (f64, f64),
    pub lang: Lang,
    /// The stages to play, or none for all. Earlier ones are over, and later ones are left out.
    pub stages: &'a [SmolStr],
    /// Whether it is a step of a narrated lesson, which may come long after the one before.
    pub is_step: bool,
}

/// The layers of a picture. What travels passes between `back` and `front`.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Film {
    /// The size before it is magnified.
    pub size: (f64, f64),
    pub scale: f64,
    pub back: String,
    pub front: String,
    pub trails: Vec<Trail>,
    pub spots: Vec<Spot>,
    pub millis: f64,
}

/// A part of the picture that can be pressed.
#[derive(Clone, PartialEq, Debug)]
pub struct Spot {
    pub bounds: Rect,
    pub label: String,
    pub target: Target,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Target {
    Subject(Subject),
    /// The kube-proxy rules of this node.
    Rules(SmolStr),
}

/// The time of a beat.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Cue {
    Past,
    At { start: f64, millis: f64 },
    Future,
}

impl Cue {
    pub(crate) fn end(self) -> Self {
        match self {
            Self::At { start, millis } => Self::At { start: start + millis, millis: 0.0 },
            other => other,
        }
    }
}

pub(crate) struct Canvas<'a> {
    pub w: f64,
    pub h: f64,
    pub is_narrow: bool,
    /// Whether it is narrow, and high enough to stack its parts.
    pub is_tall: bool,
    pub lang: Lang,
    pub is_step: bool,
    pub back: Svg,
    pub front: Svg,
    pub spots: Vec<Spot>,
    /// Whether the trips of earlier stages leave their trails.
    pub keeps_trails: bool,
    /// The size that is enough for the picture, if it may be magnified to fill the screen.
    pub content: Option<(f64, f64)>,
    trails: Vec<Trail>,
    stages: &'a [SmolStr],
    /// When the next beat is. Only the variant counts.
    tense: Cue,
    clock: f64,
    pace: f64,
}

const NOW: Cue = Cue::At { start: 0.0, millis: 0.0 };

/// Draws a film. One that is too long or too short is drawn again at another pace.
pub(crate) fn shoot(screen: Screen<'_>, draw: &dyn Fn(&mut Canvas<'_>)) -> Film {
    let (width, height) = screen.size;
    let grown = (width / USUAL.0).min(height / USUAL.1).max(1.0);
    let scale = grown.min(width / SMALLEST.0).min(height / SMALLEST.1).clamp(SCALES.0, SCALES.1);
    let w = (width / scale).clamp(SMALLEST.0, LARGEST.0).floor();
    let is_narrow = w < NARROW;
    let h = (height / scale).clamp(SMALLEST.1, if is_narrow { TALL.1 } else { LARGEST.1 }).floor();
    let take = |pace: f64, fill: f64| {
        let mut canvas = Canvas {
            w: (w / fill).floor(),
            h: (h / fill).floor(),
            is_narrow,
            is_tall: is_narrow && h >= TALL.0,
            lang: screen.lang,
            is_step: screen.is_step,
            back: Svg::default(),
            front: Svg::default(),
            spots: Vec::new(),
            keeps_trails: false,
            content: None,
            trails: Vec::new(),
            stages: screen.stages,
            tense: if screen.stages.is_empty() { NOW } else { Cue::Past },
            clock: 0.0,
            pace,
        };
        draw(&mut canvas);
        canvas
    };
    let mut canvas = take(1.0, 1.0);
    let room = canvas.content.filter(|_| !is_narrow).map(|it| (w / it.0.max(NARROW)).min(h / it.1));
    let fill = room.map_or(1.0, |it| it.clamp(1.0, FILL_MAX));
    if fill > 1.0 {
        canvas = take(1.0, fill);
    }
    let most = if screen.is_step { STEP_MILLIS_MAX } else { MILLIS_MAX };
    let wanted = canvas.clock.clamp(MILLIS_MIN, most);
    if canvas.clock > 0.0 && wanted != canvas.clock {
        canvas = take(wanted / canvas.clock, fill);
    }
    let scale = scale * fill;
    let Canvas { w, h, back, front, trails, spots, clock: millis, .. } = canvas;
    Film { size: (w, h), scale, back: back.markup, front: front.markup, trails, spots, millis }
}

impl Canvas<'_> {
    /// Leaves out the height that a picture has no use for. Call it before any drawing.
    pub(crate) fn limit_height(&mut self, height: f64) {
        self.h = self.h.min(height);
    }

    /// Begins a stage. A picture's stages must be entered in their order.
    pub(crate) fn enter(&mut self, stage: &str) {
        self.tense = match self.tense {
            _ if self.stages.is_empty() || self.stages.iter().any(|it| it == stage) => NOW,
            Cue::Past => Cue::Past,
            _ => Cue::Future,
        };
    }

    /// Lets the next beats play, or counts them as over. A picture without stages uses it.
    pub(crate) fn play_if(&mut self, is_new: bool) {
        self.tense = if is_new { NOW } else { Cue::Past };
    }

    pub(crate) fn beat(&mut self, millis: f64) -> Cue {
        if self.tense != NOW {
            return self.tense;
        }
        let cue = Cue::At { start: self.clock, millis: millis * self.pace };
        self.clock += millis * self.pace;
        cue
    }

    /// Lets something travel along these stretches. It takes 0.4 s, and 1 s for each 300 px.
    pub(crate) fn trip(&mut self, kind: BeatKind, legs: &[&Lane]) -> Cue {
        let length: f64 = legs.iter().map(|it| it.length()).sum();
        let cue = self.beat((400.0 + length / 0.3).clamp(600.0, 2000.0));
        self.travel(cue, kind, legs, Ending::Arrow);
        cue
    }

    /// Lets something travel during a beat.
    pub(crate) fn travel(&mut self, cue: Cue, kind: BeatKind, legs: &[&Lane], ending: Ending) {
        let (delay, millis) = match cue {
            Cue::At { start, millis } => (start as u64, Some(millis as u64)),
            Cue::Past if self.keeps_trails => (0, None),
            _ => return,
        };
        let way = Lane::joined(&legs.iter().copied().cloned().collect::<Vec<Lane>>());
        let pointed = legs.len() - usize::from(ending != Ending::Arrow);
        self.trails.push(Trail {
            kind,
            key: (0, self.trails.len(), kind.slug(), millis.is_some()),
            line: way.path(),
            arrowheads: legs[..pointed].iter().map(|it| it.arrowhead()).collect(),
            way: way.path(),
            length: way.length(),
            lead: 0.0,
            millis,
            delay,
            count: 1,
            stop: (ending == Ending::Stop).then(|| way.at(1.0)),
            source: None,
        });
    }
}

/// How a trail ends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ending {
    Arrow,
    /// Another trail continues it.
    Open,
    /// A cross says that it got no further.
    Stop,
}

type Draw<'a> = &'a mut dyn FnMut(&mut Svg);

impl Svg {
    fn animate(&mut self, name: &str, cue: Cue, style: &str, draw: Draw<'_>) {
        match cue {
            Cue::Past => draw(self),
            Cue::At { start, millis } => {
                let attributes = format!(
                    r#"class="drawing__{name}" style="--at:{start:.0}ms;--time:{millis:.0}ms;{style}""#
                );
                self.group(&attributes, draw);
            }
            Cue::Future => {}
        }
    }

    /// Draws what appears with a beat.
    pub(crate) fn from(&mut self, cue: Cue, draw: Draw<'_>) {
        self.animate("from", cue, "", draw);
    }

    /// Draws what goes with a beat.
    pub(crate) fn until(&mut self, cue: Cue, draw: Draw<'_>) {
        match cue {
            Cue::Past => {}
            Cue::At { .. } => self.animate("until", cue, "", draw),
            Cue::Future => draw(self),
        }
    }

    pub(crate) fn between(&mut self, from: Cue, until: Cue, draw: Draw<'_>) {
        self.from(from, &mut |svg| svg.until(until, draw));
    }

    /// Draws what grows out of `origin`. `scale` has its first width and height, as shares.
    pub(crate) fn grow(&mut self, cue: Cue, origin: Point, scale: &str, draw: Draw<'_>) {
        let style = format!("transform-origin:{:.0}px {:.0}px;--from:{scale}", origin.x, origin.y);
        self.animate("grow", cue, &style, draw);
    }

    /// Draws what comes to its place by way of three others, each given relative to that.
    pub(crate) fn hop(&mut self, cue: Cue, way: [Point; 3], draw: Draw<'_>) {
        let offset = |(name, at): (&str, Point)| format!("--{name}:{:.0}px,{:.0}px;", at.x, at.y);
        let style: String =
            ["from", "lifted", "carried"].into_iter().zip(way).map(offset).collect();
        self.animate("hop", cue, &style, draw);
    }

    /// Draws an arc that runs down from this share of a circle.
    pub(crate) fn run_down(&mut self, cue: Cue, from: f64, draw: Draw<'_>) {
        self.animate("run-down", cue, &format!("--from:{from:.3}"), draw);
    }
}

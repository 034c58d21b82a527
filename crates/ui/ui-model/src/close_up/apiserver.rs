//! A request that passes the API server's gates, is changed by one, or is stopped.

use orrery_i18n::close_up::apiserver as texts;
use orrery_i18n::{Lang, Message, Texts};
use orrery_view::beat::BeatKind;
use orrery_view::close_up::{Effect, Progress, Request};
use orrery_view::geometry::{Point, Rect};

use crate::drawing::film::{Canvas, Cue, Ending};
use crate::drawing::shapes::{Icon, at, drum, lane, pill, program, sheet, sign, verdict};
use crate::drawing::svg::{Svg, fitted, width_of, wrapped};
use crate::masters::marks::USER;

const PEN: &str = "M4 20l1-5L16 4l4 4L9 19zM13.500 6.500l4 4";
/// The name of each gate, and its question.
const GATES: [(Texts, Texts); 5] = [
    (texts::AUTHENTICATION, texts::ASKS_WHO),
    (texts::AUTHORIZATION, texts::ASKS_RIGHT),
    (texts::MUTATING, texts::ASKS_CHANGES),
    (texts::VALIDATION, texts::ASKS_FORM),
    (texts::VALIDATING, texts::ASKS_POLICY),
];
const MUTATING: usize = 2;

pub(super) fn sentence(request: &Request, lang: Lang) -> Message {
    let code = request.code.unwrap_or(0);
    match (request.gates.iter().position(|it| *it == Progress::Failed), request.effect) {
        (Some(0), _) => texts::UNAUTHENTICATED.into(),
        (Some(1), _) => texts::forbidden(&request.user, &request.verb, &request.object),
        (Some(at), _) => texts::stopped_at(GATES[at].0[lang], code),
        (_, Effect::UnderWay) => texts::UNANSWERED.into(),
        (_, Effect::Read) => texts::WAS_READ.into(),
        (_, Effect::Stored(revision)) if request.changed_by.is_empty() => texts::stored(revision),
        (_, Effect::Stored(revision)) => texts::changed_and_stored(revision),
        (_, Effect::Unchanged) => texts::WAS_UNCHANGED.into(),
        (_, Effect::Failed) => texts::request_failed(code),
        (_, Effect::Uncertain) => texts::etcd_failed(code),
    }
}

/// The places on the request's way: across the picture, or down a narrow one.
struct Layout {
    user: Point,
    gates: [Point; 5],
    etcd: Point,
    /// Half the width of an arch.
    radius: f64,
}

impl Layout {
    fn new(canvas: &Canvas<'_>) -> Self {
        let Canvas { w, h, .. } = *canvas;
        if canvas.is_narrow {
            // A tall picture has room for the API server's name above, and for its words below.
            let (top, foot) = if canvas.is_tall { (100.0, h - 92.0) } else { (74.0, h) };
            let pitch = (foot - top - 68.0) / 4.0;
            let gates = std::array::from_fn(|it| at(56.0, top + it as f64 * pitch));
            return Self { user: at(56.0, 22.0), gates, etcd: at(56.0, foot - 20.0), radius: 14.0 };
        }
        let y = 138.0 + ((h - 300.0) / 2.0).max(-4.0);
        let gates = std::array::from_fn(|it| at(176.0 + it as f64 * (w - 320.0) / 4.0, y));
        Self { user: at(62.0, y), gates, etcd: at(w - 42.0, y), radius: 31.0 }
    }
}

pub(super) fn draw(canvas: &mut Canvas<'_>, request: &Request) {
    let layout = Layout::new(canvas);
    let Layout { user, gates, etcd, .. } = layout;
    let plane = match canvas.is_narrow {
        true => Rect::new(30.0, 50.0, canvas.w - 36.0, etcd.y - 76.0),
        false => Rect::new(124.0, user.y - 133.0, canvas.w - 210.0, 195.0),
    };
    canvas.back.rect("plane", plane, 16.0);
    let name = orrery_i18n::map::API_SERVER[canvas.lang];
    match canvas.is_narrow {
        true if canvas.is_tall => canvas.front.left("bold part large", 82.0, plane.y + 16.0, name),
        true => canvas.front.centered("bold part", canvas.w * 0.6, plane.y + 7.0, name),
        false => canvas.front.left("bold part", plane.x + 12.0, plane.y + 9.0, name),
    }
    let is_read = matches!(request.verb.as_str(), "get" | "list");
    let kind = if is_read { BeatKind::Request } else { BeatKind::Write };
    let has_reached = |it: &Progress| matches!(it, Progress::Passed | Progress::Failed);
    let reached = request.gates.iter().rposition(has_reached).map_or(0, |last| last + 1);
    let mut last = user;
    for (index, center) in gates.into_iter().enumerate() {
        let mut arrival = Cue::Past;
        if index < reached {
            let cue = canvas.beat(500.0);
            canvas.travel(
                cue,
                kind,
                &[&lane(&[(last.x, last.y), (center.x, center.y)])],
                Ending::Open,
            );
            arrival = canvas.beat(250.0);
            last = center;
        }
        gate(canvas, request, index, (center, layout.radius), arrival);
    }
    canvas.back.path("wire faint dotted", &lane(&[(user.x, user.y), (etcd.x, etcd.y)]).path());
    let mut stored = Cue::Past;
    if matches!(request.effect, Effect::Stored(_) | Effect::Uncertain) {
        let goal = if canvas.is_narrow { (etcd.x, etcd.y - 19.0) } else { (etcd.x - 30.0, etcd.y) };
        stored = canvas.trip(kind, &[&lane(&[(last.x, last.y), goal])]).end();
        let beside = if canvas.is_narrow { at(9.0, 0.0) } else { at(0.0, 11.0) };
        let short = if canvas.is_narrow { at(0.0, 22.0) } else { at(42.0, 0.0) };
        let back = [
            (goal.0 + beside.x, goal.1 + beside.y),
            (last.x + beside.x + short.x, last.y + beside.y + short.y),
        ];
        if request.code.is_some_and(|it| it < 400) {
            canvas.trip(BeatKind::Reply, &[&lane(&back)]);
        }
    }
    store(canvas, request, etcd, stored);
    respond(canvas, request, &layout, last);
    sender(canvas, request, user);
}

fn sender(canvas: &mut Canvas<'_>, request: &Request, user: Point) {
    let name =
        if request.user.is_empty() { texts::UNKNOWN_USER[canvas.lang] } else { &request.user };
    let svg = &mut canvas.front;
    program(svg, Icon::Path(USER), user, if canvas.is_narrow { 17.0 } else { 22.0 }, false);
    if canvas.is_narrow {
        let action = format!("{} {}", request.verb, request.object);
        svg.left("bold ink", 82.0, 14.0, &fitted(name, canvas.w - 230.0));
        return svg.left("bold now", 82.0, 31.0, &fitted(&action, canvas.w - 90.0));
    }
    svg.centered("bold ink", user.x, user.y - 93.0, &fitted(name, 116.0));
    pill(svg, "now", at(user.x, user.y - 71.0), &fitted(&request.verb, 90.0));
    for (line, word) in request.object.splitn(2, ' ').enumerate() {
        svg.centered("bold now", user.x, user.y - 50.0 + line as f64 * 15.0, &fitted(word, 116.0));
    }
}

fn arch(center: Point, radius: f64) -> String {
    let wall = radius * 1.7;
    let Point { x, y } = center;
    let [left, base, width] = [x - radius, y + radius, radius * 2.0];
    format!("M{left:.1} {base:.1}v-{wall:.1}a{radius:.1} {radius:.1} 0 0 1 {width:.1} 0v{wall:.1}")
}

fn gate(canvas: &mut Canvas<'_>, request: &Request, index: usize, place: (Point, f64), cue: Cue) {
    let (center, radius) = place;
    let lang = canvas.lang;
    let progress = request.gates[index];
    let has_changed = index == MUTATING && !request.changed_by.is_empty();
    let (tone, word) = match progress {
        Progress::Passed if has_changed => ("now", texts::CHANGED_IT),
        Progress::Passed => ("ok", texts::PASSED),
        Progress::Failed => ("bad", texts::REFUSED),
        Progress::Running => ("", texts::UNDECIDED),
        Progress::Skipped => ("", texts::NOT_USED),
        Progress::NotReached => ("", texts::NOT_REACHED),
        Progress::Unknown => ("", texts::UNKNOWN),
    };
    let is_narrow = canvas.is_narrow;
    // A small arch keeps to its row.
    let foot = at(center.x, center.y + if is_narrow { 2.0 } else { 0.0 });
    let outline = arch(foot, radius * if is_narrow { 0.8 } else { 0.9 });
    let size = if is_narrow { "arch thin" } else { "arch" };
    canvas.back.path(size, &outline);
    if !tone.is_empty() {
        canvas.back.from(cue, &mut |svg| {
            svg.path(&format!("{size} {}", if tone == "bad" { "bad" } else { "passed" }), &outline);
        });
    }
    let Point { x, y } = center;
    let name = GATES[index].0[lang];
    let question = GATES[index].1[lang];
    let ink = if tone.is_empty() { "bold" } else { "bold ink" };
    let right = canvas.w - 16.0;
    let svg = &mut canvas.front;
    if is_narrow {
        svg.left(ink, 82.0, y - 7.0, name);
        svg.left("", 82.0, y + 7.0, question);
    } else {
        for (line, words) in wrapped(name, 98.0, 2).iter().rev().enumerate() {
            svg.centered(ink, x, y - 91.0 - line as f64 * 14.0, words);
        }
        svg.centered("", x, y - 74.0, question);
    }
    svg.from(cue, &mut |svg: &mut Svg| {
        let look = if tone.is_empty() { String::new() } else { format!("bold {tone}") };
        let mut crest = at(x, y - radius * 1.55);
        if is_narrow {
            svg.right(&look, right, y, word[lang]);
            crest = at(right - width_of(word[lang]) - 14.0, y);
        } else {
            svg.centered(&look, x, y + 46.0, word[lang]);
        }
        match tone {
            "now" => sign(svg, tone, PEN, crest),
            "ok" => verdict(svg, true, crest),
            "bad" => {
                svg.path("wire bad strong", &bars(foot, radius));
                verdict(svg, false, crest);
            }
            _ => {}
        }
    });
}

/// Returns the bars that close an arch.
fn bars(Point { x, y }: Point, radius: f64) -> String {
    let upright = [-0.4, 0.0, 0.4].map(|it| [(it, -1.3), (it, 0.9)]);
    let across = [-0.55, 0.4].map(|it| [(-0.8, it), (0.8, it)]);
    let bar =
        |ends: &[(f64, f64); 2]| lane(&ends.map(|(dx, dy)| (x + dx * radius, y + dy * radius)));
    upright.iter().chain(&across).map(|it| bar(it).path()).collect()
}

fn store(canvas: &mut Canvas<'_>, request: &Request, etcd: Point, cue: Cue) {
    let lang = canvas.lang;
    let (tone, state) = match request.effect {
        Effect::Stored(revision) => ("now", texts::revision(revision).plain(lang)),
        Effect::Uncertain => ("", texts::UNKNOWN[lang].to_owned()),
        Effect::UnderWay => ("", texts::UNDECIDED[lang].to_owned()),
        Effect::Read | Effect::Unchanged | Effect::Failed => {
            ("", texts::UNCHANGED[lang].to_owned())
        }
    };
    let is_narrow = canvas.is_narrow;
    let (w, h) = if is_narrow { (30.0, 28.0) } else { (48.0, 58.0) };
    let bounds = Rect::new(etcd.x - w / 2.0, etcd.y - h / 2.0, w, h);
    let svg = &mut canvas.front;
    drum(svg, "", bounds, h * 0.3);
    match is_narrow {
        true => svg.left("bold ink", 82.0, etcd.y, "etcd"),
        false => svg.centered("bold ink large", etcd.x, etcd.y - 42.0, "etcd"),
    }
    svg.from(cue, &mut |svg| {
        drum(svg, tone, bounds, h * 0.3);
        if is_narrow {
            return svg.left(tone, 118.0, etcd.y, &state);
        }
        for (line, words) in wrapped(&state, 80.0, 2).iter().enumerate() {
            svg.centered(tone, etcd.x, etcd.y + 42.0 + line as f64 * 14.0, words);
        }
    });
}

/// Draws the response, from the last gate that the request reached, and what the server said.
fn respond(canvas: &mut Canvas<'_>, request: &Request, layout: &Layout, from: Point) {
    let Some(code) = request.code else { return };
    let user = layout.user;
    let (kind, tone) =
        if code < 400 { (BeatKind::Reply, "ok") } else { (BeatKind::Timeout, "bad") };
    let status = format!("{code} {}", reason(code));
    if canvas.is_narrow {
        let way = lane(&[(from.x - 16.0, from.y), (14.0, from.y), (14.0, user.y), (32.0, user.y)]);
        let cue = canvas.trip(kind, &[&way]);
        let center = at(canvas.w - 14.0 - width_of(&status) / 2.0, 13.0);
        canvas.front.from(cue, &mut |svg| pill(svg, tone, center, &status));
        let area = Rect::new(8.0, layout.etcd.y + 26.0, canvas.w - 16.0, 0.0);
        return quote(canvas, request, area, cue);
    }
    let y = user.y + 82.0;
    let x = from.x.max(layout.gates[0].x);
    let way = lane(&[(x, user.y + 62.0), (x, y), (user.x, y), (user.x, user.y + 30.0)]);
    let cue = canvas.trip(kind, &[&way]);
    let center = at(user.x + 8.0 + width_of(&status) / 2.0, y + 20.0);
    canvas.front.from(cue, &mut |svg| pill(svg, tone, center, &status));
    quote(canvas, request, Rect::new(244.0, y + 12.0, canvas.w - 330.0, 0.0), cue);
}

/// Draws the server's error, or the plugins that changed the object, from the top of `area` down.
fn quote(canvas: &mut Canvas<'_>, request: &Request, area: Rect, cue: Cue) {
    let is_good = request.code < Some(400);
    let words = match request.changed_by.as_slice() {
        plugins if is_good && !plugins.is_empty() => {
            texts::changed_by(&plugins.join(", ")).plain(canvas.lang)
        }
        _ => request.message.to_string(),
    };
    let lines_max = ((canvas.h - area.y - 18.0) / 16.0).min(4.0) as usize;
    let lines = wrapped(&words, area.w - 20.0, lines_max);
    if lines_max > 0 && !lines.is_empty() {
        let bounds = Rect { h: 14.0 + lines.len() as f64 * 16.0, ..area };
        canvas.front.from(cue, &mut |svg| {
            sheet(svg, if is_good { "now tinted" } else { "bad tinted" }, bounds);
            for (index, line) in lines.iter().enumerate() {
                svg.left("soft", bounds.x + 10.0, bounds.y + 15.0 + index as f64 * 16.0, line);
            }
        });
    }
}

const fn reason(code: u16) -> &'static str {
    match code {
        200 => "OK",
        201 => "Created",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        409 => "Conflict",
        422 => "Unprocessable",
        _ => "",
    }
}

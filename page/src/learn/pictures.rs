//! The small pictures of the Learn view. They hold only names that both languages use.

use leptos::prelude::*;

use super::LearnContext;
use orrery_view::course::Path;

/// The left edges of three pods in a row.
const COLUMNS: [i32; 3] = [8, 112, 216];
const POD_NAMES: [&str; 3] = ["shop-4dq7x", "shop-x7k2p", "shop-8vpjb"];

/// Renders the picture of a lesson's group.
pub fn of_lesson(cx: LearnContext, name: &str) -> AnyView {
    let found = cx.store.examples.with(|groups| {
        let position = |group: &orrery_view::editor::ExampleGroup| {
            Some((group.id, group.examples.iter().position(|it| it.id == name)?))
        };
        groups.iter().find_map(position)
    });
    match found.unwrap_or_default() {
        ("first-run", ..3) => {
            picture(machine(70, 20, (180, 120), "node-1") + &pod(112, 66, "shop", ""))
        }
        ("first-run", _) => of_path(Path::FirstSteps),
        ("first-serve", _) => picture(traffic("")),
        ("first-change", _) => picture(traffic("old")),
        (group, _) => of_path(Path::of_group(group).unwrap_or_default()),
    }
}

pub fn of_path(path: Path) -> AnyView {
    picture(match path {
        Path::FirstSteps => {
            machine(24, 10, (128, 142), "node-1")
                + &machine(168, 10, (128, 142), "node-2")
                + &pod(40, 42, POD_NAMES[0], "")
                + &pod(40, 96, POD_NAMES[1], "")
                + &pod(184, 42, POD_NAMES[2], "")
        }
        Path::Cluster => {
            wire("M160 90v20")
                + &machine(40, 8, (240, 82), "")
                + &machine(40, 108, (240, 46), "")
                + &chips(52, 18, &["etcd", "API server"])
                + &chips(52, 54, &["scheduler", "controllers"])
                + &chips(52, 118, &["kubelet", "kube-proxy"])
        }
        Path::Production => {
            requests(24, "..xx.x..xx.")
                + &requests(80, "...x......x")
                + &requests(136, "...........")
        }
        Path::ExamSubjects => {
            chips(52, 14, &["PVC", "StatefulSet"])
                + &chips(52, 50, &["CronJob", "Gateway"])
                + &chips(52, 86, &["Kustomize", "kubeadm"])
                + &chips(52, 122, &["Ingress", "CRD"])
        }
        Path::ExamPractice => {
            let task =
                |at: i32| chip(72 + at % 4 * 46, 50 + at / 4 * 36, 38, &(at + 1).to_string());
            text(160, 32, "clock", "60:00") + &(0..12).map(task).collect::<String>()
        }
    })
}

fn picture(shapes: String) -> AnyView {
    let svg = format!("<svg viewBox=\"0 0 320 160\">{shapes}</svg>");
    view! { <div class="learn__picture" aria-hidden="true" inner_html=svg></div> }.into_any()
}

/// Draws requests that a Service sends to three pods, the first of which has the class `first`.
fn traffic(first: &str) -> String {
    let pod = |at: usize| pod(COLUMNS[at], 108, POD_NAMES[at], if at == 0 { first } else { "" });
    wire("M8 26h96M160 40c0 40-104 28-104 68M160 40v68M160 40c0 40 104 28 104 68")
        + &chip(104, 13, 112, "Service shop")
        + &[(30, 26), (72, 26), (108, 74), (160, 84), (212, 74)].map(dot).concat()
        + &[0, 1, 2].map(pod).concat()
}

/// Draws a row of requests, of which each `x` has failed.
fn requests(y: i32, outcomes: &str) -> String {
    let request = |(x, outcome): (i32, char)| match outcome {
        'x' => format!("<path class=\"failed\" d=\"M{} {}l12 12m0-12l-12 12\"/>", x - 6, y - 6),
        _ => dot((x, y)),
    };
    (30..).step_by(26).zip(outcomes.chars()).map(request).collect()
}

fn pod(x: i32, y: i32, name: &str, class: &str) -> String {
    let bar = rect(x + 6, y + 7, (4, 30), &format!("bar {class}"));
    rect(x, y, (96, 44), "")
        + &bar
        + &text(x + 16, y + 18, "name", name)
        + &text(x + 16, y + 35, "state", "Running")
}

fn machine(x: i32, y: i32, size: (i32, i32), name: &str) -> String {
    rect(x, y, size, "") + &text(x + 14, y + 22, "name", name)
}

fn chips(x: i32, y: i32, names: &[&str; 2]) -> String {
    chip(x, y, 104, names[0]) + &chip(x + 112, y, 104, names[1])
}

fn chip(x: i32, y: i32, width: i32, name: &str) -> String {
    rect(x, y, (width, 27), "") + &text(x + width / 2, y + 18, "chip", name)
}

fn rect(x: i32, y: i32, (width, height): (i32, i32), class: &str) -> String {
    format!(
        "<rect class=\"{class}\" x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" rx=\"6\"/>"
    )
}

fn text(x: i32, y: i32, class: &str, text: &str) -> String {
    format!("<text class=\"picture-{class}\" x=\"{x}\" y=\"{y}\">{text}</text>")
}

fn wire(path: &str) -> String {
    format!("<path d=\"{path}\"/>")
}

fn dot((x, y): (i32, i32)) -> String {
    format!("<circle cx=\"{x}\" cy=\"{y}\" r=\"4.5\"/>")
}

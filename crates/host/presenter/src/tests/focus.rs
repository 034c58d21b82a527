//! What a lesson's steps choose to show of the picture.

use orrery_view::focus::{Focus, Part};
use orrery_view::player::{PlayerAction, PlayerStep, PlayerView};

use super::*;

/// Returns the player's view of each step of a lesson, once that has played.
fn views(text: &str) -> Vec<PlayerView> {
    let mut page = Page::opened(text);
    let mut views = Vec::new();
    for step in 0..page.player.as_ref().unwrap().total {
        page.perform(Intent::Player(PlayerAction::GoTo(step)));
        views.push(PlayerView::clone(page.player.as_ref().unwrap()));
    }
    views
}

/// Plays a narrated lesson, and returns a function from an index to that step.
fn play(text: &str) -> impl Fn(usize) -> PlayerStep {
    let views = views(text);
    move |at| views[at].step.clone()
}

/// Describes each sheet of a step in one line.
fn sheets(view: &PlayerView) -> Vec<String> {
    let describe = |sheet: &orrery_view::player::Sheet| {
        let mut line = format!("{} {}", sheet.kind, sheet.name);
        for field in &sheet.fields {
            let before = field.before.as_ref().map(|it| format!("{it}=>")).unwrap_or_default();
            line += &format!(" {}={before}{}", field.name, field.value);
        }
        line += if sheet.is_missing { " missing" } else { "" };
        line + if sheet.names_next { " ->" } else { "" }
    };
    view.sheets.all.iter().map(describe).collect()
}

/// Every later version must play this lesson.
#[test]
fn a_step_shows_fields_a_nodes_rules_and_a_tab_also_after_it_was_saved() {
    let text = include_str!("../../../../../tests/scenarios/lesson-with-fields.case");
    let workspace = Workspace { selected: Some(Subject::Script), ..Workspace::default() };
    let saved = Page::opened(text).host.save(&workspace, OpenAt::Current).script;
    for views in [views(text), views(&saved)] {
        let expected = [
            "Node node-1 taints.key=gpu labels.disk=",
            "Pod web serviceAccountName=robot ->",
            "ServiceAccount robot name=robot",
            "ConfigMap dev/none missing",
        ];
        assert_eq!(sheets(&views[0]), expected);
        assert_eq!((views[1].sheets.all.len(), views[1].sheets.left_out), (6, 1));
        assert_eq!(
            (views[2].step.view(), views[2].step.focus.rules.as_str()),
            ("network", "node-1")
        );
        assert_eq!((views[3].step.view(), views[3].step.focus.tab.as_str()), ("objects", "logs"));
        assert!(views[3].sheets.all.is_empty() && views[3].step.focus.rules.is_empty());
    }
}

#[test]
fn fields_wait_for_the_prediction_and_show_what_the_step_changed() {
    let mut page = Page::opened(
        "cluster bare\nnodes 1\n$ kubectl label node node-1 disk=hdd\nbeat A\n\
         show fields node metadata.labels.disk\nask node/node-1 metadata.labels.disk is ?\n\
         $ kubectl label node node-1 disk=ssd --overwrite\nwait 1s\n\
         text en <<EOF\n# T\n## A\n### Ask\nWhich?\nEOF\n",
    );
    assert!(page.player.as_ref().unwrap().sheets.all.is_empty());
    page.perform(Intent::Player(PlayerAction::Predict(String::new())));
    page.perform(Intent::Player(PlayerAction::Next));
    assert_eq!(sheets(page.player.as_ref().unwrap()), ["Node node-1 labels.disk=hdd=>ssd"]);
}

/// Every later version must play this lesson.
#[test]
fn a_step_cites_output_and_asks_for_the_optional_parts() {
    let step = play(
        "cluster bare\nbeat One\nshow only namespace env startup readiness liveness\n\
         show output pod/web created\n$ kubectl run web --image=nginx\nbeat Two\nwait 1s\n",
    );
    assert_eq!(step(0).focus.output, ["pod/web created"]);
    assert!(step(1).focus.output.is_empty());
    let parts = vec![Part::Namespace, Part::Env, Part::Startup, Part::Readiness, Part::Liveness];
    assert_eq!(step(1).focus.parts, Some(parts));
}

#[test]
fn each_step_has_the_picture_that_it_chose() {
    let step = play(include_str!("../../../../../tests/scenarios/lesson-with-picture.case"));
    let expected = Focus {
        parts: Some(vec![Part::Containers, Part::Image]),
        nodes: vec!["node-1".into()],
        highlighted: vec![Part::Address, Part::Restarts],
        zoom: "default/web".into(),
        ..Focus::default()
    };
    assert_eq!(step(0).focus, expected);
    assert_eq!(step(0).view(), "placement");
    assert_eq!(step(1).focus, Focus::default());
}

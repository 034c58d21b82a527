//! Large clusters and long names fold in every close-up, at every size.

use orrery_ui_model::close_up::{self, service};
use orrery_ui_model::drawing::film::{Film, Screen};
use orrery_view::close_up::Component;
use orrery_view::format::columns;

use super::*;

const NAME: &str = "a-very-long-name-of-a-workload-that-uses-all-of-the-63-letters0";
const SIZES: [(f64, f64); 4] = [(700.0, 300.0), (966.0, 440.0), (390.0, 500.0), (390.0, 280.0)];

/// Returns each text of a film with the places at which it begins and ends.
fn texts(film: &Film) -> Vec<(&str, f64, f64)> {
    // A narrow estimate, so that only a text that plainly sticks out fails.
    const LETTER: f64 = 5.6;
    let elements = film.back.split("<text ").skip(1).chain(film.front.split("<text ").skip(1));
    let text = elements.map(|element| {
        let (attributes, rest) = element.split_once('>').unwrap();
        let value = |name: &str| attributes.split_once(name).unwrap().1.split('"').next().unwrap();
        let words = rest.split_once("</text>").unwrap().0;
        let width = columns(words) as f64 * LETTER;
        let x: f64 = value(" x=\"").parse().unwrap();
        let start = match value("text-anchor=\"") {
            "start" => x,
            "middle" => x - width / 2.0,
            _ => x - width,
        };
        (words, start, start + width)
    });
    text.collect()
}

/// Checks the film at each size, and returns the words of the English ones.
pub(super) fn assert_fits(what: &str, draw: &dyn Fn(Screen<'_>) -> Film) -> Vec<String> {
    let mut all = Vec::new();
    for (size, lang) in SIZES.into_iter().flat_map(|it| [(it, Lang::En), (it, Lang::Ko)]) {
        let film = draw(Screen { size, lang, stages: &[], is_step: false });
        let texts = texts(&film);
        for (words, start, end) in &texts {
            assert!(*start >= 0.0 && *end <= film.size.0, "{what} in {size:?}: {words}");
        }
        let words: Vec<&str> = texts.iter().map(|it| it.0).collect();
        all.extend((lang == Lang::En).then(|| words.join("|")));
    }
    all
}

#[test]
fn a_node_that_affinity_rules_out_is_not_said_to_lack_a_label() {
    let term = r#"{"key":"kubernetes.io/hostname","operator":"NotIn","values":["node-1"]}"#;
    let terms = format!(r#"{{"nodeSelectorTerms":[{{"matchExpressions":[{term}]}}]}}"#);
    let required = format!(r#"{{"requiredDuringSchedulingIgnoredDuringExecution":{terms}}}"#);
    let overrides = format!(r#"{{"spec":{{"affinity":{{"nodeAffinity":{required}}}}}}}"#);
    let mut page = Page::new();
    page.run_for(&format!("kubectl run a --image=nginx --overrides='{overrides}'"), 3);
    page.perform(Intent::ZoomComponent(Component::Scheduler));
    let view = page.component.clone().unwrap();
    for words in assert_fits("affinity", &|screen| close_up::film(&view, None, screen)) {
        assert!(words.contains("Labels") && !words.contains("Lacks"), "{words}");
    }
}

#[test]
fn forty_nodes_thirty_endpoints_and_long_names_fold_and_say_so() {
    let mut page = Page::after_script("cluster kubeadm\nnodes 40\n");
    page.run_for(&format!("kubectl create deployment {NAME} --image=nginx --replicas=30"), 30);
    page.run_for(&format!("kubectl expose deployment {NAME} --port=80 --type=NodePort"), 5);
    for (component, note) in [
        (Component::Apiserver, "…"),
        (Component::Scheduler, "not drawn"),
        (Component::controller("ReplicaSet"), "|+"),
        (Component::controller("Service"), "|+"),
        (Component::controller("Deployment"), "not drawn"),
        (Component::NodeController, "38 more nodes"),
        (Component::Etcd, "keys hidden"),
        (Component::Kubelet(Default::default()), ""),
        (Component::Telemetry, ""),
    ] {
        let what = format!("{component:?}");
        page.perform(Intent::ZoomComponent(component));
        let view = page.component.clone().unwrap();
        for words in assert_fits(&what, &|screen| close_up::film(&view, None, screen)) {
            assert!(words.contains(note) && !words.contains(NAME), "{what}: {words}");
        }
    }
    page.perform(Intent::Zoom(None));
    page.perform(Intent::Network(true));
    let view = page.network.clone();
    for words in assert_fits("Service", &|screen| service::film(&view, false, screen)) {
        assert!(words.contains("not drawn: "), "{words}");
    }
}

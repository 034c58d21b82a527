//! Breaks and repairs the three-tier example from the Break something menu.

use orrery_ui_model::app_faults::{faults, repairs};
use orrery_ui_model::panel::Filter;

use super::*;

/// Runs the example in the namespace `shop`.
fn shop() -> Page {
    let mut page = Page::new();
    page.run("kubectl create namespace shop");
    let text = std::fs::read_to_string("../../../examples/three-tier.yaml").unwrap();
    let text = text.replace("\nmetadata:\n", "\nmetadata:\n  namespace: shop\n");
    page.perform(Intent::Apply { file: "shop.yaml".into(), text });
    page.play(60);
    page
}

fn choose(page: &mut Page, label: &str) {
    let mut groups = faults(&page.picture, false, Lang::En);
    groups.extend(repairs(&page.picture, Lang::En));
    let item = groups.iter().flat_map(|group| &group.hands).find(|item| item.label == label);
    page.run_for(&item.expect(label).command, 60);
}

fn has_pod(page: &Page, test: impl Fn(&orrery_view::pod::PodView) -> bool) -> bool {
    page.picture.pods.values().any(|pod| !pod.is_system() && test(pod))
}

#[track_caller]
fn assert_healthy(page: &Page) {
    assert_eq!(["web", "api", "db", "cache"].map(|name| page.ready(name)), [3, 2, 1, 1]);
    assert!(!has_pod(page, |pod| pod.look != PodDisplayState::Ready));
    assert_eq!(repairs(&page.picture, Lang::En), None);
}

#[test]
fn every_fault_takes_effect_and_is_undone() {
    let mut page = shop();
    assert_healthy(&page);
    for name in ["api", "db"] {
        choose(&mut page, &format!("Crash {name}"));
        assert!(!has_pod(&page, |pod| pod.owner.id.name == name && pod.restarts < 2));
        choose(&mut page, &format!("Replace the crashing pods of {name}"));
        assert_healthy(&page);
        choose(&mut page, &format!("Ship a bad image to {name}"));
        assert!(has_pod(&page, |pod| pod.status.contains("ImagePull")));
        choose(&mut page, &format!("Restore the image of {name}"));
        assert_healthy(&page);
    }
    let before = page.picture.pods.clone();
    choose(&mut page, "Delete a pod of web");
    assert_eq!(before.keys().filter(|id| !page.picture.pods.contains_key(id)).count(), 1);
    choose(&mut page, "Drain node-1");
    assert!(!has_pod(&page, |pod| pod.node.as_deref() == Some("node-1")));
    choose(&mut page, "Uncordon node-1");
    assert_healthy(&page);
}

#[test]
fn a_cluster_without_an_application_offers_no_fault_of_one() {
    assert_eq!(faults(&Page::new().picture, false, Lang::En), []);
}

#[test]
fn tables_open_on_the_namespace_of_the_application() {
    let panel = shop().host.panel(&Topic::Table(Filter::default()), Lang::En);
    assert_eq!(panel.dropdowns[1].options[0].0, "shop");
    assert!(matches!(&panel.blocks[0], Block::Table(_, rows) if rows.len() == 7));
}

//! Tests of faults outside the Why tab's headline: uncreated pods, and causes during a drill.

use super::*;

#[test]
fn refused_pods_are_in_the_picture_until_they_are_created() {
    let mut page = Page::new();
    let web = ObjectId::new("Deployment", "default", "web");
    let line = "kubectl create deployment web --image=nginx --replicas=0 && \
                kubectl set serviceaccount deployment web robot && \
                kubectl scale deployment web --replicas=3";
    page.send(Intent::Run(line.into()));
    page.play(5);
    let refused = page.picture.objects[&web].uncreated.clone().expect("the pods are refused");
    assert_eq!(refused.count, 3);
    assert_eq!(
        refused.reason,
        ["ServiceAccount robot does not exist", "ServiceAccount robot이 없습니다"]
    );

    let position = page.clock.position;
    page.send(Intent::Run("kubectl create serviceaccount robot".into()));
    page.play(30);
    assert_eq!((&page.picture.objects[&web].uncreated, page.ready("web")), (&None, 3));
    page.seek(SeekTo::Position(position));
    assert_eq!(page.picture.objects[&web].uncreated, Some(refused));
}

#[test]
fn a_drill_hides_the_cause_chain_until_it_is_revealed() {
    let mut page = Page::new();
    page.send(Intent::Drill("kubelet-stopped".into()));
    page.play(70);
    let lost = page.picture.workers.values().find(|worker| worker.status() != "Ready");
    let node = Subject::node(&lost.expect("a node is NotReady").name);
    page.send(Intent::Select(Some(node)));
    let view = page.inspector.clone().unwrap();
    assert_eq!((view.causes.len(), view.answer), (0, None));

    page.send(Intent::Drill("reveal".into()));
    let root = ActivityEvent::Ran("drill".into());
    assert_eq!(page.inspector.unwrap().causes[0].event(), Some(&root));
}

//! Tests of the PersistentVolume controller against a fake apiserver.

use crate::testing::World;
use orrery_api::rpc::DeleteOptions;
use orrery_api::{Key, Object, Resource, Value};
use orrery_testkit::json;

use super::{CLAIMS, VOLUMES};

fn volume(name: &str, more: &str) -> Object {
    let text = format!(
        r#"{{"metadata":{{"name":"{name}"}},"spec":{{"capacity":{{"storage":"1Gi"}},
        "accessModes":["ReadWriteOnce"],"hostPath":{{"path":"/tmp/{name}"}}{more}}}}}"#
    );
    Object::load(VOLUMES, &json(&text))
}

fn claim(name: &str, class: &str) -> Object {
    let text = format!(
        r#"{{"metadata":{{"name":"{name}","namespace":"default"}},"spec":{{
        "resources":{{"requests":{{"storage":"1Gi"}}}},"storageClassName":"{class}",
        "accessModes":["ReadWriteOnce"]}}}}"#
    );
    Object::load(CLAIMS, &json(&text))
}

fn at(world: &World, resource: Resource, key: Key, path: &[&str]) -> String {
    let object = world.stored(resource, &key);
    object.map_or("gone".into(), |object| match object.to_value().at_path(path) {
        Value::Null => String::new(),
        value => value.text().into(),
    })
}

#[test]
fn a_claim_binds_and_releases_a_volume() {
    let mut world = World::new();
    world.run(5000);
    world.create(claim("data", ""));
    world.run(1000);
    let phase = |world: &World, name: &str| {
        at(world, CLAIMS, Key::new("default", name), &["status", "phase"])
    };
    let volume_phase =
        |world: &World, name: &str| at(world, VOLUMES, Key::new("", name), &["status", "phase"]);
    assert_eq!(phase(&world, "data"), "Pending");
    assert_eq!(world.events("FailedBinding").len(), 1);
    world.create(volume("one", ""));
    world.create(volume("two", r#","persistentVolumeReclaimPolicy":"Delete""#));
    world.run(15_000);
    assert_eq!(phase(&world, "data"), "Bound");
    assert_eq!(volume_phase(&world, "one"), "Bound");
    world.create(claim("more", ""));
    world.run(1000);
    assert_eq!(volume_phase(&world, "two"), "Bound");
    for name in ["data", "more"] {
        let key = Key::new("default", name);
        world.remove(CLAIMS, &key, &DeleteOptions::default()).expect("the claim can be deleted");
    }
    world.run(1000);
    assert_eq!(volume_phase(&world, "one"), "Released");
    assert_eq!(volume_phase(&world, "two"), "gone");
}

#[test]
fn events_explain_why_a_claim_is_pending() {
    let mut world = World::new();
    world.run(5000);
    for (name, mode, provisioner) in [
        ("late", "WaitForFirstConsumer", "kubernetes.io/no-provisioner"),
        ("made", "Immediate", "example.com/disk"),
    ] {
        let text = format!(
            r#"{{"metadata":{{"name":"{name}"}},"volumeBindingMode":"{mode}",
            "provisioner":"{provisioner}"}}"#
        );
        world.create(Object::load(Resource::STORAGECLASSES, &json(&text)));
    }
    for (class, reason) in [
        ("late", "WaitForFirstConsumer"),
        ("made", "ExternalProvisioning"),
        ("none", "ProvisioningFailed"),
    ] {
        world.create(claim(class, class));
        world.run(1000);
        assert_eq!(world.events(reason).len(), 1, "{reason}");
    }
}

/// Edits a stored object directly, like a cluster admin.
fn edit(world: &mut World, resource: Resource, key: Key, change: impl FnOnce(&mut Value)) {
    let mut value = world.stored(resource, &key).expect("the object").to_value();
    change(&mut value);
    world.replace(Object::load(resource, &value));
}

#[test]
fn a_volume_whose_claim_is_bound_elsewhere_is_unbound() {
    let mut world = World::new();
    world.run(5000);
    world.create(volume("one", ""));
    world.create(claim("data", ""));
    world.run(2000);
    let uid = at(&world, CLAIMS, Key::new("default", "data"), &["metadata", "uid"]);
    assert_eq!(at(&world, VOLUMES, Key::new("", "one"), &["spec", "claimRef", "uid"]), uid);
    // Two more volumes are pre-bound to the claim: one by a user, one by the controller in a race.
    for (name, more) in [("two", ""), ("three", r#""pv.kubernetes.io/bound-by-controller":"yes""#)]
    {
        world.create(volume(name, ""));
        edit(&mut world, VOLUMES, Key::new("", name), |value| {
            let to = format!(r#"{{"namespace":"default","name":"data","uid":"{uid}"}}"#);
            *value.entry_path(&["spec", "claimRef"]) = json(&to);
            *value.entry_path(&["metadata", "annotations"]) = json(&format!("{{{more}}}"));
        });
    }
    world.run(2000);
    let get = |name: &str, path: &[&str]| at(&world, VOLUMES, Key::new("", name), path);
    assert_eq!(get("one", &["status", "phase"]), "Bound");
    for name in ["two", "three"] {
        assert_eq!(get(name, &["status", "phase"]), "Available");
        assert_eq!(get(name, &["spec", "claimRef", "uid"]), "");
    }
    assert_eq!(get("two", &["spec", "claimRef", "name"]), "data");
    assert_eq!(get("three", &["spec", "claimRef", "name"]), "");
}

#[test]
fn a_volume_without_a_recycler_plugin_fails() {
    let mut world = World::new();
    world.run(5000);
    let text = r#"{"metadata":{"name":"one"},"spec":{"capacity":{"storage":"1Gi"},"accessModes":
        ["ReadWriteOnce"],"local":{"path":"/mnt"},"persistentVolumeReclaimPolicy":"Recycle"}}"#;
    world.create(Object::load(VOLUMES, &json(text)));
    world.create(claim("data", ""));
    world.run(2000);
    let key = Key::new("default", "data");
    world.remove(CLAIMS, &key, &DeleteOptions::default()).expect("the claim can be deleted");
    world.run(2000);
    let get = |field| at(&world, VOLUMES, Key::new("", "one"), &["status", field]);
    let message = "No recycler plugin found for the volume!";
    assert_eq!([get("phase"), get("message")], ["Failed", message]);
    assert_eq!(world.events("VolumeFailedRecycle"), [message]);
}

#[test]
fn deleting_a_failed_volume_is_tried_again() {
    let mut world = World::new();
    world.run(5000);
    let key = Key::new("", "one");
    let set_path = |world: &mut World, path: &str| {
        edit(world, VOLUMES, key.clone(), |value| {
            *value.entry_path(&["spec", "hostPath", "path"]) = path.into();
        });
        world.run(2000);
    };
    world.create(volume("one", r#","persistentVolumeReclaimPolicy":"Delete""#));
    world.create(claim("data", ""));
    world.run(2000);
    set_path(&mut world, "/mnt/data");
    let claim = Key::new("default", "data");
    world.remove(CLAIMS, &claim, &DeleteOptions::default()).expect("the claim can be deleted");
    world.run(2000);
    assert_eq!(at(&world, VOLUMES, key.clone(), &["status", "phase"]), "Failed");
    set_path(&mut world, "/var/tmp/data");
    assert_eq!(at(&world, VOLUMES, key.clone(), &["status", "phase"]), "gone");
}

#[test]
fn a_misbound_claim_is_lost() {
    let mut world = World::new();
    world.run(5000);
    world.create(volume("one", ""));
    world.create(claim("data", ""));
    world.run(2000);
    edit(&mut world, VOLUMES, Key::new("", "one"), |value| {
        *value.entry_path(&["spec", "claimRef", "uid"]) =
            "00000000-0000-0000-0000-000000000001".into();
    });
    world.run(2000);
    assert_eq!(at(&world, CLAIMS, Key::new("default", "data"), &["status", "phase"]), "Lost");
    assert_eq!(world.events("ClaimMisbound").len(), 1);
}

#[test]
fn an_event_lists_the_pods_a_claim_waits_for() {
    let mut world = World::new();
    world.run(5000);
    let class = r#"{"metadata":{"name":"late"},"volumeBindingMode":"WaitForFirstConsumer",
        "provisioner":"kubernetes.io/no-provisioner"}"#;
    world.create(Object::load(Resource::STORAGECLASSES, &json(class)));
    for name in ["a", "b"] {
        let pod = format!(
            r#"{{"metadata":{{"name":"{name}","namespace":"default"}},"spec":{{"volumes":
            [{{"name":"v","persistentVolumeClaim":{{"claimName":"data"}}}}]}}}}"#
        );
        world.create(Object::load(Resource::PODS, &json(&pod)));
    }
    world.run(1000);
    world.create(claim("data", "late"));
    world.run(1000);
    assert_eq!(world.events("WaitForPodScheduled"), ["waiting for pods a,b to be scheduled"]);
}

#[test]
fn the_candidates_of_a_claim_hold_the_best_of_all_volumes() {
    use orrery_api::rpc::{Selection, WatchEvent};
    use orrery_api::{Change, volumes};
    use orrery_client::{IndexBy, Informer};

    let mut rng = orrery_sim::Rng::new(3);
    // The first choice is the most likely, so that volumes are often equal.
    let mut pick = |choices: &[&'static str]| {
        choices[if rng.chance(600_000) { 0 } else { rng.below(choices.len() as u64) as usize }]
    };
    let modes = [r#""ReadWriteOnce""#, r#""ReadWriteOnce","ReadWriteMany""#, r#""ReadWriteMany""#];
    let extras = [
        "",
        r#","storageClassName":"fast""#,
        r#","volumeMode":"Block""#,
        r#","volumeAttributesClassName":"gold""#,
    ];
    let mut found = 0;
    for _ in 0..300 {
        let mut informer = Informer::new(Selection::all(VOLUMES), &[IndexBy::Claim]);
        for number in 1..=20 {
            let text = format!(
                r#"{{"metadata":{{"name":"v{number}","labels":{{"tier":"{}"}}{}}},
                "spec":{{"capacity":{{"storage":"{}"}},"accessModes":[{}]{}}},
                "status":{{"phase":"{}"}}}}"#,
                pick(&["a", "b"]),
                pick(&["", r#","deletionTimestamp":"2026-01-01T00:00:00Z""#]),
                pick(&["2Gi", "1Gi", "1024Mi", "1Mi"]),
                pick(&modes),
                pick(&extras),
                pick(&["Available", "Pending"]),
            );
            let volume = Object::load(VOLUMES, &json(&text)).at_revision(number);
            informer.on_events(&[WatchEvent::Modified(Change::new(number, None, Some(volume)))]);
        }
        let text = format!(
            r#"{{"metadata":{{"name":"data","namespace":"default"}},"spec":{{
            "resources":{{"requests":{{"storage":"1Gi"}}}},"accessModes":[{}]{}{}}}}}"#,
            pick(&modes),
            pick(&extras),
            pick(&["", r#","selector":{"matchLabels":{"tier":"b"}}"#]),
        );
        let claim = Object::load(CLAIMS, &json(&text));
        let best = volumes::best_for(&claim, informer.objects().iter().cloned(), None, false);
        let candidates = super::claim::candidates(&informer, &claim).cloned();
        assert_eq!(volumes::best_for(&claim, candidates, None, false), best);
        found += usize::from(best.is_some());
    }
    assert!((150..300).contains(&found), "{found} claims found a volume");
}

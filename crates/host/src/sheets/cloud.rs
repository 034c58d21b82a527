//! The cloud panel: the cluster's cloud resources, their cost and their actions.

use orrery_cloud::tool::{AUTOSCALER, MANAGER};
use orrery_cloud::{Balancer, Calls, Cloud};
use orrery_cluster::Cluster;
use orrery_view::document::{Machines, Make};
use orrery_view::intent::Intent;
use orrery_view::pod::PodLook;
use orrery_view::sheet::{Block, Cell, Head, Press, runs};
use orrery_view::subject::{ObjectId, Subject};
use orrery_view::words::Lang;

const ROWS_MAX: usize = 100;

/// Returns the blocks of the cloud panel.
pub fn blocks(cluster: &Cluster, lang: Lang) -> Vec<Block> {
    let Some(cloud) = cluster.cloud() else {
        let begin = Intent::Begin(Make { machines: Machines::Cloud, ..Make::default() });
        let buttons = vec![(lang.cloud_begin().into(), Press::Send(begin))];
        return vec![Block::Head(Head {
            title: lang.cloud_none().into(),
            text: lang.cloud_none_hint().into(),
            buttons,
            ..Head::default()
        })];
    };
    let (price, cost) = cloud.total(cluster.now());
    let add =
        cloud.offers().take(1).map(|(name, _)| runs(lang.cloud_add(), format!("cloud add {name}")));
    let (title, text) = (lang.cloud_price(&price.to_string()), lang.cloud_spent(&cost.to_string()));
    let disks = cloud.disks().take(ROWS_MAX).map(|(name, it)| {
        let volume = Cell::to(name, ObjectId::new("PersistentVolume", "", name));
        vec![volume, Cell::of(format!("{}Gi", it.gib)), Cell::of(&it.zone), Cell::of(it.price())]
    });
    let balancers = cloud.balancers().into_iter().map(|it| balancer(cluster, it));
    let or = |none: &str, heads: &[&str], rows: Vec<_>| {
        if rows.is_empty() { Block::Note(none.into()) } else { Block::table(heads, rows) }
    };
    vec![
        Block::Head(Head { title, text, buttons: add.collect(), ..Head::default() }),
        Block::title(lang.cloud_instances(), "cloud instances"),
        instances(cluster, cloud, lang),
        Block::title(lang.cloud_balancers(), "cloud balancers"),
        or(
            lang.cloud_no_balancers(),
            &["SERVICE", "ADDRESS", "HEALTHY", "PER HOUR"],
            balancers.collect(),
        ),
        Block::title(lang.cloud_disks(), "cloud disks"),
        or(lang.cloud_no_disks(), &["VOLUME", "SIZE", "ZONE", "PER HOUR"], disks.collect()),
        Block::title(lang.cloud_programs(), ""),
        programs(cluster, lang),
        Block::title(lang.cloud_calls(), "cloud fail"),
        calls(cloud, lang),
    ]
}

/// Returns the state cell, and the verb and button label that toggle the state.
fn switch(is_on: bool, lang: Lang) -> (Cell, &'static str, &'static str) {
    match is_on {
        true => (Cell::State(PodLook::Ready, "running".into()), "stop", lang.cloud_stop()),
        false => (Cell::State(PodLook::Terminating, "stopped".into()), "start", lang.cloud_start()),
    }
}

fn instances(cluster: &Cluster, cloud: &Cloud, lang: Lang) -> Block {
    let places = cluster.places();
    let rows = cloud.instances().take(ROWS_MAX).map(|(name, it)| {
        let (state, verb, word) = switch(it.is_running(), lang);
        let mut buttons = vec![runs(word, format!("cloud {verb} {name}"))];
        if places.host(name).is_some_and(|host| !places.is_master(host)) {
            buttons.push(runs(lang.hand_delete(), format!("cloud delete {name}")));
        }
        let unroute = |_| runs(lang.cloud_unroute(), format!("cloud unroute {name}"));
        buttons.extend(cloud.route_to(name).map(unroute));
        let route = Cell::of(cloud.route_to(name).map_or("<none>", |it| it));
        vec![
            Cell::to(name, Subject::node(name)),
            state,
            Cell::of(&it.rented.zone),
            route,
            Cell::of(it.price()),
            Cell::Buttons(buttons),
        ]
    });
    Block::table(&["NAME", "STATE", "ZONE", "ROUTE", "PER HOUR", ""], rows.collect())
}

fn balancer(cluster: &Cluster, it: &Balancer) -> Vec<Cell> {
    let (namespace, name) = it.wanted.service.split_once('/').unwrap_or_default();
    let healthy = cluster.healthy_behind(it).len();
    let look = if healthy > 0 { PodLook::Ready } else { PodLook::Failed };
    vec![
        Cell::to(name, ObjectId::new("Service", namespace, name)),
        Cell::of(it.ip),
        Cell::State(look, format!("{healthy}/{}", it.wanted.nodes.len())),
        Cell::of(Balancer::PRICE),
    ]
}

fn programs(cluster: &Cluster, lang: Lang) -> Block {
    let rows = [(MANAGER, "manager"), (AUTOSCALER, "autoscaler")].map(|(program, short)| {
        let (state, verb, word) = switch(cluster.is_managed(program), lang);
        vec![
            Cell::of(program),
            state,
            Cell::Buttons(vec![runs(word, format!("cloud {short} {verb}"))]),
        ]
    });
    Block::table(&["NAME", "STATE", ""], rows.into())
}

fn calls(cloud: &Cloud, lang: Lang) -> Block {
    let rows = Calls::ALL.map(|(word, calls)| {
        let error = match calls {
            Calls::Instances => "insufficient capacity; try again later",
            Calls::Deletes => "internal error; try again later",
            _ => "quota exceeded; request an increase",
        };
        let (state, button) = match cloud.failure(calls) {
            Some(error) => (
                Cell::State(PodLook::Failed, error.to_string()),
                runs(lang.cloud_mend(), "cloud ok"),
            ),
            None => (
                Cell::State(PodLook::Ready, "ok".into()),
                runs(lang.cloud_fail(), format!("cloud fail {word} '{error}'")),
            ),
        };
        vec![Cell::of(word), state, Cell::Buttons(vec![button])]
    });
    Block::table(&["CALLS", "STATE", ""], rows.into())
}

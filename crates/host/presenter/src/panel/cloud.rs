//! The cloud panel: the cluster's cloud resources, their cost and their actions.

use orrery_cloud::tool::{AUTOSCALER, MANAGER};
use orrery_cloud::{Balancer, CallKind, Cloud};
use orrery_cluster::Cluster;
use orrery_i18n::{Lang, cluster, dashboards};
use orrery_ui_model::intent::Intent;
use orrery_ui_model::panel::{Block, ButtonAction, Cell, Headline, run_button};
use orrery_view::document::{NewCluster, Provisioning};
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{ObjectId, Subject};

const ROWS_MAX: usize = 100;

/// Returns the blocks of the cloud panel.
pub(super) fn blocks(cluster: &Cluster, lang: Lang) -> Vec<Block> {
    let Some(cloud) = cluster.cloud() else {
        let begin = Intent::CreateCluster(NewCluster {
            machines: Provisioning::Cloud,
            ..NewCluster::default()
        });
        let buttons = vec![(dashboards::CLOUD_NEW_CLUSTER[lang].into(), ButtonAction::Send(begin))];
        return vec![Block::Headline(Headline {
            title: dashboards::CLOUD_NONE[lang].into(),
            text: dashboards::CLOUD_NONE_HINT[lang].into(),
            buttons,
            ..Headline::default()
        })];
    };
    let (price, cost) = cloud.total(cluster.now());
    let add = cloud
        .available_workers()
        .take(1)
        .map(|(name, _)| run_button(dashboards::CLOUD_ADD[lang], format!("cloud add {name}")));
    let title = dashboards::cloud_price(&price.to_string()).plain(lang);
    let text = dashboards::cloud_spent(&cost.to_string()).plain(lang);
    let disks = cloud.disks().take(ROWS_MAX).map(|(name, it)| {
        let volume = Cell::link(name, ObjectId::new("PersistentVolume", "", name));
        vec![
            volume,
            Cell::text(format!("{}Gi", it.gib)),
            Cell::text(&it.zone),
            Cell::text(it.price()),
        ]
    });
    let balancers = cloud.balancers().into_iter().map(|it| balancer(cluster, it));
    let table_or_note = |none: &str, headers: &[&str], rows: Vec<_>| {
        if rows.is_empty() { Block::Note(none.into()) } else { Block::table(headers, rows) }
    };
    vec![
        Block::Headline(Headline { title, text, buttons: add.collect(), ..Headline::default() }),
        Block::title(dashboards::CLOUD_INSTANCES[lang], "cloud instances"),
        instances(cluster, cloud, lang),
        Block::title(dashboards::CLOUD_BALANCERS[lang], "cloud balancers"),
        table_or_note(
            dashboards::CLOUD_NO_BALANCERS[lang],
            &["SERVICE", "ADDRESS", "HEALTHY", "PER HOUR"],
            balancers.collect(),
        ),
        Block::title(dashboards::CLOUD_DISKS[lang], "cloud disks"),
        table_or_note(
            dashboards::CLOUD_NO_DISKS[lang],
            &["VOLUME", "SIZE", "ZONE", "PER HOUR"],
            disks.collect(),
        ),
        Block::title(dashboards::CLOUD_PROGRAMS[lang], ""),
        programs(cluster, lang),
        Block::title(dashboards::CLOUD_CALLS[lang], "cloud fail"),
        calls(cloud, lang),
    ]
}

/// Returns the state cell, and the verb and button label that toggle the state.
fn toggle(is_on: bool, lang: Lang) -> (Cell, &'static str, &'static str) {
    match is_on {
        true => (
            Cell::State(PodDisplayState::Ready, "running".into()),
            "stop",
            dashboards::CLOUD_STOP[lang],
        ),
        false => (
            Cell::State(PodDisplayState::Terminating, "stopped".into()),
            "start",
            dashboards::CLOUD_START[lang],
        ),
    }
}

fn instances(cluster: &Cluster, cloud: &Cloud, lang: Lang) -> Block {
    let topology = cluster.topology();
    let rows = cloud.instances().take(ROWS_MAX).map(|(name, it)| {
        let (state, verb, label) = toggle(it.is_running(), lang);
        let mut buttons = vec![run_button(label, format!("cloud {verb} {name}"))];
        if topology.host(name).is_some_and(|host| !topology.is_master(host)) {
            buttons.push(run_button(cluster::ACTION_DELETE[lang], format!("cloud delete {name}")));
        }
        let unroute =
            |_| run_button(dashboards::CLOUD_DELETE_ROUTE[lang], format!("cloud unroute {name}"));
        buttons.extend(cloud.route_to(name).map(unroute));
        let route = Cell::text(cloud.route_to(name).map_or("<none>", |it| it));
        vec![
            Cell::link(name, Subject::node(name)),
            state,
            Cell::text(&it.spec.zone),
            route,
            Cell::text(it.price()),
            Cell::Buttons(buttons),
        ]
    });
    Block::table(&["NAME", "STATE", "ZONE", "ROUTE", "PER HOUR", ""], rows.collect())
}

fn balancer(cluster: &Cluster, it: &Balancer) -> Vec<Cell> {
    let (namespace, name) = it.spec.service.split_once('/').unwrap_or_default();
    let healthy = cluster.healthy_behind(it).len();
    let display_state = if healthy > 0 { PodDisplayState::Ready } else { PodDisplayState::Failed };
    vec![
        Cell::link(name, ObjectId::new("Service", namespace, name)),
        Cell::text(it.ip),
        Cell::State(display_state, format!("{healthy}/{}", it.spec.nodes.len())),
        Cell::text(Balancer::PRICE),
    ]
}

fn programs(cluster: &Cluster, lang: Lang) -> Block {
    let rows = [(MANAGER, "manager"), (AUTOSCALER, "autoscaler")].map(|(program, short)| {
        let (state, verb, label) = toggle(cluster.is_managed(program), lang);
        vec![
            Cell::text(program),
            state,
            Cell::Buttons(vec![run_button(label, format!("cloud {short} {verb}"))]),
        ]
    });
    Block::table(&["NAME", "STATE", ""], rows.into())
}

fn calls(cloud: &Cloud, lang: Lang) -> Block {
    let rows = CallKind::ALL.map(|(name, calls)| {
        let error = match calls {
            CallKind::Instances => "insufficient capacity; try again later",
            CallKind::Deletes => "internal error; try again later",
            _ => "quota exceeded; request an increase",
        };
        let (state, button) = match cloud.failure(calls) {
            Some(error) => (
                Cell::State(PodDisplayState::Failed, error.to_string()),
                run_button(dashboards::CLOUD_CLEAR_FAULTS[lang], "cloud ok"),
            ),
            None => (
                Cell::State(PodDisplayState::Ready, "ok".into()),
                run_button(
                    dashboards::CLOUD_INJECT_FAULT[lang],
                    format!("cloud fail {name} '{error}'"),
                ),
            ),
        };
        vec![Cell::text(name), state, Cell::Buttons(vec![button])]
    });
    Block::table(&["CALLS", "STATE", ""], rows.into())
}

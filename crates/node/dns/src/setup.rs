//! Plugin setup: checks each directive against the support table, and reads the files it names.
//!
//! Models the setup.go of each plugin.

use std::net::{IpAddr, SocketAddr};

use super::corefile::{Block, Plugin, ReadFn, parse_error, zone_name};
use super::{Resolver, rewrite, template};
use orrery_api::{Str, parse_duration};
use orrery_sim::support::{Support, Table};

/// The support tables of CoreDNS.
pub const SUPPORT: &str = include_str!("coredns.support");
/// The plugins that a server block may have only once.
const SINGLE: [&str; 7] =
    ["cache", "errors", "health", "hosts", "kubernetes", "loop", "prometheus"];

/// Returns the log line for a part of the Corefile that has no effect here.
pub(crate) fn not_simulated(what: &str) -> String {
    format!("[WARNING] {what} is not simulated\n")
}

/// Checks a directive of `block`, and sets its zones. Adds what is not simulated to `warnings`.
pub(crate) fn set_up(
    plugin: &mut Plugin,
    block: &Block,
    read: ReadFn,
    warnings: &mut String,
) -> Result<(), String> {
    let name = plugin.name.clone();
    match Table::of(SUPPORT, "Corefile").support(&name) {
        None => Err(parse_error(&plugin.positions[0], &format!("Unknown directive '{name}'"))),
        Some(Support::Harmless) => Ok(()),
        Some(Support::NotSimulated) => {
            *warnings += &not_simulated(&format!("plugin/{name}"));
            Ok(())
        }
        Some(Support::Honored) => {
            let mut warn =
                |what: &str| *warnings += &not_simulated(&format!("plugin/{name}: {what}"));
            check_options(plugin, &mut warn)
                .and_then(|()| configure(plugin, block, read, &mut warn))
                .map_err(|error| format!("plugin/{name}: {error}"))
        }
    }
}

/// Checks that each line of the option block is known.
fn check_options(plugin: &Plugin, warn: &mut dyn FnMut(&str)) -> Result<(), String> {
    let table = Table::of(SUPPORT, &format!("Corefile {}", plugin.name));
    for (option, position) in plugin.options.iter().zip(&plugin.positions[1..]) {
        let name = option[0].as_str();
        let value = option.get(1).map_or("", Str::as_str);
        match table.support(name) {
            // The block of `rewrite` continues its arguments, and `hosts` has entries.
            _ if plugin.name == "rewrite" => {}
            None if plugin.name == "hosts" && (option.len() > 1 || name.contains('.')) => {}
            None => return Err(parse_error(position, &format!("unknown property '{name}'"))),
            Some(Support::NotSimulated) => warn(name),
            _ if name == "pods" && !matches!(value, "disabled" | "insecure" | "verified") => {
                return Err(format!(
                    "wrong value for pods: {value},  must be one of: disabled, verified, insecure"
                ));
            }
            _ if name == "lameduck" => _ = parse_duration(value)?,
            _ if name == "ttl"
                && plugin.name == "kubernetes"
                && !value.parse().is_ok_and(|ttl: u32| ttl <= 3600) =>
            {
                let message = format!("ttl must be in range [0, 3600]: {value}");
                return Err(parse_error(position, &message));
            }
            _ => {}
        }
    }
    Ok(())
}

fn configure(
    plugin: &mut Plugin,
    block: &Block,
    read: ReadFn,
    warn: &mut dyn FnMut(&str),
) -> Result<(), String> {
    let name = plugin.name.clone();
    let args = plugin.args.clone();
    if SINGLE.contains(&name.as_str()) && block.plugins.iter().any(|other| other.name == name) {
        return Err("this plugin can only be used once per Server Block".to_owned());
    }
    let zones = match (name.as_str(), &args[..]) {
        ("forward", [zone, upstreams @ ..]) if !upstreams.is_empty() => {
            plugin.args = addresses(upstreams, read)?;
            std::slice::from_ref(zone)
        }
        ("hosts", [file, zones @ ..]) => {
            for (_, text) in read(file) {
                let lines = text.lines().map(|line| line.split('#').next().unwrap_or_default());
                let entries = lines.map(|it| it.split_whitespace().map(Str::from).collect());
                plugin.options.extend(entries.filter(|entry: &Vec<Str>| entry.len() > 1));
            }
            zones
        }
        ("template", [_, _, zones @ ..]) => {
            template::check(plugin, warn)?;
            zones
        }
        ("forward" | "template", _) | ("loop", [_, ..]) => {
            let last = args.last().unwrap_or(&name);
            let message = format!("Wrong argument count or unexpected line ending after '{last}'");
            return Err(parse_error(&plugin.positions[0], &message));
        }
        ("rewrite", _) => {
            plugin.args.extend(std::mem::take(&mut plugin.options).concat());
            return rewrite::check(&plugin.args, warn);
        }
        ("log", [zones @ .., format]) if format.contains('{') => {
            if format != "{common}" {
                warn("a custom format");
            }
            zones
        }
        ("cache", [ttl, zones @ ..]) if ttl.parse::<u32>().is_ok() => zones,
        ("reload", [interval, ..]) => return parse_duration(interval).map(drop),
        (_, zones) => zones,
    };
    plugin.zones = match zones {
        [] => block.keys.iter().map(|(zone, _)| zone.clone()).collect(),
        zones => zones.iter().map(|zone| zone_name(zone)).collect(),
    };
    Ok(())
}

/// Returns the `IP:PORT` of each upstream, which is an address or a file like `/etc/resolv.conf`.
fn addresses(upstreams: &[Str], read: ReadFn) -> Result<Vec<Str>, String> {
    let mut all = Vec::new();
    for upstream in upstreams {
        let (scheme, host) = upstream.split_once("://").unwrap_or(("dns", upstream));
        let port = if scheme == "dns" { 53 } else { 853 };
        let with_port = |ip: IpAddr| SocketAddr::new(ip, port);
        if let Ok(address) = host.parse().or_else(|_| host.parse().map(with_port)) {
            all.push(address);
            continue;
        }
        let (_, text) =
            read(host).pop().ok_or_else(|| format!("not an IP address or file: \"{upstream}\""))?;
        all.extend(Resolver::parse(&text).servers.into_iter().map(|ip| with_port(ip.into())));
    }
    match all.len() {
        0 => Err("no nameservers found".to_owned()),
        count @ 16.. => Err(format!("more than 15 TOs configured: {count}")),
        _ => Ok(all.iter().map(|address| address.to_string().into()).collect()),
    }
}

//! `ip`: lists a machine's devices, addresses, routes, neighbors and network namespaces.
//!
//! Models iproute2 6.1 over the [`Links`] of the machine's pod network.

use super::links::{Link, Links, Route};
use super::network::SUPPORT;
use super::{MachineContext, ToolResult};
use orrery_api::Value;
use orrery_sim::support::{Support, Table};
use std::net::Ipv4Addr;

const USAGE: &str = "Usage: ip [ OPTIONS ] OBJECT { COMMAND | help }\n";

/// The options, by their full names.
struct Options(Vec<&'static str>);

impl Options {
    fn has(&self, name: &str) -> bool {
        self.0.contains(&name)
    }

    fn json(&self, items: Vec<Value>) -> String {
        let all = Value::from(items);
        (if self.has("pretty") { all.to_json_pretty() } else { all.to_json() }) + "\n"
    }
}

/// Returns the name of a table that starts with `typed`, or else the refusal.
fn complete(table: &str, typed: &str, unknown: ToolResult) -> Result<&'static str, ToolResult> {
    let is_prefix = |name: &str| !typed.is_empty() && name.starts_with(typed);
    // `-b` is short for `-batch`.
    let is_match =
        |names: &str| names.split('|').any(is_prefix) && (typed, names) != ("b", "brief");
    let entry = Table::of(SUPPORT, table).entries().find(|it| is_match(it.names)).ok_or(unknown)?;
    match entry.support {
        Support::NotSimulated if table == "ip" => {
            Err(ToolResult::not_simulated(&format!("ip: -{typed}")))
        }
        Support::NotSimulated => Err(ToolResult::not_simulated(&format!("ip {}", entry.name()))),
        _ => Ok(entry.name()),
    }
}

/// Runs `ip [OPTIONS] OBJECT [show|get] [SELECTOR]...`.
pub(super) fn ip(args: &[&str], ctx: &MachineContext<'_>) -> Result<ToolResult, ToolResult> {
    let (flags, args) = args.split_at(args.iter().take_while(|it| it.starts_with('-')).count());
    let mut options = Options(Vec::new());
    for flag in flags {
        let unknown = format!("Option \"{flag}\" is unknown, try \"ip -help\".\n");
        let name = flag.trim_start_matches('-').split('=').next().unwrap_or_default();
        options.0.push(complete("ip", name, ToolResult::failed(255, unknown))?);
    }
    if options.has("Version") {
        return Ok(ToolResult::stdout("ip utility, iproute2-6.1.0, libbpf 1.1.2\n"));
    }
    let (object, args) = args.split_first().ok_or_else(|| ToolResult::failed(255, USAGE))?;
    let unknown = format!("Object \"{object}\" is unknown, try \"ip help\".\n");
    let object = complete("ip objects", object, ToolResult::failed(1, unknown))?;
    let (verb, selectors) = args.split_first().map_or(("show", args), |(verb, rest)| (*verb, rest));
    // For `link`, `s` is short for `set`.
    let is_show = ["show", "list", "lst"].iter().any(|it| it.starts_with(verb))
        && (object, verb) != ("link", "s");
    let links = Links::of(ctx);
    let text = match (object, selectors) {
        ("route", [to] | ["to", to]) if "get".starts_with(verb) && !options.has("json") => {
            route_to(to, &links, ctx)?
        }
        _ if !is_show => return Err(ToolResult::not_simulated(&format!("ip {object} {verb}"))),
        ("address" | "link", _) => devices(object == "address", selectors, &options, &links)?,
        ("route", _) => routes(selectors, &options, &links)?,
        ("neighbor", []) if !options.has("json") => links.neighbors.concat(),
        ("netns", []) if !options.has("json") => links.namespaces.concat(),
        _ => return Err(ToolResult::not_simulated(&format!("ip {object}: this form"))),
    };
    Ok(ToolResult::stdout(text))
}

fn unsupported(selector: &str) -> ToolResult {
    ToolResult::not_simulated(&format!("ip: the selector {selector}"))
}

/// Runs `ip address show` or `ip link show`.
fn devices(
    has_addresses: bool,
    mut selectors: &[&str],
    options: &Options,
    links: &Links,
) -> Result<String, ToolResult> {
    let mut found: Vec<&Link> = links.devices.iter().collect();
    while let Some((first, rest)) = selectors.split_first() {
        selectors = rest.get(1..).unwrap_or_default();
        match (*first, rest.first().copied()) {
            ("type", Some(kind)) => found.retain(|it| it.kind == kind),
            ("master", Some(bridge)) => found.retain(|it| it.master == bridge),
            ("scope", Some(scope)) => {
                found.retain(|it| it.address.is_some() && it.scope() == scope)
            }
            ("up", _) => selectors = rest,
            ("to" | "label" | "vrf" | "group" | "nomaster" | "permanent" | "dynamic", _) => {
                return Err(unsupported(first));
            }
            (word, next) => {
                let name = if word == "dev" { next.unwrap_or_default() } else { word };
                selectors = if word == "dev" { selectors } else { rest };
                if links.devices.iter().all(|it| it.name != name) {
                    let text = format!("Device \"{name}\" does not exist.\n");
                    return Err(ToolResult::failed(1, text));
                }
                found.retain(|it| it.name == name);
            }
        }
    }
    let is_ipv4 = options.has("4");
    found.retain(|it| !(has_addresses && is_ipv4) || it.address.is_some());
    if options.has("json") {
        return Ok(options.json(found.iter().map(|it| device_json(it, has_addresses)).collect()));
    }
    Ok(found.iter().map(|it| device_text(it, has_addresses, options)).collect())
}

fn device_text(link: &Link, has_addresses: bool, options: &Options) -> String {
    let Link { index, name, mac, mtu, flags, state, .. } = link;
    let full_name = format!("{name}{}", link.peer);
    let has_ipv6 = name == "lo" && !options.has("4");
    let cidr = link.address.map(|(ip, length)| format!("{ip}/{length}"));
    if options.has("brief") {
        let rest = match has_addresses {
            true => cidr
                .iter()
                .map(String::as_str)
                .chain(has_ipv6.then_some("::1/128"))
                .map(|it| format!("{it} "))
                .collect(),
            false => format!("{mac} <{flags}> "),
        };
        return format!("{full_name:<16} {state:<14} {rest}\n");
    }
    let master =
        if link.master.is_empty() { String::new() } else { format!("master {} ", link.master) };
    let mode = if has_addresses { "" } else { "mode DEFAULT " };
    let (kind, broadcast) = match link.kind {
        "loopback" => ("loopback", "00:00:00:00:00:00"),
        "ipip" => ("ipip", "0.0.0.0"),
        _ => ("ether", "ff:ff:ff:ff:ff:ff"),
    };
    let head = format!(
        "{index}: {full_name}: <{flags}> mtu {mtu} qdisc noqueue {master}state {state} {mode}group \
         default qlen 1000"
    );
    let hardware = format!("    link/{kind} {mac} brd {broadcast}{}", link.namespace);
    const LIFETIME: &str = "       valid_lft forever preferred_lft forever";
    let ipv4 = cidr.map(|cidr| format!("inet {cidr} scope {} {name}", link.scope()));
    let addresses =
        ipv4.into_iter().chain(has_ipv6.then(|| "inet6 ::1/128 scope host ".to_owned()));
    match (has_addresses, options.has("oneline")) {
        (false, true) => format!("{head}\\{hardware}\n"),
        (false, false) => format!("{head}\n{hardware}\n"),
        (true, true) => {
            addresses.map(|it| format!("{index}: {name}    {it}\\{LIFETIME}\n")).collect()
        }
        (true, false) => {
            let hardware = if options.has("4") { String::new() } else { hardware + "\n" };
            let addresses: String = addresses.map(|it| format!("    {it}\n{LIFETIME}\n")).collect();
            format!("{head}\n{hardware}{addresses}")
        }
    }
}

fn device_json(link: &Link, has_addresses: bool) -> Value {
    let mut value = Value::map([
        ("address", link.mac.as_str().into()),
        ("flags", link.flags.split(',').map(Value::from).collect()),
        ("ifindex", Value::Int(link.index.into())),
        ("ifname", link.name.as_str().into()),
        ("mtu", Value::Int(link.mtu.into())),
        ("operstate", link.state.into()),
    ]);
    let address = |(ip, length): (Ipv4Addr, u8)| {
        Value::map([
            ("family", "inet".into()),
            ("label", link.name.as_str().into()),
            ("local", ip.to_string().into()),
            ("prefixlen", Value::Int(length.into())),
            ("scope", link.scope().into()),
        ])
    };
    if has_addresses {
        *value.entry("addr_info") = link.address.map(address).into_iter().collect();
    }
    value
}

/// Runs `ip route show`. Like the real one, it omits the device that a selector names.
fn routes(mut selectors: &[&str], options: &Options, links: &Links) -> Result<String, ToolResult> {
    let mut found: Vec<&Route> = links.routes.iter().collect();
    let mut shows_device = true;
    while !selectors.is_empty() {
        selectors = match selectors {
            ["table", "main", rest @ ..] | ["to" | "exact", rest @ ..] => rest,
            ["dev", name, rest @ ..] => {
                if links.devices.iter().all(|it| it.name != *name) {
                    return Err(ToolResult::failed(1, format!("Cannot find device \"{name}\"\n")));
                }
                found.retain(|it| it.device == *name);
                shows_device = false;
                rest
            }
            [to, rest @ ..] if *to == "default" || to.starts_with(|c: char| c.is_ascii_digit()) => {
                let to = if *to == "0.0.0.0/0" { "default" } else { to.trim_end_matches("/32") };
                found.retain(|it| it.destination() == to);
                rest
            }
            _ => return Err(unsupported(selectors[0])),
        };
    }
    if options.has("json") {
        let json = |it: &&Route| {
            let mut value =
                Value::map([("dev", it.device.as_str().into()), ("dst", it.destination().into())]);
            it.via.into_iter().for_each(|via| *value.entry("gateway") = via.to_string().into());
            value
        };
        return Ok(options.json(found.iter().map(json).collect()));
    }
    let line = |it: &&Route| {
        let device = if shows_device { format!("dev {} ", it.device) } else { String::new() };
        format!("{} {}{device}{}\n", it.destination(), it.via_text(), it.rest)
    };
    Ok(found.iter().map(line).collect())
}

/// Runs `ip route get`, which prints the most specific route to an address.
fn route_to(text: &str, links: &Links, ctx: &MachineContext<'_>) -> Result<String, ToolResult> {
    // Missing octets are zero, as in `ip route get 1`.
    let padded = text.to_owned() + &".0".repeat(3usize.saturating_sub(text.matches('.').count()));
    let to: Ipv4Addr = padded.parse().map_err(|_| {
        ToolResult::failed(
            1,
            format!("Error: any valid prefix is expected rather than \"{text}\".\n"),
        )
    })?;
    let address = |link: &Link| link.address.map(|(ip, _)| ip);
    if to.is_loopback() || links.devices.iter().any(|it| address(it) == Some(to)) {
        return Ok(format!("local {to} dev lo src {to} uid 0 \n    cache <local> \n"));
    }
    let route = links.routes.iter().filter(|it| it.contains(to)).max_by_key(|it| it.length);
    let route = route.unwrap_or(&links.routes[0]);
    let source = links.devices.iter().find(|it| it.name == route.device).and_then(address);
    let source = source.map_or(ctx.ip.to_string(), |ip| ip.to_string());
    Ok(format!("{to} {}dev {} src {source} uid 0 \n    cache \n", route.via_text(), route.device))
}

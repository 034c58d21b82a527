//! `etcdctl member`: helpers shared by the membership commands. Models
//! etcdctl/ctlv3/command/member_command.go.

pub mod add;
pub mod list;
pub mod promote;
pub mod remove;
pub mod update;

use std::sync::Arc;

use super::command::Format;
use super::replay::{Flow, Header, Next, StepContext, bad_args, failed};
use super::{json, print};
use orrery_api::quote;
use orrery_cli_runtime::flags::Flag;
use orrery_etcd::MemberInfo;
use orrery_etcd::initial_cluster::url_error;
use orrery_etcd::rpc::Text;
use orrery_sim::Address;

pub const PEER_URLS: Flag = Flag::text("peer-urls", "Comma separated peer URLs for the member.");

/// Parses a hexadecimal member ID.
pub fn parse_member_id(text: &str) -> Flow<u64> {
    match u64::from_str_radix(text, 16) {
        Ok(id) => Ok(id),
        Err(_) => {
            let reason = format!("strconv.ParseUint: parsing {}: invalid syntax", quote(text));
            bad_args(format!("bad member ID arg ({reason}), expecting ID in Hex"))
        }
    }
}

/// Parses `--peer-urls` and resolves the first URL.
pub fn peer_urls(ctx: &StepContext<'_>) -> Flow<(Vec<Text>, Option<Address>)> {
    let given = ctx.env.flags.text("peer-urls");
    if given.is_empty() {
        return bad_args("member peer urls not provided");
    }
    let urls: Vec<Text> = given.split(',').map(Text::from).collect();
    if let Some(reason) = urls.iter().find_map(|url| url_error(url)) {
        return Err(failed(reason));
    }
    let address = ctx.env.hosts.resolve(&urls[0], None);
    Ok((urls, address))
}

/// Prints the result of a membership change.
pub fn print_member_change(
    ctx: &mut StepContext<'_>,
    header: &Header,
    text: String,
    members: &[Arc<MemberInfo>],
    added: Option<u64>,
) -> Flow<Next> {
    print::reject_fields_and_table(ctx)?;
    if ctx.env.format == Format::Json {
        let mut output = json::with_header(header);
        if let Some(added) = members.iter().find(|member| Some(member.id) == added) {
            output = output.raw("member", json::member(added));
        }
        let members: Vec<String> = members.iter().map(|member| json::member(member)).collect();
        ctx.print(output.raw("members", json::list(&members)).line());
    } else {
        ctx.println(text);
    }
    Ok(Next::Exit(0))
}

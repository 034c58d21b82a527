//! The subcommands of agnhost that serve nothing: they report on their own container, write a log
//! or make a call.
//!
//! Models test/images/agnhost. Departure: `inclusterclient` does not log the hash of its token.

use super::mounttest;
use crate::launch::{done, failed};
use crate::view::View;
use orrery_api::Str;
use orrery_sim::support::Table;
use orrery_sim::{Printout, declined, wrap};
use orrery_userland::ProgramState;
use orrery_userland::files::Files;
use orrery_userland::getopt::{Args, Flags, Style};

const SUPPORT: &str = include_str!("local.support");
/// The start of every script. A Go program exits on SIGTERM, and `klog` logs as its namesake does.
const PRELUDE: &str = r#"trap 'exit 2' TERM
klog() { echo "$1$(date '+%m%d %H:%M:%S').000000       1 $2] $3" >&2; }
"#;
/// Logs `$1` requests, `$2` seconds apart.
const GENERATE_LOGS: &str = r#"pick() { shift $((RANDOM % 3)); word=$1; }
id=0
while [ $id -lt $1 ]; do
  pick GET POST PUT; line="$id $word"
  pick kube-system default ns; line="$line /api/v1/namespaces/$word/pods/"
  pick b7x qz4 m2kd
  klog I logs_generator.go:76 "$line$word $((200 + RANDOM % 400))"
  id=$((id + 1)); sleep $2
done"#;
/// Calls the apiserver every `$1` seconds.
const POLL_HEALTH: &str = r#"klog I main.go:61 started
dir=/var/run/secrets/kubernetes.io/serviceaccount
[ -f $dir/token ] || { echo "err: open $dir/token: no such file or directory" >&2; exit 1; }
while sleep $1; do
  klog I main.go:80 'calling /healthz'
  curl -sf -o /dev/null --cacert $dir/ca.crt -H "Authorization: Bearer $(cat $dir/token)" \
    https://$KUBERNETES_SERVICE_HOST/healthz || klog E main.go:83 status=failed
done"#;

/// Connects to host `$1` and port `$2` with the further flags of `nc`, and names the failure.
const CONNECT: &str = r#"host=$1 port=$2 data=$3; shift 3
out=$(echo "$data" | nc -v "$@" "$host" "$port" 2>&1)
case $out in
  *open*) exit 0 ;;
  *'bad address'*) echo "DNS: lookup $host: no such host" ;;
  *refused*) echo REFUSED ;;
  *'No route'*) echo "OTHER: dial $host:$port: connect: no route to host" ;;
  *) echo TIMEOUT ;;
esac >&2
exit 1"#;

/// Runs a script with these arguments as the rest of a subcommand.
pub(crate) fn run_script(script: &str, args: &[&str]) -> ProgramState {
    let script = [PRELUDE, script].concat();
    let shell = ["sh", "-c", &script, "agnhost"];
    ProgramState::Exec(shell.iter().chain(args).copied().map(Str::from).collect())
}

/// Returns the value of an integer flag, or pflag's error.
pub(crate) fn integer(args: &Args<'_>, name: &str, default: i64) -> Result<i64, Printout> {
    let invalid = |text| format!("invalid argument \"{text}\" for \"--{name}\" flag").into();
    args.value(name).map_or(Ok(default), |text| text.parse().map_err(|_| invalid(text)))
}

/// Starts `agnhost SUBCOMMAND`. Returns `None` if the subcommand is not one of these.
pub(crate) fn start(view: &mut View<'_>, argv: &[Str]) -> Option<ProgramState> {
    let program = format!("agnhost {}", argv.get(1)?);
    let tables = [Table::find(SUPPORT, &program)?, Table::of(SUPPORT, "agnhost etc-hosts")];
    let words: Vec<&str> = argv[2..].iter().map(Str::as_str).collect();
    let args = Flags::new(&program, &tables, Style::Pflag).parse(&words);
    let state = args.map_err(|error| error.message).and_then(|args| run(view, argv, &args));
    Some(state.unwrap_or_else(|message| failed(1, wrap!(message, "Error: {message}\n"))))
}

fn run(view: &mut View<'_>, argv: &[Str], args: &Args<'_>) -> Result<ProgramState, Printout> {
    let read = |path: &str| {
        let text = view.entry(path).and_then(|entry| entry.kind.read());
        text.map_err(|error| wrap!(error, "open {path}: {}", error.to_lowercase()))
    };
    let resolver_line = |keyword: &str| -> Result<_, Printout> {
        let text = read("/etc/resolv.conf")?;
        let values = text.lines().find_map(|line| line.strip_prefix(keyword));
        Ok(values.ok_or("Could not find DNS search list!")?.replace(' ', ","))
    };
    let line = match argv[1].as_str() {
        "entrypoint-tester" => format!("[{}]", argv.join(" ")),
        "connect" => return connect(args),
        _ if !args.operands.is_empty() => {
            return Err(
                format!("accepts at most 0 arg(s), received {}", args.operands.len()).into()
            );
        }
        "mounttest" => return mounttest::run(view, args),
        "logs-generator" => return generate_logs(args),
        "inclusterclient" => {
            let seconds = integer(args, "poll-interval", 30)?;
            let seconds = if seconds > 0 { &seconds.to_string() } else { "infinity" };
            return Ok(run_script(POLL_HEALTH, &[seconds]));
        }
        "etc-hosts" => read("/etc/hosts")?.to_string(),
        "dns-suffix" => resolver_line("search ")?,
        "dns-server-list" => resolver_line("nameserver ")?,
        _ => return Ok(effective_uid(view, false)),
    };
    Ok(done(0, line + "\n"))
}

fn connect(args: &Args<'_>) -> Result<ProgramState, Printout> {
    let [address] = args.operands[..] else {
        return Err(format!("accepts 1 arg(s), received {}", args.operands.len()).into());
    };
    let Some((host, port)) = address.rsplit_once(':') else {
        return Ok(failed(1, format!("UNKNOWN: address {address}: missing port in address\n")));
    };
    let timeout = orrery_api::parse_duration(args.value("timeout").unwrap_or("0s"))?;
    let wait = format!("-w{}", timeout.as_millis().div_ceil(1000));
    let mode = match args.value("protocol").unwrap_or("tcp") {
        "" | "tcp" => "-z",
        "udp" => "-u",
        other => return Err(declined!("the protocol {other} is not simulated")),
    };
    let all = [host, port, args.value("udp-data").unwrap_or("hostname"), mode, &wait];
    Ok(run_script(CONNECT, &all[..all.len() - usize::from(timeout.is_zero())]))
}

fn generate_logs(args: &Args<'_>) -> Result<ProgramState, Printout> {
    let lines = integer(args, "t", 0)?;
    if lines <= 0 {
        return Ok(failed(255, format!("Invalid total number of lines: {lines}\n")));
    }
    let duration = orrery_api::parse_duration(args.value("d").unwrap_or("0s"))?;
    if duration.as_micros() == 0 {
        return Ok(failed(255, "Invalid duration: 0s\n"));
    }
    let millis = (duration.as_millis() as u64 / lines.unsigned_abs()).max(1);
    let pause = format!("{}.{:03}", millis / 1000, millis % 1000);
    Ok(run_script(GENERATE_LOGS, &[&lines.to_string(), &pause]))
}

/// Prints the effective UID. That of a setuid program is root's, unless the container forbids
/// privilege escalation.
pub(crate) fn effective_uid(view: &View<'_>, is_setuid: bool) -> ProgramState {
    let status = view.entry("/proc/self/status").and_then(|entry| entry.kind.read());
    let escalates = is_setuid && status.is_ok_and(|text| text.contains("NoNewPrivs:\t0"));
    let uid = if escalates { 0 } else { view.container().config.place.uid };
    done(0, format!("Effective uid: {uid}\n"))
}

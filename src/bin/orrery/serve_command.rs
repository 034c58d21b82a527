//! `orrery serve`: its flags, its startup message, and the directives on stdin.

use std::io::BufRead;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use clap::{Args, value_parser};
use orrery::serve::{ControlHandle, Options, Server, Setup};
use orrery::sim::Time;

use crate::environment::{cache_dir, set_kubeconfig};
use orrery_repository::platform::Platform;

const NOTES: &str = "\
Simulated time follows the wall clock. Lines typed on stdin are executed as script directives, such
as: power off master-1, isolate node-2, stop kube-scheduler master-1. Press Ctrl-C to stop.";

/// Serve a cluster to kubectl and other real clients
#[derive(Args)]
#[command(after_help = NOTES)]
pub(crate) struct Flags {
    /// Manifests to apply at startup
    #[arg(value_name = "FILE")]
    files: Vec<PathBuf>,
    /// The listen address
    #[arg(long, value_name = "IP", default_value_t = Options::default().address)]
    address: IpAddr,
    /// The HTTPS port; 0 picks a free one
    #[arg(long, value_name = "N", default_value_t = Options::default().https_port)]
    port: u16,
    /// The plain HTTP port; 0 picks a free one
    #[arg(long, value_name = "N", default_value_t = Options::default().http_port)]
    http_port: u16,
    /// Simulated seconds per second, from 0.001 to 1000
    #[arg(long = "speed", value_name = "X", default_value = "1", value_parser = speed)]
    speed_thousandths: u32,
    /// The number of masters: 1, 3 or 5
    #[arg(long, value_name = "N", default_value_t = Options::default().masters)]
    #[arg(value_parser = masters)]
    masters: u8,
    /// The number of workers, at most 500
    #[arg(long, value_name = "N", default_value_t = Options::default().workers)]
    #[arg(value_parser = value_parser!(u16).range(0..=500))]
    workers: u16,
    /// Spread the workers over this many zones, at most 26
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(0..=26))]
    zones: Option<u8>,
    /// Install an add-on, such as csi-disk or metrics-server; repeatable
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    addon: Vec<String>,
    /// A further host name or address for the certificate; repeatable
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    tls_san: Vec<String>,
    /// The random seed
    #[arg(long, value_name = "N", default_value_t = Options::default().seed)]
    seed: u64,
    /// The kubeconfig to write [default: orrery/kubeconfig in the cache directory]
    #[arg(long, value_name = "FILE")]
    kubeconfig: Option<PathBuf>,
}

impl Flags {
    /// Reads the manifests, and returns the server's configuration.
    fn configuration(self) -> Result<(Options, Setup), String> {
        let options = Options {
            address: self.address,
            https_port: self.port,
            http_port: self.http_port,
            speed_thousandths: self.speed_thousandths,
            masters: self.masters,
            workers: self.workers,
            seed: self.seed,
            kubeconfig: self.kubeconfig.unwrap_or_else(default_kubeconfig),
            manifests: self.files.iter().map(|it| read_manifest(it)).collect::<Result<_, _>>()?,
        };
        let mut setup = Setup::default();
        setup.zones = self.zones.unwrap_or(0);
        setup.addons = self.addon;
        setup.alt_names = self.tls_san;
        Ok((options, setup))
    }
}

/// Runs `orrery serve [FLAG...] [FILE...]`.
pub(crate) fn serve(flags: Flags) -> crate::CommandResult {
    let (options, setup) = flags.configuration()?;
    let server = Server::start_with(&options, &setup, now())?;
    print!("{}", server.screen());
    print_banner(&options, &server);
    let control = server.control();
    #[expect(clippy::disallowed_methods, reason = "stdin blocks, and the cluster must not")]
    std::thread::spawn(move || execute_stdin(&control));
    server.run(&AtomicBool::new(false));
    Ok(true)
}

/// Executes each line of stdin as a script directive.
fn execute_stdin(control: &ControlHandle) {
    for line in std::io::stdin().lock().split(b'\n') {
        let line = match line {
            Ok(line) => line,
            Err(error) => {
                eprintln!("cannot read further directives: {error}");
                return;
            }
        };
        let result = match str::from_utf8(line.strip_suffix(b"\r").unwrap_or(&line)) {
            Ok("") => Ok(()),
            Ok(directive) => control.execute(directive),
            Err(_) => Err(format!("this directive is not UTF-8: {}", line.escape_ascii())),
        };
        if let Err(error) = result {
            eprintln!("{error}");
        }
    }
}

fn masters(text: &str) -> Result<u8, &'static str> {
    text.parse().ok().filter(|count| [1, 3, 5].contains(count)).ok_or("expected 1, 3 or 5")
}

fn speed(text: &str) -> Result<u32, &'static str> {
    parse_thousandths(text).ok_or("expected a number from 0.001 to 1000")
}

/// Parses a number such as `2` or `0.5`, above 0 and at most 1000, into thousandths.
fn parse_thousandths(text: &str) -> Option<u32> {
    let (integer, fraction) = text.split_once('.').unwrap_or((text, "0"));
    let digits: String = fraction.chars().chain("000".chars()).take(3).collect();
    let speed =
        integer.parse::<u32>().ok()?.checked_mul(1000)?.checked_add(digits.parse().ok()?)?;
    (1..=1_000_000).contains(&speed).then_some(speed)
}

/// Reads a manifest. Returns a file name that is safe in the simulated shell, and the content.
fn read_manifest(path: &Path) -> Result<(String, String), String> {
    let text = super::read_text(path)?;
    let name = path.file_name().unwrap_or(path.as_os_str()).to_string_lossy();
    let sanitize = |c: char| if c.is_ascii_alphanumeric() || "-_.".contains(c) { c } else { '-' };
    Ok((name.chars().map(sanitize).collect(), text))
}

fn default_kubeconfig() -> PathBuf {
    cache_dir(std::env::var_os).unwrap_or_else(std::env::temp_dir).join("orrery").join("kubeconfig")
}

fn print_banner(options: &Options, server: &Server) {
    let (https, http) = server.addresses();
    let Options { masters, workers, .. } = options;
    let integer = options.speed_thousandths / 1000;
    let fraction = options.speed_thousandths % 1000;
    let speed = match fraction {
        0 => integer.to_string(),
        fraction => format!("{integer}.{fraction:03}").trim_end_matches('0').to_owned(),
    };
    println!("Serving a cluster of {masters} masters and {workers} workers at speed {speed}.");
    if options.address.is_loopback() {
        println!("  https://{https}  with the certificate in the kubeconfig");
        println!("  http://{http}   as kubernetes-admin, without credentials");
        println!("Both are reachable from this machine only.");
    } else {
        println!("  https://{https}  with the certificate in the kubeconfig");
        println!("  http://{http}   as system:anonymous");
        println!("Both are open to any client that can reach {}.", options.address);
    }
    println!();
    for command in set_kubeconfig(Platform::HOST, &options.kubeconfig.to_string_lossy()) {
        println!("  {command}");
    }
    println!("  kubectl get nodes");
}

/// Returns the wall-clock time.
#[expect(clippy::disallowed_types, reason = "a served cluster starts at the real time")]
fn now() -> Time {
    let since = std::time::SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
    Time::from_secs(since.as_secs())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::args::{self, Command};

    #[test]
    fn lists_add_up_and_the_last_of_any_other_flag_counts() {
        let line = "serve --address=::1 --port 1 --port=2 --http-port 3 --speed 0.25 --masters 05 \
            --workers 0 --zones 0 --zones 26 --addon a,b --addon=c --tls-san d --tls-san e,f \
            --seed 18446744073709551615 --kubeconfig --k";
        let (command, _) = args::parse(line.split(' ').map(Into::into).collect()).unwrap();
        let Command::Serve(flags) = command else { panic!("{line}") };
        let (options, setup) = flags.configuration().unwrap();
        let expected = Options {
            address: "::1".parse().unwrap(),
            https_port: 2,
            http_port: 3,
            speed_thousandths: 250,
            masters: 5,
            workers: 0,
            seed: u64::MAX,
            kubeconfig: "--k".into(),
            manifests: Vec::new(),
        };
        assert_eq!(format!("{options:?}"), format!("{expected:?}"));
        assert_eq!(setup.zones, 26);
        assert_eq!(setup.addons, ["a", "b", "c"]);
        assert_eq!(setup.alt_names, ["d", "e", "f"]);
    }
}

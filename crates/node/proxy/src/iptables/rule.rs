//! iptables rules: matches and targets.
//!
//! Models the matches and targets of iptables 1.8.9 that kube-proxy uses, as `iptables-save` and
//! `iptables -L -n` print them.

use std::fmt;
use std::sync::OnceLock;

use orrery_api::Str;
use orrery_cidr::Cidr;
use orrery_network::Protocol;

/// A rule in a chain.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Rule {
    /// The source range (`-s`); the flag negates the match.
    pub from: Option<(Cidr, bool)>,
    /// The destination range (`-d`).
    pub to: Option<Cidr>,
    /// The protocol (`-p`).
    pub protocol: Option<Protocol>,
    /// The match extensions (`-m`), in evaluation order.
    pub matches: Vec<Match>,
    /// The target (`-j`).
    pub target: Target,
    /// The printed form, cached on first use.
    pub printed: Printed,
}

/// The cached text of a rule, shared by all packets that match it. It is derived from the rule, so
/// equality ignores it.
#[derive(Clone, Debug, Default)]
pub struct Printed(OnceLock<Str>);

impl PartialEq for Printed {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// An iptables match extension.
#[derive(Clone, PartialEq, Debug)]
pub enum Match {
    /// `-m comment`: always matches.
    Comment(Str),
    /// `-m conntrack --ctstate`: the connection tracking state.
    State {
        /// The comma-separated states.
        states: &'static str,
        /// Whether the match is negated.
        is_not: bool,
    },
    /// `-m tcp`, `-m udp` and so on, with an optional destination port.
    Header(Protocol, Option<u16>),
    /// `-m addrtype`: the source or destination address is local to the node.
    Local(Side),
    /// `-m mark`: the masquerade mark is set (`true`) or clear (`false`).
    Marked(bool),
    /// `-m statistic --mode random`: the probability, in units of 2⁻³¹.
    Chance(u32),
    /// `-m recent --rcheck`: the source was recorded in the named list within the given seconds.
    Known(Str, u32),
    /// `-m recent --set`: always matches, and records the source in the named list.
    Learn(Str),
    /// `-m nfacct`: always matches; names a packet counter.
    Counted(&'static str),
}

/// The address of a packet that a match tests.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Side {
    /// The source.
    From,
    /// The destination.
    To,
}

/// The target of a rule.
#[derive(Clone, PartialEq, Debug, Default)]
pub enum Target {
    /// No target.
    #[default]
    None,
    /// A jump to another chain, which returns if that chain reaches no verdict.
    Chain(Str),
    /// `ACCEPT`: the packet passes this table.
    Accept,
    /// `DROP`.
    Drop,
    /// `REJECT`, with ICMP port unreachable.
    Reject,
    /// `RETURN` to the calling chain.
    Return,
    /// `MARK`: sets the masquerade mark.
    Mark,
    /// `MARK`: clears the masquerade mark.
    Unmark,
    /// `MASQUERADE`: replaces the source address with the node's.
    Masquerade,
    /// `DNAT` to an endpoint.
    Send(super::Endpoint),
}

impl Rule {
    /// Returns the rule's `-A CHAIN …` line.
    pub fn line(&self, chain: &str) -> Str {
        self.printed.0.get_or_init(|| format!("-A {chain}{self}").into()).clone()
    }

    /// Creates a commented rule that matches all packets.
    pub fn commented(comment: impl Into<Str>, target: Target) -> Self {
        Self { matches: vec![Match::Comment(comment.into())], target, ..Self::default() }
    }

    /// Creates a commented rule that jumps to `chain`.
    pub fn jump(comment: impl Into<Str>, chain: &str) -> Self {
        Self::commented(comment, Target::Chain(chain.into()))
    }

    /// Restricts the rule to a source range.
    pub fn from(self, range: Cidr) -> Self {
        Self { from: Some((range, false)), ..self }
    }

    /// Restricts the rule to a destination range.
    pub fn to(self, range: impl Into<Cidr>) -> Self {
        Self { to: Some(range.into()), ..self }
    }

    /// Restricts the rule to a protocol and destination port.
    pub fn at(mut self, protocol: Protocol, port: u16) -> Self {
        self.protocol = Some(protocol);
        self.with(Match::Header(protocol, Some(port)))
    }

    /// Appends a match.
    pub fn with(mut self, extension: Match) -> Self {
        self.matches.push(extension);
        self
    }
}

/// Formats as `iptables-save` does, after the chain name.
impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some((range, is_not)) = self.from {
            write!(f, "{} -s {range}", if is_not { " !" } else { "" })?;
        }
        if let Some(range) = self.to {
            write!(f, " -d {range}")?;
        }
        if let Some(protocol) = self.protocol {
            write!(f, " -p {protocol}")?;
        }
        self.matches.iter().try_for_each(|extension| extension.save(f))?;
        match &self.target {
            Target::None => Ok(()),
            Target::Chain(chain) => write!(f, " -j {chain}"),
            Target::Mark => f.write_str(" -j MARK --set-xmark 0x4000/0x4000"),
            Target::Unmark => f.write_str(" -j MARK --set-xmark 0x4000/0x0"),
            Target::Masquerade => f.write_str(" -j MASQUERADE --random-fully"),
            Target::Reject => f.write_str(" -j REJECT --reject-with icmp-port-unreachable"),
            Target::Send(endpoint) => write!(f, " -j DNAT --to-destination {endpoint}"),
            other => write!(f, " -j {}", other.name()),
        }
    }
}

impl Match {
    fn save(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let not = |is_not: &bool| if *is_not { " !" } else { "" };
        const CLIENT: &str = "--mask 255.255.255.255 --rsource";
        match self {
            Self::Comment(text) => {
                let is_plain = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
                let quote = if text.chars().all(is_plain) { "" } else { "\"" };
                write!(f, " -m comment --comment {quote}{text}{quote}")
            }
            Self::State { states, is_not } => {
                write!(f, " -m conntrack{} --ctstate {states}", not(is_not))
            }
            Self::Header(protocol, None) => write!(f, " -m {protocol}"),
            Self::Header(protocol, Some(port)) => write!(f, " -m {protocol} --dport {port}"),
            Self::Local(side) => write!(f, " -m addrtype --{side}-type LOCAL"),
            Self::Marked(is_set) => write!(f, " -m mark{} --mark 0x4000/0x4000", not(&!is_set)),
            Self::Chance(probability) => {
                write!(
                    f,
                    " -m statistic --mode random --probability {}",
                    format_probability(*probability)
                )
            }
            Self::Known(list, seconds) => {
                write!(f, " -m recent --rcheck --seconds {seconds} --reap --name {list} {CLIENT}")
            }
            Self::Learn(list) => write!(f, " -m recent --set --name {list} {CLIENT}"),
            // iptables prints two spaces here.
            Self::Counted(name) => write!(f, " -m nfacct --nfacct-name  {name}"),
        }
    }

    /// Formats as `iptables -L` does.
    fn list(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let not = |is_not: &bool| if *is_not { "! " } else { "" };
        const CLIENT: &str = "side: source mask: 255.255.255.255";
        match self {
            Self::Comment(text) => write!(f, " /* {text} */"),
            Self::State { states, is_not } => write!(f, " {}ctstate {states}", not(is_not)),
            Self::Header(protocol, None) => write!(f, " {protocol}"),
            Self::Header(protocol, Some(port)) => write!(f, " {protocol} dpt:{port}"),
            Self::Local(side) => write!(f, " ADDRTYPE match {side}-type LOCAL"),
            Self::Marked(is_set) => write!(f, " mark match {}0x4000/0x4000", not(&!is_set)),
            Self::Chance(probability) => {
                write!(f, " statistic mode random probability {}", format_probability(*probability))
            }
            Self::Known(list, seconds) => {
                write!(f, " recent: CHECK seconds: {seconds} reap name: {list} {CLIENT}")
            }
            Self::Learn(list) => write!(f, " recent: SET name: {list} {CLIENT}"),
            Self::Counted(name) => write!(f, " nfacct-name  {name}"),
        }
    }
}

impl fmt::Display for Side {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if *self == Self::From { "src" } else { "dst" })
    }
}

impl Target {
    /// Returns the `target` column of `iptables -L`.
    fn name(&self) -> &str {
        match self {
            Self::None => "",
            Self::Chain(chain) => chain,
            Self::Accept => "ACCEPT",
            Self::Drop => "DROP",
            Self::Reject => "REJECT",
            Self::Return => "RETURN",
            Self::Mark | Self::Unmark => "MARK",
            Self::Masquerade => "MASQUERADE",
            Self::Send(_) => "DNAT",
        }
    }
}

/// Formats a probability given in units of 2⁻³¹ as a decimal fraction.
fn format_probability(probability: u32) -> String {
    format!("{:.11}", f64::from(probability) / f64::from(1_u32 << 31))
}

/// A rule formatted as `iptables -L -n` prints it.
pub struct Listed<'a>(pub &'a Rule);

impl fmt::Display for Listed<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Rule { from, to, protocol, matches, target, .. } = self.0;
        let range = |range: Cidr| match range.is_single_address() {
            true => range.address().to_string(),
            false => range.to_string(),
        };
        let (from, is_not) = from.unwrap_or((Cidr::ALL, false));
        let from = range(from);
        let to = range(to.unwrap_or(Cidr::ALL));
        let protocol = protocol.map_or(0, Protocol::number);
        let not = if is_not { '!' } else { ' ' };
        write!(f, "{:<9}  {protocol:<4} -- {not}{from:<19}  {to:<19} ", target.name())?;
        matches.iter().try_for_each(|extension| extension.list(f))?;
        match target {
            Target::Mark => f.write_str(" MARK or 0x4000"),
            Target::Unmark => f.write_str(" MARK xor 0x4000"),
            Target::Masquerade => f.write_str(" random-fully"),
            Target::Reject => f.write_str(" reject-with icmp-port-unreachable"),
            Target::Send(endpoint) => write!(f, " to:{endpoint}"),
            _ => Ok(()),
        }
    }
}

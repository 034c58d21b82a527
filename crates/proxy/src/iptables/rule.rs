//! One rule of iptables: what it looks at, and what it does.
//!
//! Models the matches and targets of iptables 1.8.9 that kube-proxy uses, as `iptables-save` and
//! `iptables -L -n` print them.

use std::fmt;
use std::sync::OnceLock;

use orrery_api::Str;
use orrery_network::{Cidr, Protocol};

/// A rule of a chain.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Rule {
    /// From where; the second says that it is anywhere else.
    pub from: Option<(Cidr, bool)>,
    /// To where.
    pub to: Option<Cidr>,
    /// Over what.
    pub protocol: Option<Protocol>,
    /// What else has to be so, in the order in which it is looked at.
    pub matches: Vec<Match>,
    /// What happens then.
    pub target: Target,
    /// Its text, once somebody has asked for it.
    pub printed: Printed,
}

/// The text of a rule, which is made once for all packets that meet it. It follows from the rule,
/// so that rules are equal whether they have been printed or not.
#[derive(Clone, Debug, Default)]
pub struct Printed(OnceLock<Str>);

impl PartialEq for Printed {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// Something a rule looks at.
#[derive(Clone, PartialEq, Debug)]
pub enum Match {
    /// Nothing: words for people.
    Comment(Str),
    /// What the connection is to the kernel.
    State {
        /// Its states, with commas between them.
        states: &'static str,
        /// Whether it must have none of them.
        is_not: bool,
    },
    /// The header of the protocol, and maybe the port it says.
    Header(Protocol, Option<u16>),
    /// Whether the address that it comes from, or goes to, is one of the node.
    Local(Side),
    /// Whether it is marked to be masqueraded, or is not.
    Marked(bool),
    /// Luck: so many chances in 2³¹.
    Chance(u32),
    /// Whether its sender is on the list of this name, for at most so many seconds.
    Known(Str, u32),
    /// Always; and puts the sender on that list.
    Learn(Str),
    /// Always; and counts.
    Counted(&'static str),
}

/// An end of a packet's way.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Side {
    /// Where it comes from.
    From,
    /// Where it goes.
    To,
}

/// What a rule does.
#[derive(Clone, PartialEq, Debug, Default)]
pub enum Target {
    /// Nothing.
    #[default]
    None,
    /// Goes on in another chain, and comes back if nothing is decided there.
    Chain(Str),
    /// Lets the packet pass this table.
    Accept,
    /// Has it vanish.
    Drop,
    /// Tells its sender that nobody is there.
    Reject,
    /// Goes back to where this chain was called.
    Return,
    /// Marks it to be masqueraded.
    Mark,
    /// Takes that mark away.
    Unmark,
    /// Gives it the address of the node as its sender.
    Masquerade,
    /// Sends it to an endpoint.
    Send(super::Endpoint),
}

impl Rule {
    /// As it stands in its chain.
    pub fn line(&self, chain: &str) -> Str {
        self.printed.0.get_or_init(|| format!("-A {chain}{self}").into()).clone()
    }

    /// A rule for everything, with a comment.
    pub fn saying(comment: impl Into<Str>, target: Target) -> Self {
        Self { matches: vec![Match::Comment(comment.into())], target, ..Self::default() }
    }

    /// The same, to a chain.
    pub fn going(comment: impl Into<Str>, chain: &str) -> Self {
        Self::saying(comment, Target::Chain(chain.into()))
    }

    /// The same for packets from a range.
    pub fn from(self, range: Cidr) -> Self {
        Self { from: Some((range, false)), ..self }
    }

    /// The same for packets to a range.
    pub fn to(self, range: impl Into<Cidr>) -> Self {
        Self { to: Some(range.into()), ..self }
    }

    /// The same for packets to a port.
    pub fn at(mut self, protocol: Protocol, port: u16) -> Self {
        self.protocol = Some(protocol);
        self.with(Match::Header(protocol, Some(port)))
    }

    /// The same with one more match.
    pub fn with(mut self, one: Match) -> Self {
        self.matches.push(one);
        self
    }
}

/// As `iptables-save` prints it, after the name of its chain.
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
        self.matches.iter().try_for_each(|one| one.save(f))?;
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
            Self::Marked(is) => write!(f, " -m mark{} --mark 0x4000/0x4000", not(&!is)),
            Self::Chance(chances) => {
                write!(f, " -m statistic --mode random --probability {}", share(*chances))
            }
            Self::Known(list, seconds) => {
                write!(f, " -m recent --rcheck --seconds {seconds} --reap --name {list} {CLIENT}")
            }
            Self::Learn(list) => write!(f, " -m recent --set --name {list} {CLIENT}"),
            // Two spaces, as the program prints them.
            Self::Counted(name) => write!(f, " -m nfacct --nfacct-name  {name}"),
        }
    }

    /// As `iptables -L` prints it.
    fn list(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let not = |is_not: &bool| if *is_not { "! " } else { "" };
        const CLIENT: &str = "side: source mask: 255.255.255.255";
        match self {
            Self::Comment(text) => write!(f, " /* {text} */"),
            Self::State { states, is_not } => write!(f, " {}ctstate {states}", not(is_not)),
            Self::Header(protocol, None) => write!(f, " {protocol}"),
            Self::Header(protocol, Some(port)) => write!(f, " {protocol} dpt:{port}"),
            Self::Local(side) => write!(f, " ADDRTYPE match {side}-type LOCAL"),
            Self::Marked(is) => write!(f, " mark match {}0x4000/0x4000", not(&!is)),
            Self::Chance(chances) => {
                write!(f, " statistic mode random probability {}", share(*chances))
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
    /// What stands in the first column of `iptables -L`.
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

/// Chances in 2³¹ as a share of 1.
fn share(chances: u32) -> String {
    format!("{:.11}", f64::from(chances) / f64::from(1_u32 << 31))
}

/// A rule as `iptables -L -n` prints it.
pub struct Listed<'a>(pub &'a Rule);

impl fmt::Display for Listed<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Rule { from, to, protocol, matches, target, .. } = self.0;
        let range = |range: Cidr| match range.is_one() {
            true => range.address().to_string(),
            false => range.to_string(),
        };
        let (from, is_not) = from.unwrap_or((Cidr::ALL, false));
        let (from, to) = (range(from), range(to.unwrap_or(Cidr::ALL)));
        let protocol = protocol.map_or(0, Protocol::number);
        let not = if is_not { '!' } else { ' ' };
        write!(f, "{:<9}  {protocol:<4} -- {not}{from:<19}  {to:<19} ", target.name())?;
        matches.iter().try_for_each(|one| one.list(f))?;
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

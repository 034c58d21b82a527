//! X.509 distinguished names that preserve the order of their attributes.

use orrery_pki::der::{self, tag};

/// Common attribute names, with the last arc of their X.520 OIDs.
const ATTRIBUTES: [(&str, u8); 8] = [
    ("CN", 3),
    ("serialNumber", 5),
    ("C", 6),
    ("L", 7),
    ("ST", 8),
    ("street", 9),
    ("O", 10),
    ("OU", 11),
];

/// The subject or issuer of a certificate.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Subject(Vec<(u8, String)>);

impl Subject {
    /// Parses a name such as `/CN=ellie/O=dev`.
    ///
    /// # Errors
    ///
    /// Returns openssl's message for a malformed name or an unknown attribute.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let Some(text) = text.strip_prefix('/') else {
            let hint = "name is expected to be in the format /type0=value0/type1=value1/type2=... \
                        where characters may be escaped by \\. This name is not in that format:";
            return Err(format!("{hint} '{text}'\n"));
        };
        let mut parts: Vec<(u8, String)> = Vec::new();
        for part in text.split('/').filter(|part| !part.is_empty()) {
            let Some((kind, value)) = part.split_once('=') else {
                // A part without `=` continues the previous value, as in `/O=a/b`.
                if let Some((_, value)) = parts.last_mut() {
                    *value += &format!("/{part}");
                }
                continue;
            };
            match ATTRIBUTES.iter().find(|(name, _)| *name == kind) {
                Some((_, number)) => parts.push((*number, value.to_owned())),
                None => {
                    return Err(format!(
                        "req: Skipping unknown subject name attribute \"{kind}\"\n"
                    ));
                }
            }
        }
        Ok(Self(parts))
    }

    /// Decodes a name from the contents of its DER SEQUENCE.
    pub(super) fn from_der(bytes: &[u8]) -> Self {
        let pair = |set: (u8, &[u8])| {
            let (_, pair, _) = der::split(set.1)?;
            match der::all(pair)[..] {
                [(_, [0x55, 0x04, number]), (_, text)] => {
                    Some((*number, String::from_utf8_lossy(text).into_owned()))
                }
                _ => None,
            }
        };
        Self(der::all(bytes).into_iter().filter_map(pair).collect())
    }

    /// Encodes the name as a DER SEQUENCE.
    pub(super) fn to_der(&self) -> Vec<u8> {
        let part = |(number, text): &(u8, String)| {
            let pair = [
                der::value(tag::OID, &[0x55, 0x04, *number]),
                der::value(if *number == 6 { tag::PRINTABLE } else { tag::UTF8 }, text.as_bytes()),
            ];
            der::value(tag::SET, &der::sequence(&pair))
        };
        der::sequence(&self.0.iter().map(part).collect::<Vec<_>>())
    }
}

/// Formats the name as openssl 3.0 does: `CN = ellie, O = dev`.
impl std::fmt::Display for Subject {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        for (at, (number, text)) in self.0.iter().enumerate() {
            let kind =
                ATTRIBUTES.iter().find(|(_, arc)| arc == number).map_or("?", |(name, _)| name);
            write!(f, "{}{kind} = {text}", if at > 0 { ", " } else { "" })?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_keep_their_order() {
        let check = |text: &str, expected: &str| {
            let subject = Subject::parse(text).expect("the name is valid");
            assert_eq!(subject.to_string(), expected);
            let bytes = subject.to_der();
            let (_, contents, _) = der::split(&bytes).expect("the DER is complete");
            assert_eq!(Subject::from_der(contents), subject);
        };
        check("/CN=ellie/O=dev", "CN = ellie, O = dev");
        check("/O=system:masters/O=a/b/CN=x", "O = system:masters, O = a/b, CN = x");
        check("/", "");
        assert!(Subject::parse("CN=a").is_err() && Subject::parse("/XY=a").is_err());
    }
}

//! Requests for certificates, read: as much of PKCS #10 as anybody asks of them.
//!
//! Models ParseCSR of pkg/apis/certificates. Invariant: what cannot be read any further ends there,
//! whatever the bytes are.

use super::base64;
use super::der::{self, Element, elements, tag};
use orrery_sim::SharedSort;

const ALTERNATIVE_NAMES: &[u8] = &[0x55, 0x1d, 0x11];

/// A request for a certificate.
#[derive(Clone, Debug, Default)]
pub struct SigningRequest {
    /// Whom it is for, as it is written.
    pub subject: Vec<u8>,
    /// The key, as it is written.
    pub key: Vec<u8>,
    /// The extension with the other names, as it is written; empty where there is none.
    pub alternatives: Vec<u8>,
    /// The other names by their kinds: 1 for e-mail, 2 for DNS, 6 for URIs, 7 for addresses.
    pub names: Vec<(u8, Vec<u8>)>,
    /// What the subject consists of, by the numbers that X.520 has for attributes.
    attributes: Vec<(u8, String)>,
}

impl SigningRequest {
    /// The number of the common name.
    pub const COMMON_NAME: u8 = 3;
    /// The number of organizations, which are groups.
    pub const ORGANIZATION: u8 = 10;

    /// Reads the field `spec.request` of an object.
    pub fn of_field(text: &str) -> Option<Self> {
        let pem = base64::decode(text).ok()?;
        Self::parse(&String::from_utf8_lossy(&pem))
    }

    /// Reads the text of a request.
    pub fn parse(pem: &str) -> Option<Self> {
        let bytes = der::from_pem("CERTIFICATE REQUEST", pem)?;
        let info = elements(elements(elements(&bytes).first()?.body).first()?.body);
        let [_, subject, key, extras @ ..] = &info[..] else { return None };
        let mut request = Self {
            subject: subject.encoded.to_vec(),
            key: key.encoded.to_vec(),
            ..Self::default()
        };
        request.attributes = Self::attributes_in(subject.body);
        for extension in extras.iter().flat_map(|all| extensions(all.body)) {
            let names = Self::alternatives_in(std::slice::from_ref(&extension));
            if !names.is_empty() {
                (request.names, request.alternatives) = (names, extension.encoded.to_vec());
            }
        }
        Some(request)
    }

    /// What a name consists of, by the numbers that X.520 has for attributes: it is a sequence of
    /// sets of pairs.
    pub(super) fn attributes_in(name: &[u8]) -> Vec<(u8, String)> {
        let pairs = elements(name).into_iter().flat_map(|set| elements(set.body));
        let attribute = |pair: Element<'_>| match &elements(pair.body)[..] {
            [kind, text] => match kind.body {
                [0x55, 0x04, number] => {
                    Some((*number, String::from_utf8_lossy(text.body).into_owned()))
                }
                _ => None,
            },
            _ => None,
        };
        pairs.filter_map(attribute).collect()
    }

    /// The other names among extensions, by their kinds.
    pub(super) fn alternatives_in(extensions: &[Element<'_>]) -> Vec<(u8, Vec<u8>)> {
        let mut all = Vec::new();
        for extension in extensions {
            if let [kind, .., value] = &elements(extension.body)[..]
                && kind.body == ALTERNATIVE_NAMES
            {
                let names = elements(value.body);
                let names = names.first().map(|names| elements(names.body)).unwrap_or_default();
                all.extend(names.iter().map(|name| (name.tag & 0x1f, name.body.to_vec())));
            }
        }
        all
    }

    /// The subject with its parts in the order in which Go writes them. Models pkix.Name
    /// ToRDNSequence.
    pub fn ordered_subject(&self) -> Vec<u8> {
        /// Country, organization, unit, locality, province, street, postal code, name, number.
        const ORDER: [u8; 9] = [6, 10, 11, 7, 8, 9, 17, 3, 5];
        let rank = |set: &Element<'_>| {
            let all = Self::attributes_in(set.encoded);
            let number = all.first().map(|(number, _)| *number);
            ORDER.iter().position(|known| Some(*known) == number)
        };
        let body = elements(&self.subject).first().map_or(&[][..], |name| name.body);
        let mut sets = elements(body);
        sets.shared_sort_by_key(|set| rank(set).unwrap_or(ORDER.len()));
        let parts: Vec<u8> = sets.iter().flat_map(|set| set.encoded.iter().copied()).collect();
        // Its length is the same, so is what stands before it.
        let head = self.subject.len() - parts.len().min(self.subject.len());
        [&self.subject[..head], &parts].concat()
    }

    /// What the subject has for an attribute.
    pub fn attribute(&self, number: u8) -> Vec<&str> {
        let own = self.attributes.iter().filter(|(own, _)| *own == number);
        own.map(|(_, text)| text.as_str()).collect()
    }

    /// Whom it is for.
    pub fn common_name(&self) -> &str {
        self.attribute(Self::COMMON_NAME).pop().unwrap_or_default()
    }
}

/// The extensions that the attributes of a request ask for: each attribute is a pair of its kind
/// and a set.
fn extensions(attributes: &[u8]) -> Vec<Element<'_>> {
    let sets = elements(attributes).into_iter().flat_map(|pair| elements(pair.body));
    let lists = sets.filter(|element| element.tag == tag::SET).flat_map(|set| elements(set.body));
    lists.flat_map(|list| elements(list.body)).collect()
}

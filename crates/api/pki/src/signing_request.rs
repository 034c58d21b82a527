//! Certificate signing requests: a parser for the subset of PKCS #10 that the simulation needs.
//!
//! Models ParseCSR of pkg/apis/certificates. Invariant: for any input, parsing stops at the first
//! malformed element.

use super::der::{self, Element, elements, tag};
use orrery_api::base64;
use orrery_sim::SharedSort;

const SUBJECT_ALT_NAME_OID: &[u8] = &[0x55, 0x1d, 0x11];

/// A parsed certificate signing request.
#[derive(Clone, Debug, Default)]
pub struct SigningRequest {
    /// The DER-encoded subject.
    pub subject: Vec<u8>,
    /// The DER-encoded public key.
    pub key: Vec<u8>,
    /// The DER-encoded subjectAltName extension; empty if absent.
    pub alternatives: Vec<u8>,
    /// The subject alternative names with their tags: 1 for email, 2 for DNS, 6 for URI, 7 for IP.
    pub names: Vec<(u8, Vec<u8>)>,
    /// The subject's attributes with their X.520 attribute numbers.
    attributes: Vec<(u8, String)>,
}

impl SigningRequest {
    /// The X.520 attribute number of the common name.
    pub const COMMON_NAME: u8 = 3;
    /// The X.520 attribute number of an organization, which Kubernetes uses as a group.
    pub const ORGANIZATION: u8 = 10;

    /// Parses the base64 `spec.request` of a CertificateSigningRequest.
    pub fn of_field(text: &str) -> Option<Self> {
        let pem = base64::decode(text).ok()?;
        Self::parse(&String::from_utf8_lossy(&pem))
    }

    /// Parses a PEM-encoded request.
    pub fn parse(pem: &str) -> Option<Self> {
        let bytes = der::from_pem("CERTIFICATE REQUEST", pem)?;
        let info = elements(elements(elements(&bytes).first()?.body).first()?.body);
        let [_, subject, key, extras @ ..] = &info[..] else { return None };
        let mut request = Self {
            subject: subject.encoded.to_vec(),
            key: key.encoded.to_vec(),
            ..Self::default()
        };
        request.attributes = Self::parse_attributes(subject.body);
        for extension in extras.iter().flat_map(|all| extensions(all.body)) {
            let names = Self::parse_alt_names(std::slice::from_ref(&extension));
            if !names.is_empty() {
                (request.names, request.alternatives) = (names, extension.encoded.to_vec());
            }
        }
        Some(request)
    }

    /// Returns the attributes of a distinguished name, a sequence of sets of pairs, with their
    /// X.520 numbers.
    pub(super) fn parse_attributes(name: &[u8]) -> Vec<(u8, String)> {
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

    /// Returns the subject alternative names in `extensions`, with their tags.
    pub(super) fn parse_alt_names(extensions: &[Element<'_>]) -> Vec<(u8, Vec<u8>)> {
        let mut all = Vec::new();
        for extension in extensions {
            if let [kind, .., value] = &elements(extension.body)[..]
                && kind.body == SUBJECT_ALT_NAME_OID
            {
                let names = elements(value.body);
                let names = names.first().map(|names| elements(names.body)).unwrap_or_default();
                all.extend(names.iter().map(|name| (name.tag & 0x1f, name.body.to_vec())));
            }
        }
        all
    }

    /// Returns the encoded subject with its attributes in Go's order. Models pkix.Name
    /// ToRDNSequence.
    pub fn ordered_subject(&self) -> Vec<u8> {
        /// Country, organization, unit, locality, province, street, postal code, common name and
        /// serial number.
        const ORDER: [u8; 9] = [6, 10, 11, 7, 8, 9, 17, 3, 5];
        let rank = |set: &Element<'_>| {
            let all = Self::parse_attributes(set.encoded);
            let number = all.first().map(|(number, _)| *number);
            ORDER.iter().position(|ordered| Some(*ordered) == number)
        };
        let body = elements(&self.subject).first().map_or(&[][..], |name| name.body);
        let mut sets = elements(body);
        sets.shared_sort_by_key(|set| rank(set).unwrap_or(ORDER.len()));
        let parts: Vec<u8> = sets.iter().flat_map(|set| set.encoded.iter().copied()).collect();
        // Reordering does not change the length, so the header is reused.
        let header_len = self.subject.len() - parts.len().min(self.subject.len());
        [&self.subject[..header_len], &parts].concat()
    }

    /// Returns the subject's values for the attribute `number`.
    pub fn attribute(&self, number: u8) -> Vec<&str> {
        let entry = self.attributes.iter().filter(|(entry, _)| *entry == number);
        entry.map(|(_, text)| text.as_str()).collect()
    }

    pub fn common_name(&self) -> &str {
        self.attribute(Self::COMMON_NAME).pop().unwrap_or_default()
    }
}

/// Returns the extensions requested in a CSR's attributes. Each attribute is a type and a set of
/// values.
fn extensions(attributes: &[u8]) -> Vec<Element<'_>> {
    let sets = elements(attributes).into_iter().flat_map(|pair| elements(pair.body));
    let lists = sets.filter(|element| element.tag == tag::SET).flat_map(|set| elements(set.body));
    lists.flat_map(|list| elements(list.body)).collect()
}

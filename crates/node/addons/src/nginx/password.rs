//! Password hashes of htpasswd files. Models nginx's ngx_crypt.c.

use md5::{Digest, Md5};

const ALPHABET: &[u8; 64] = b"./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
/// The longest password that htpasswd accepts, in bytes.
const PASSWORD_BYTES_MAX: usize = 255;

/// Returns whether a password has this hash; `None` if the hash's scheme is not simulated.
pub(super) fn verify(password: &str, hash: &str) -> Option<bool> {
    if let Some(plain) = hash.strip_prefix("{PLAIN}") {
        return Some(plain == password);
    }
    let magic = ["$apr1$", "$1$"].into_iter().find(|magic| hash.starts_with(magic))?;
    let (salt, sum) = hash[magic.len()..].split_once('$').unwrap_or_default();
    let fits = password.len() <= PASSWORD_BYTES_MAX && salt.len() <= 8;
    Some(fits && md5_crypt(password.as_bytes(), magic.as_bytes(), salt.as_bytes()) == sum)
}

fn md5(parts: &[&[u8]]) -> [u8; 16] {
    Md5::digest(parts.concat()).into()
}

/// Returns the MD5 sum of a text in hexadecimal.
pub(super) fn md5_hex(text: &str) -> String {
    format!("{:032x}", u128::from_be_bytes(md5(&[text.as_bytes()])))
}

/// Computes the checksum of the MD5-based crypt(3).
fn md5_crypt(password: &[u8], magic: &[u8], salt: &[u8]) -> String {
    let mut input = [password, magic, salt].concat();
    input.extend(md5(&[password, salt, password]).iter().cycle().take(password.len()));
    let mut bits = password.len();
    while bits > 0 {
        input.push(if bits & 1 == 1 { 0 } else { password[0] });
        bits >>= 1;
    }
    let mut sum = md5(&[&input]);
    for round in 0..1000 {
        let (first, last) =
            if round % 2 == 1 { (password, &sum[..]) } else { (&sum[..], password) };
        let salt = if round % 3 == 0 { &[] } else { salt };
        sum = md5(&[first, salt, if round % 7 == 0 { &[] } else { password }, last]);
    }
    let mut text = String::new();
    for group in [0, 6, 12, 1, 7, 13, 2, 8, 14, 3, 9, 15, 4, 10, 5, 11].chunks(3) {
        let value = group.iter().fold(0, |value, at: &usize| value << 8 | usize::from(sum[*at]));
        text.extend((0..=group.len()).map(|at| char::from(ALPHABET[value >> (6 * at) & 63])));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn verifies_the_hashes_of_openssl_passwd() {
        for hash in [
            "$apr1$pepper12$FFG6ruuGYUncbTQtPU7NV.",
            "$1$ab$R4MxG0aSKlGYzZb1tbmsa1",
            "{PLAIN}open sesame",
        ] {
            assert_eq!(verify("open sesame", hash), Some(true), "{hash}");
            assert_eq!((verify("open", hash), verify("", hash)), (Some(false), Some(false)));
        }
        assert_eq!(verify("a", "$2y$05$abc"), None);
    }
}

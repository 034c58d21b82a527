//! Service account issuer discovery: the OpenID configuration and the key set.
//!
//! Models pkg/serviceaccount/openidmetadata.go. Departure: tokens carry a hash and no RSA
//! signature, so the published key verifies nothing.

use orrery_api::token::ISSUER;
use orrery_api::{HttpResponse, base64};
use orrery_sim::Rng;

/// Returns `/.well-known/openid-configuration` of the server at `address`.
pub(super) fn configuration(address: &str) -> HttpResponse {
    let body = format!(
        "{{\"issuer\":\"{ISSUER}\",\"jwks_uri\":\"https://{address}/openid/v1/jwks\",\
         \"response_types_supported\":[\"id_token\"],\"subject_types_supported\":[\"public\"],\
         \"id_token_signing_alg_values_supported\":[\"RS256\"]}}"
    );
    HttpResponse::new(200, "application/json", body)
}

/// Returns `/openid/v1/jwks`.
pub(super) fn key_set() -> HttpResponse {
    let mut rng = Rng::new(0).split(ISSUER);
    // A modulus is odd, and its highest bit is set.
    let modulus: Vec<u8> = (0..256).map(|_| rng.next_u64() as u8 | 0x81).collect();
    let body = format!(
        "{{\"keys\":[{{\"use\":\"sig\",\"kty\":\"RSA\",\"kid\":\"orrery\",\"alg\":\"RS256\",\
         \"n\":\"{}\",\"e\":\"AQAB\"}}]}}",
        base64::encode_url(&modulus)
    );
    HttpResponse::new(200, "application/jwk-set+json", body)
}

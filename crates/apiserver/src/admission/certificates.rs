//! The CertificateSigningRequest admission plugins: approving or signing requires permission on the
//! signer.
//!
//! Models plugin/pkg/admission/certificates/{approval,signing,subjectrestriction}.

use crate::authorization::{full, is_allowed, is_almighty};
use crate::plan::{Ctx, Refusal};
use orrery_api::rpc::{Access, Part, Request, Subject};
use orrery_api::{Object, Resource, SigningRequest, Status, Str, quote};

/// Rejects a request for a `system:masters` client certificate.
pub fn restrict(request: &Object) -> Result<(), Refusal> {
    const SIGNER: &str = "kubernetes.io/kube-apiserver-client";
    let spec = request.part("spec");
    if spec.at("signerName").text() != SIGNER {
        return Ok(());
    }
    let parsed = SigningRequest::of_field(spec.at("request").text());
    let is_almighty = parsed.is_some_and(|parsed| {
        parsed.attribute(SigningRequest::ORGANIZATION).contains(&"system:masters")
    });
    if !is_almighty {
        return Ok(());
    }
    let why = format!("use of {SIGNER} signer with system:masters group is not allowed");
    Err(Status::forbidden(request.resource(), request.name(), &why).into())
}

/// Rejects an approval or an issued certificate if the caller lacks permission on the signer.
pub fn validate(
    new: &Object,
    old: &Object,
    part: Part,
    request: &Request,
    ctx: &Ctx<'_>,
) -> Result<(), Refusal> {
    let certificate = |object: &Object| object.part("status").at("certificate").clone();
    let verb = match part {
        _ if new.resource() != Resource::CERTIFICATESIGNINGREQUESTS => return Ok(()),
        Part::Approval => "approve",
        Part::Status if certificate(new) != certificate(old) => "sign",
        _ => return Ok(()),
    };
    let who = full(&Subject { user: request.user.clone(), groups: request.groups.clone() });
    let signer = new.part("spec").at("signerName").text();
    // The permission may cover one signer or its whole domain. Models IsAuthorizedForSignerName.
    let domain = signer.split_once('/').map_or("", |(domain, _)| domain);
    let may = |name: &str| {
        let access = Access {
            verb: Str::new_static(verb),
            group: Str::new_static("certificates.k8s.io"),
            resource: Str::new_static("signers"),
            name: name.into(),
            ..Access::default()
        };
        is_allowed(ctx.cache, &who, &access)
    };
    if is_almighty(&who, request) || may(signer) || may(&format!("{domain}/*")) {
        return Ok(());
    }
    let why = format!("user not permitted to {verb} requests with signerName {}", quote(signer));
    Err(Status::forbidden(new.resource(), new.name(), &why).into())
}

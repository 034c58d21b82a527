//! Who approves a signing request, or signs one, needs the right to do so for its signer.
//!
//! Models plugin/pkg/admission/certificates/{approval,signing,subjectrestriction}.

use crate::authorization::{full, is_allowed, is_almighty};
use crate::plan::{Ctx, Refusal};
use orrery_api::rpc::{Access, Part, Request, Subject};
use orrery_api::{Object, Resource, SigningRequest, Status, Str, quote};

/// Refuses to let anybody ask for a certificate that makes its owner almighty.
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

/// Refuses an approval or a certificate from someone who may not give it.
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
    // The right to one signer, or to all of its domain. Models IsAuthorizedForSignerName.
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

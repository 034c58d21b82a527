//! The CertificateSigningRequest admission plugins: approving or signing requires permission on the
//! signer.
//!
//! Models plugin/pkg/admission/certificates/{approval,signing,subjectrestriction}.

use crate::authorization::{is_allowed, is_superuser, with_implied_groups};
use crate::plan::{PlanError, WriteContext};
use orrery_api::rpc::{Access, Part, Request, Subject};
use orrery_api::{Object, Resource, Status, Str, quote};
use orrery_pki::SigningRequest;
use orrery_validation::semantically_equal;

/// Rejects a request for a `system:masters` client certificate.
pub(crate) fn restrict_subject(request: &Object) -> Result<(), PlanError> {
    const SIGNER: &str = "kubernetes.io/kube-apiserver-client";
    let spec = request.part("spec");
    if spec.at("signerName").text() != SIGNER {
        return Ok(());
    }
    let parsed = SigningRequest::of_field(spec.at("request").text());
    let is_superuser = parsed.is_some_and(|parsed| {
        parsed.attribute(SigningRequest::ORGANIZATION).contains(&"system:masters")
    });
    if !is_superuser {
        return Ok(());
    }
    let reason = format!("use of {SIGNER} signer with system:masters group is not allowed");
    Err(Status::forbidden(request.resource(), request.name(), &reason).into())
}

/// Rejects an approval or a change of the status if the caller lacks permission on the signer.
pub(crate) fn validate(
    new: &Object,
    old: &Object,
    part: Part,
    request: &Request,
    ctx: &WriteContext<'_>,
) -> Result<(), PlanError> {
    let verb = match part {
        _ if new.resource() != Resource::CERTIFICATESIGNINGREQUESTS => return Ok(()),
        Part::Approval => "approve",
        Part::Status if !semantically_equal(new.part("status"), old.part("status")) => "sign",
        _ => return Ok(()),
    };
    let subject = with_implied_groups(&Subject {
        user: request.user.clone(),
        groups: request.groups.clone(),
    });
    let signer = new.part("spec").at("signerName").text();
    // The permission may cover one signer or its whole domain. Models IsAuthorizedForSignerName.
    let domain = signer.split_once('/').map_or("", |(domain, _)| domain);
    let is_authorized = |name: &str| {
        let access = Access {
            verb: Str::new_static(verb),
            group: Str::new_static("certificates.k8s.io"),
            resource: Str::new_static("signers"),
            name: name.into(),
            ..Access::default()
        };
        is_allowed(ctx.cache, &subject, &access)
    };
    if is_superuser(&subject, request)
        || is_authorized(signer)
        || is_authorized(&format!("{domain}/*"))
    {
        return Ok(());
    }
    let reason = format!("user not permitted to {verb} requests with signerName {}", quote(signer));
    Err(Status::forbidden(new.resource(), new.name(), &reason).into())
}

//! The words by which teams name their environments, in paths and in the names of objects.

/// The words for each environment.
pub const ENVIRONMENTS: [&str; 10] = [
    "dev develop development",
    "local minikube",
    "test testing",
    "qa",
    "uat",
    "sandbox",
    "preview",
    "stage staging stg",
    "preprod",
    PRODUCTION,
];
pub const PRODUCTION: &str = "live prd prod production";

/// Returns the environment that a word names.
pub fn named(word: &str) -> Option<&'static str> {
    ENVIRONMENTS.into_iter().find(|all| all.split(' ').any(|it| it == word))
}

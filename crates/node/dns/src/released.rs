//! Deprecated methods that only released programs call.

use crate::kubernetes::View;
use crate::message::{DnsResponse, Question};
use crate::server::Server;

#[doc(hidden)]
impl Server {
    #[deprecated(note = "renamed to `resolve`")]
    pub fn answer(&self, question: &Question, view: View) -> DnsResponse {
        self.resolve(question, view)
    }
}

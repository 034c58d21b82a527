//! Deprecated methods that only released programs call.

use orrery_api::rpc::ToServer;
use orrery_sim::Outbox;

use crate::connection::Client;

#[doc(hidden)]
impl<T: Clone> Client<T> {
    #[deprecated(note = "renamed to `with_resend`")]
    pub fn keeping(self) -> Self {
        self.with_resend()
    }

    #[deprecated(note = "renamed to `send_stdin`")]
    pub fn say<M: From<ToServer>, Tm, R>(
        &self,
        out: &mut Outbox<M, Tm, R>,
        predicate: impl Fn(&T) -> bool,
        text: &str,
    ) {
        self.send_stdin(out, predicate, text)
    }
}

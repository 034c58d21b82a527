//! The TCP accept loops. Each connection holds one of `LINES_MAX` lines: numbered connections into
//! the simulation.

use std::future::Future;
use std::net::SocketAddr;
use std::sync::mpsc::SyncSender;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use super::bridge::BridgeMessage;
use super::certificates::{ADMIN, ANONYMOUS, Certificates};
use super::connection::{self, Peer};
use orrery_cluster::LINES_MAX;

const TLS_HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The pool of free lines.
#[derive(Clone)]
pub(super) struct LinePool {
    free: Arc<Mutex<Vec<u16>>>,
    sender: SyncSender<BridgeMessage>,
}

/// A line held by a connection. Dropping it hangs up and returns it to the pool.
pub(super) struct Line {
    number: u16,
    pool: LinePool,
}

impl LinePool {
    /// Creates a pool in which all lines are free and send to `sender`.
    pub(super) fn new(sender: SyncSender<BridgeMessage>) -> Self {
        Self { free: Arc::new(Mutex::new((0..LINES_MAX).rev().collect())), sender }
    }

    /// Takes a free line, if there is one.
    fn take(&self) -> Option<Line> {
        let number = self.free.lock().unwrap_or_else(PoisonError::into_inner).pop()?;
        Some(Line { number, pool: self.clone() })
    }
}

impl Line {
    pub(super) fn number(&self) -> u16 {
        self.number
    }

    /// Takes another line from the same pool, if one is free.
    pub(super) fn take_another(&self) -> Option<Self> {
        self.pool.take()
    }

    /// Sends a message to the simulation. Returns false if it has stopped or the queue is full.
    pub(super) fn send(&self, message: BridgeMessage) -> bool {
        self.pool.sender.try_send(message).is_ok()
    }
}

impl Drop for Line {
    fn drop(&mut self) {
        let number = self.number;
        let pool = self.pool.clone();
        // A line may be reused only after its hang-up is queued, and the queue may be full, so the
        // send runs on a thread that can block.
        let hang_up = move || {
            if pool.sender.send(BridgeMessage::HangUp(number)).is_ok() {
                pool.free.lock().unwrap_or_else(PoisonError::into_inner).push(number);
            }
        };
        match tokio::runtime::Handle::try_current() {
            Ok(runtime) => drop(runtime.spawn_blocking(hang_up)),
            Err(_) => hang_up(),
        }
    }
}

/// Serves HTTPS. A client that presents the admin certificate is authenticated as the admin.
pub(super) async fn serve_tls(listener: TcpListener, certs: Arc<Certificates>, pool: LinePool) {
    let acceptor = TlsAcceptor::from(certs.server.clone());
    accept(&listener, &pool, |stream, line| {
        let acceptor = acceptor.clone();
        let certs = certs.clone();
        async move {
            let Ok(Ok(stream)) = timeout(TLS_HANDSHAKE_TIMEOUT, acceptor.accept(stream)).await
            else {
                return;
            };
            let user = certs.user(stream.get_ref().1.peer_certificates());
            connection::serve(stream, Peer { line, user, local_only: false }).await;
        }
    })
    .await;
}

/// Serves plain HTTP. On loopback every client is the admin, as with `kubectl proxy`; on any other
/// address it is anonymous.
pub(super) async fn serve_plain(listener: TcpListener, is_local: bool, pool: LinePool) {
    let user = if is_local { ADMIN } else { ANONYMOUS };
    accept(&listener, &pool, |stream, line| async move {
        connection::serve(stream, Peer { line, user, local_only: is_local }).await;
    })
    .await;
}

async fn accept<F: Future<Output = ()> + Send + 'static>(
    listener: &TcpListener,
    pool: &LinePool,
    serve: impl Fn(TcpStream, Line) -> F,
) {
    loop {
        let accepted: Result<(TcpStream, SocketAddr), _> = listener.accept().await;
        let Ok((stream, _)) = accepted else {
            // The process is probably out of file descriptors, so wait for some to close.
            tokio::time::sleep(Duration::from_millis(50)).await;
            continue;
        };
        // Connections over the limit are closed.
        let Some(line) = pool.take() else { continue };
        _ = stream.set_nodelay(true);
        // If the task panics, tokio drops it, which closes the socket and frees the line.
        tokio::spawn(serve(stream, line));
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    /// Echoes one byte. At a zero it panics, and poisons the pool's lock too.
    async fn echo(mut stream: TcpStream, line: Line) {
        let byte = stream.read_u8().await.unwrap();
        if byte == 0 {
            let _guard = line.pool.free.lock();
            panic!("a bug");
        }
        stream.write_u8(byte).await.unwrap();
    }

    async fn exchange(mut client: TcpStream, byte: u8) -> Option<u8> {
        client.write_u8(byte).await.unwrap();
        client.read_u8().await.ok()
    }

    #[tokio::test]
    async fn a_panic_closes_one_connection_and_frees_its_line() {
        let (sender, inbox) = std::sync::mpsc::sync_channel(3);
        let pool = LinePool::new(sender);
        let free = pool.free.clone();
        let count_free = || free.lock().unwrap_or_else(PoisonError::into_inner).len();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move { accept(&listener, &pool, echo).await });
        let connect = async || TcpStream::connect(address).await.unwrap();
        let clients = async {
            let earlier = connect().await;
            assert_eq!(exchange(connect().await, 0).await, None);
            assert_eq!(exchange(earlier, 1).await, Some(1));
            assert_eq!(exchange(connect().await, 2).await, Some(2));
            while count_free() < usize::from(LINES_MAX) {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
        };
        timeout(Duration::from_secs(60), clients).await.expect("every line is freed");
        assert_eq!(inbox.try_iter().filter(|it| matches!(it, BridgeMessage::HangUp(_))).count(), 3);
    }
}

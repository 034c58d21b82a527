//! SPDY/3.1 frame parsing and encoding.
//!
//! Models sections 2.2 and 2.6 of the protocol, limited to what streams with headers need.

use super::headers::HeaderDecoder;

/// The maximum payload length of a frame, in bytes.
const FRAME_MAX: usize = 1 << 20;
/// The version field of control frames.
const VERSION: u16 = 3;
/// The flag that half-closes a stream.
const FLAG_FIN: u8 = 1;

const SYN_STREAM: u16 = 1;
const SYN_REPLY: u16 = 2;
const RST_STREAM: u16 = 3;
const PING: u16 = 6;
const GOAWAY: u16 = 7;

/// A frame received from the client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Frame {
    /// SYN_STREAM: the ID and headers of a new stream.
    Open(u32, Vec<(String, String)>),
    /// A data frame: the stream ID and payload.
    Data(u32, Vec<u8>),
    /// FLAG_FIN: the client has half-closed this stream.
    Finished(u32),
    /// RST_STREAM: the client has aborted this stream.
    Reset(u32),
    /// PING, with its ID.
    Ping(u32),
    /// GOAWAY: the client is closing the session.
    GoAway,
}

/// An incremental parser of client frames.
#[derive(Default)]
pub(super) struct Reader {
    buffer: Vec<u8>,
    headers: HeaderDecoder,
}

fn number(bytes: &[u8]) -> u32 {
    bytes.iter().take(4).fold(0, |number, byte| number << 8 | u32::from(*byte))
}

impl Reader {
    /// Buffers `bytes` and returns the frames that are now complete, or `None` on a protocol error.
    pub(super) fn read(&mut self, bytes: &[u8]) -> Option<Vec<Frame>> {
        self.buffer.extend_from_slice(bytes);
        let mut frames = Vec::new();
        while let Some((head, rest)) = self.buffer.split_at_checked(8) {
            let len = number(&head[4..]) as usize & 0xff_ffff;
            if len > FRAME_MAX {
                return None;
            }
            let Some(body) = rest.get(..len) else { break };
            let first = number(head);
            let is_last = head[4] & FLAG_FIN != 0;
            let stream = match first >> 31 {
                0 => {
                    frames.extend((len > 0).then(|| Frame::Data(first, body.to_vec())));
                    first
                }
                _ => {
                    if (first >> 16) as u16 & 0x7fff != VERSION {
                        return None;
                    }
                    let stream = number(body) & 0x7fff_ffff;
                    match first as u16 {
                        SYN_STREAM => {
                            let headers = self.headers.read(body.get(10..)?)?;
                            frames.push(Frame::Open(stream, headers));
                        }
                        RST_STREAM => frames.push(Frame::Reset(stream)),
                        PING => frames.push(Frame::Ping(number(body))),
                        GOAWAY => frames.push(Frame::GoAway),
                        // SETTINGS, WINDOW_UPDATE and other control frames are ignored.
                        _ => {}
                    }
                    stream
                }
            };
            frames.extend(is_last.then_some(Frame::Finished(stream)));
            self.buffer.drain(..8 + len);
        }
        Some(frames)
    }
}

fn encode(first: u32, flags: u8, body: &[u8]) -> Vec<u8> {
    let len = u32::from(flags) << 24 | body.len() as u32;
    [&first.to_be_bytes()[..], &len.to_be_bytes(), body].concat()
}

fn control(kind: u16, body: &[u8]) -> Vec<u8> {
    encode(1 << 31 | u32::from(VERSION) << 16 | u32::from(kind), 0, body)
}

/// Encodes a data frame. `is_last` sets FLAG_FIN.
pub(super) fn data(stream: u32, bytes: &[u8], is_last: bool) -> Vec<u8> {
    encode(stream, u8::from(is_last), bytes)
}

/// Encodes a SYN_REPLY. `is_first` marks the session's first header block.
pub(super) fn reply(stream: u32, is_first: bool) -> Vec<u8> {
    control(
        SYN_REPLY,
        &[&stream.to_be_bytes()[..], &super::headers::empty_block(is_first)].concat(),
    )
}

/// Encodes the reply to a PING.
pub(super) fn pong(number: u32) -> Vec<u8> {
    control(PING, &number.to_be_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_are_parsed_across_chunk_boundaries() {
        let opened =
            [&[0, 0, 0, 5, 0, 0, 0, 0, 0, 0][..], &super::super::headers::empty_block(true)];
        let open = control(SYN_STREAM, &opened.concat());
        let input =
            [open, data(5, b"hi", false), data(5, b"", true), pong(7), control(GOAWAY, &[])];
        let input = input.concat();
        let expected = [
            Frame::Open(5, Vec::new()),
            Frame::Data(5, b"hi".to_vec()),
            Frame::Finished(5),
            Frame::Ping(7),
            Frame::GoAway,
        ];
        let at_once = Reader::default().read(&input);
        assert_eq!(at_once.as_deref(), Some(&expected[..]));
        let mut reader = Reader::default();
        let bytes = input.iter().flat_map(|byte| reader.read(&[*byte]).expect("it is SPDY"));
        assert_eq!(bytes.collect::<Vec<_>>(), expected);
    }

    #[test]
    fn invalid_frames_are_rejected() {
        assert_eq!(Reader::default().read(b"GET / HTTP/1.1\r\n"), None);
        assert_eq!(Reader::default().read(&[0x80, 2, 0, 1, 0, 0, 0, 0]), None);
        assert_eq!(Reader::default().read(&[0x80, 3, 0, 1, 0, 0, 0, 1, 0]), None);
    }
}

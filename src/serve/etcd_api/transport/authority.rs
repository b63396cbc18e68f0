//! Masks the `:authority` of HTTP/2 requests.
//!
//! etcd ignores that header, and some of its clients fill it with an invalid value: clientv3 3.4 sends
//! `http://127.0.0.1:2379` for `endpoint status`. The `h2` crate would reset such a request, so the value is
//! overwritten as it is read. Its encoded length stays the same, and so do the frames and the indexes of HPACK.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use live::Connection;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const FRAME_HEADER_BYTES: usize = 9;
const HEADERS_FRAME: u8 = 1;
/// With these flags, other fields precede the header block.
const PADDED_OR_PRIORITY: u8 = 0x08 | 0x20;

/// The meaning of the next byte (RFC 9113, section 4.1; RFC 7541, section 6).
#[derive(Clone, Copy)]
enum State {
    /// This many bytes of the preface have matched.
    Preface(usize),
    /// This many bytes of a frame's header have been read.
    FrameHeader(usize),
    /// The first byte of a header field.
    Field,
    /// The length of a pseudo-header's value.
    Length {
        is_authority: bool,
    },
    /// One of the remaining bytes of that value.
    Value {
        remaining: u8,
        is_authority: bool,
    },
    /// The rest of the frame is left alone.
    Payload,
    NotHttp2,
}

/// Follows the bytes that a client sends. It leaves invalid input for the HTTP server to refuse.
pub struct AuthorityMask {
    state: State,
    frame_header: [u8; FRAME_HEADER_BYTES],
    /// The unread bytes of the current frame's payload.
    remaining: usize,
}

impl Default for AuthorityMask {
    fn default() -> AuthorityMask {
        AuthorityMask { state: State::Preface(0), frame_header: [0; FRAME_HEADER_BYTES], remaining: 0 }
    }
}

impl AuthorityMask {
    /// Masks the authorities in the next bytes of the connection.
    pub fn apply(&mut self, bytes: &mut [u8]) {
        let mut position = 0;
        while let Some(byte) = bytes.get_mut(position) {
            let mut count = 1;
            self.state = match self.state {
                State::NotHttp2 => return,
                State::Preface(matched) if *byte != PREFACE[matched] => State::NotHttp2,
                State::Preface(matched) if matched + 1 < PREFACE.len() => State::Preface(matched + 1),
                State::Preface(_) => State::FrameHeader(0),
                State::FrameHeader(index) => self.read_frame_header(index, *byte),
                State::Payload => {
                    count = self.remaining.min(bytes.len() - position);
                    self.consume(count, State::Payload)
                }
                state => self.consume(1, mask_header_byte(state, byte)),
            };
            position += count;
        }
    }

    fn read_frame_header(&mut self, index: usize, byte: u8) -> State {
        self.frame_header[index] = byte;
        if index + 1 < FRAME_HEADER_BYTES {
            return State::FrameHeader(index + 1);
        }
        let [high, middle, low, kind, flags, ..] = self.frame_header;
        self.remaining = u32::from_be_bytes([0, high, middle, low]) as usize;
        self.consume(
            0,
            if kind == HEADERS_FRAME && flags & PADDED_OR_PRIORITY == 0 { State::Field } else { State::Payload },
        )
    }

    /// Counts bytes of the payload. Returns `next`, unless the frame has ended.
    fn consume(&mut self, count: usize, next: State) -> State {
        self.remaining -= count;
        if self.remaining == 0 { State::FrameHeader(0) } else { next }
    }
}

/// Reads a byte of a header block. Pseudo-headers come first, so any other literal field ends the search.
fn mask_header_byte(state: State, byte: &mut u8) -> State {
    match (state, *byte) {
        // An indexed field, then literals with the names 1 (`:authority`) to 7 (`:scheme`) of the static table.
        (State::Field, 0x80..=0xfe) => State::Field,
        (State::Field, 0x01..=0x07 | 0x41..=0x47) => State::Length { is_authority: *byte & 0x07 == 1 },
        (State::Length { is_authority }, length) if (1..0x7f).contains(&(length & 0x7f)) => {
            if is_authority {
                // Clears the flag for Huffman coding.
                *byte &= 0x7f;
            }
            State::Value { remaining: length & 0x7f, is_authority }
        }
        (State::Value { remaining, is_authority }, _) => {
            if is_authority {
                *byte = b'x';
            }
            if remaining == 1 { State::Field } else { State::Value { remaining: remaining - 1, is_authority } }
        }
        _ => State::Payload,
    }
}

/// A connection whose input passes through an [`AuthorityMask`].
pub struct MaskedConnection {
    pub socket: Connection,
    pub mask: AuthorityMask,
}

impl AsyncRead for MaskedConnection {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let start = buffer.filled().len();
        ready!(Pin::new(&mut self.socket).poll_read(cx, buffer))?;
        self.mask.apply(&mut buffer.filled_mut()[start..]);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for MaskedConnection {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.socket).poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.socket).poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.socket.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_shutdown(cx)
    }
}

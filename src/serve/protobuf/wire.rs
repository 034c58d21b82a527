//! The protobuf wire format, and decoders for the messages that JSON represents as plain values.

use super::DecodeError;
use orrery_api::{MicroTime, Timestamp, Value};
use orrery_manifest as manifest;

/// The undecoded value of a field.
#[derive(Clone, Copy, Debug)]
pub(super) enum WireValue<'a> {
    /// A varint or fixed-width number.
    Number(u64),
    /// A length-delimited value: a string, bytes or a message.
    Bytes(&'a [u8]),
}

/// An iterator over the fields of a message. It ends after the first error.
pub(super) struct Reader<'a> {
    rest: &'a [u8],
}

const TRUNCATED: DecodeError = "the message is truncated";

impl<'a> Reader<'a> {
    pub(super) fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    fn field(&mut self) -> Result<(u32, WireValue<'a>), DecodeError> {
        let key = self.varint()?;
        let number = u32::try_from(key >> 3).map_err(|_| "invalid field number")?;
        let content = match key & 7 {
            0 => WireValue::Number(self.varint()?),
            1 => WireValue::Number(u64::from_le_bytes(self.fixed()?)),
            2 => {
                let len = usize::try_from(self.varint()?).map_err(|_| TRUNCATED)?;
                WireValue::Bytes(self.take(len)?)
            }
            5 => WireValue::Number(u32::from_le_bytes(self.fixed()?).into()),
            _ => return Err("unknown wire type"),
        };
        Ok((number, content))
    }

    fn varint(&mut self) -> Result<u64, DecodeError> {
        let mut value = 0_u64;
        for shift in (0..64).step_by(7) {
            let [byte] = self.fixed()?;
            value |= u64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return Ok(value);
            }
        }
        Err("a varint is too long")
    }

    fn fixed<const N: usize>(&mut self) -> Result<[u8; N], DecodeError> {
        self.take(N)?.try_into().map_err(|_| TRUNCATED)
    }

    fn take(&mut self, len: usize) -> Result<&'a [u8], DecodeError> {
        let (taken, rest) = self.rest.split_at_checked(len).ok_or(TRUNCATED)?;
        self.rest = rest;
        Ok(taken)
    }
}

impl<'a> Iterator for Reader<'a> {
    type Item = Result<(u32, WireValue<'a>), DecodeError>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.rest.is_empty() {
            return None;
        }
        let field = self.field();
        if field.is_err() {
            self.rest = &[];
        }
        Some(field)
    }
}

impl<'a> WireValue<'a> {
    /// Returns the length-delimited value, or an error for a number.
    pub(super) fn bytes(&self) -> Result<&'a [u8], DecodeError> {
        match self {
            Self::Bytes(bytes) => Ok(bytes),
            Self::Number(_) => Err("expected bytes, found a number"),
        }
    }

    /// Returns the number as a two's-complement `i64`, or an error for bytes.
    pub(super) fn number(&self) -> Result<i64, DecodeError> {
        match self {
            Self::Number(number) => Ok(number.cast_signed()),
            Self::Bytes(_) => Err("expected a number, found bytes"),
        }
    }
}

/// Decodes a UTF-8 string.
pub(super) fn text(bytes: &[u8]) -> Result<String, DecodeError> {
    std::str::from_utf8(bytes).map(str::to_owned).map_err(|_| "invalid UTF-8")
}

/// Decodes a double. Rejects NaN and infinities, which JSON cannot represent.
pub(super) fn double(content: &WireValue<'_>) -> Result<Value, DecodeError> {
    let number = f64::from_bits(content.number()?.cast_unsigned());
    if number.is_finite() { Ok(Value::Float(number)) } else { Err("a number is not finite") }
}

/// Decodes a `Time` or `MicroTime`. Returns null for the zero time.
pub(super) fn time(bytes: &[u8], micros: bool) -> Result<Value, DecodeError> {
    let mut secs = 0_i64;
    let mut nanos = 0_i64;
    for field in Reader::new(bytes) {
        match field? {
            (1, content) => secs = content.number()?,
            (2, content) => nanos = content.number()?,
            _ => {}
        }
    }
    // Times outside the years 1 to 9999 decode to null.
    let in_range =
        (-62_135_596_800..253_402_300_800).contains(&secs) && (0..1_000_000_000).contains(&nanos);
    if (secs, nanos) == (0, 0) || !in_range {
        return Ok(Value::Null);
    }
    Ok(match micros {
        true => MicroTime(secs * 1_000_000 + nanos / 1000).to_string().into(),
        false => Timestamp(secs).to_string().into(),
    })
}

/// Decodes a `Quantity` to its string form.
pub(super) fn quantity(bytes: &[u8]) -> Result<Value, DecodeError> {
    let mut quantity = String::new();
    for field in Reader::new(bytes) {
        if let (1, WireValue::Bytes(bytes)) = field? {
            quantity = text(bytes)?;
        }
    }
    Ok(quantity.into())
}

/// Decodes an `IntOrString`.
pub(super) fn int_or_string(bytes: &[u8]) -> Result<Value, DecodeError> {
    let mut is_string = false;
    let mut number = 0_i64;
    let mut string = String::new();
    for field in Reader::new(bytes) {
        match field? {
            (1, content) => is_string = content.number()? == 1,
            // The field is an int32, so only the low 32 bits count.
            (2, content) => number = i64::from(content.number()? as i32),
            (3, content) => string = text(content.bytes()?)?,
            _ => {}
        }
    }
    Ok(if is_string { string.into() } else { Value::Int(number) })
}

/// Decodes a message that wraps raw JSON.
pub(super) fn json(bytes: &[u8]) -> Result<Value, DecodeError> {
    let mut value = Value::Null;
    for field in Reader::new(bytes) {
        if let (1, WireValue::Bytes(bytes)) = field? {
            value = manifest::parse_json(&text(bytes)?).map_err(|_| "invalid embedded JSON")?;
        }
    }
    Ok(value)
}

/// Decodes a message that wraps a list of strings.
pub(super) fn string_list(bytes: &[u8]) -> Result<Value, DecodeError> {
    let mut string_list = Vec::new();
    for field in Reader::new(bytes) {
        if let (1, WireValue::Bytes(bytes)) = field? {
            string_list.push(Value::from(text(bytes)?));
        }
    }
    Ok(string_list.into())
}

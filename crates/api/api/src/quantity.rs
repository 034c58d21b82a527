//! Resource quantities: `500m`, `2Gi`, `1e3`.
//!
//! Models apimachinery/pkg/api/resource/quantity.go.

use std::cmp::Ordering;
use std::fmt;

use super::codec::{Codec, Measure};
use super::{Str, Value};

/// An exact amount and the format in which it is printed.
///
/// Equality and ordering ignore the format: `1` equals `1000m`.
#[derive(Clone, Copy, Debug, Default)]
pub struct Quantity {
    /// The amount in billionths, the smallest unit.
    nanos: i128,
    format: Format,
}

/// The suffix style of a quantity.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Format {
    /// `Ki`, `Mi`, `Gi` …
    BinarySi,
    /// `n`, `u`, `m`, none, `k`, `M`, `G` …
    #[default]
    DecimalSi,
    /// `e3`, `e6` …
    DecimalExponent,
}

const NANO: i128 = 1_000_000_000;

/// The maximum magnitude in billionths. Larger values are clamped, as upstream does.
const LIMIT: i128 = (1 << 63) * NANO - NANO;

const DECIMAL: [(&str, i32); 10] = [
    ("n", -9),
    ("u", -6),
    ("m", -3),
    ("", 0),
    ("k", 3),
    ("M", 6),
    ("G", 9),
    ("T", 12),
    ("P", 15),
    ("E", 18),
];

const BINARY: [(&str, u32); 6] =
    [("Ki", 10), ("Mi", 20), ("Gi", 30), ("Ti", 40), ("Pi", 50), ("Ei", 60)];

impl Quantity {
    /// Creates a quantity of `value` whole units.
    pub const fn new(value: i64, format: Format) -> Self {
        Self { nanos: value as i128 * NANO, format }
    }

    /// Creates a quantity of `value` thousandths.
    pub const fn milli(value: i64) -> Self {
        Self { nanos: value as i128 * (NANO / 1000), format: Format::DecimalSi }
    }

    /// Parses a quantity; `None` if it is malformed.
    pub fn parse(text: &str) -> Option<Self> {
        let (negative, unsigned) = match text.as_bytes().first()? {
            b'-' => (true, &text[1..]),
            b'+' => (false, &text[1..]),
            _ => (false, text),
        };
        let (integer, rest) = split_digits(unsigned);
        let (fraction, suffix) = rest.strip_prefix('.').map_or(("", rest), split_digits);
        if integer.is_empty() && fraction.is_empty() {
            return None;
        }
        let (scale, format) = Scale::parse(suffix)?;
        let nanos = scale.small_nanos(integer, fraction);
        let nanos = nanos.unwrap_or_else(|| scale.nanos(integer, fraction));
        Some(Self { nanos: if negative { -nanos } else { nanos }, format })
    }

    /// Returns the amount in whole units, rounded up.
    pub fn value(self) -> i64 {
        self.scaled(NANO)
    }

    /// Returns the amount in thousandths, rounded up.
    pub fn milli_value(self) -> i64 {
        self.scaled(NANO / 1000)
    }

    /// Rounds up to thousandths, the precision that the API stores.
    #[must_use]
    pub fn round_up_to_milli(self) -> Self {
        const MILLI: i128 = NANO / 1000;
        let rounded = self.nanos.div_euclid(MILLI) + i128::from(self.nanos.rem_euclid(MILLI) > 0);
        Self { nanos: rounded * MILLI, ..self }
    }

    pub fn is_zero(self) -> bool {
        self.nanos == 0
    }

    pub fn is_negative(self) -> bool {
        self.nanos < 0
    }

    /// Returns whether the amount is an integer.
    pub fn is_whole(self) -> bool {
        self.nanos % NANO == 0
    }

    /// Returns the sum in the format of `self`, or of `other` if `self` is zero.
    #[must_use]
    pub fn plus(self, other: Self) -> Self {
        let format = if self.is_zero() { other.format } else { self.format };
        Self { nanos: (self.nanos + other.nanos).clamp(-LIMIT, LIMIT), format }
    }

    /// Returns the difference, formatted as by [`Quantity::plus`].
    #[must_use]
    pub fn minus(self, other: Self) -> Self {
        self.plus(Self { nanos: -other.nanos, ..other })
    }

    fn scaled(self, unit: i128) -> i64 {
        let rounded = self.nanos.div_euclid(unit) + i128::from(self.nanos.rem_euclid(unit) > 0);
        rounded.clamp(i64::MIN.into(), i64::MAX.into()) as i64
    }
}

/// Splits `text` after its leading digits.
fn split_digits(text: &str) -> (&str, &str) {
    text.split_at(text.bytes().take_while(u8::is_ascii_digit).count())
}

/// Multiplies numbers that are not negative, which is much cheaper than multiplying signed ones.
fn checked_product(a: i128, b: i128) -> Option<i128> {
    a.unsigned_abs().checked_mul(b.unsigned_abs())?.try_into().ok()
}

/// The multiplier of a suffix, as a power of 10 or 2.
enum Scale {
    Decimal(i32),
    Binary(u32),
}

impl Scale {
    fn parse(suffix: &str) -> Option<(Self, Format)> {
        if let Some((_, power)) = DECIMAL.iter().find(|(s, _)| *s == suffix) {
            return Some((Self::Decimal(*power), Format::DecimalSi));
        }
        if let Some((_, power)) = BINARY.iter().find(|(s, _)| *s == suffix) {
            return Some((Self::Binary(*power), Format::BinarySi));
        }
        let exponent = suffix.strip_prefix(['e', 'E'])?;
        let digits = exponent.strip_prefix(['+', '-']).unwrap_or(exponent);
        if digits.is_empty() || !digits.bytes().all(|b| b.is_ascii_digit()) {
            return None;
        }
        // Beyond 10^±100 every result saturates; clamping keeps the loops short.
        let power = exponent
            .trim_start_matches('+')
            .parse()
            .unwrap_or(if exponent.starts_with('-') { -100 } else { 100 });
        Some((Self::Decimal(i32::clamp(power, -100, 100)), Format::DecimalExponent))
    }

    /// Does what [`Scale::nanos`] does for a short integer with a usual suffix, which cannot
    /// overflow.
    fn small_nanos(&self, integer: &str, fraction: &str) -> Option<i128> {
        if integer.len() > 6 || !fraction.is_empty() {
            return None;
        }
        let number = integer.bytes().fold(0, |number, digit| 10 * number + u64::from(digit - b'0'));
        match *self {
            Self::Decimal(-3) => Some(i128::from(number * 1_000_000)),
            Self::Decimal(0) => Some(i128::from(number) * NANO),
            Self::Binary(power @ ..=40) => Some(i128::from(number << power) * NANO),
            _ => None,
        }
    }

    /// Returns `integer.fraction` times the scale, in billionths rounded up.
    fn nanos(&self, integer: &str, fraction: &str) -> i128 {
        let digits = &integer[integer.bytes().take_while(|digit| *digit == b'0').count()..];
        if digits.len() > 30 {
            return LIMIT;
        }
        // Further decimals are below a billionth for any suffix.
        let fraction = &fraction[..fraction.len().min(36 - digits.len().min(30))];
        let digits = digits.bytes().chain(fraction.bytes());
        let mantissa = digits.fold(0, |number, digit| 10 * number + i128::from(digit - b'0'));
        let decimals = fraction.len() as i32;
        let (mantissa, power) = match *self {
            Self::Decimal(power) => (mantissa, power - decimals + 9),
            Self::Binary(power) => match checked_product(mantissa, 1 << power) {
                Some(product) => (product, 9 - decimals),
                None => return LIMIT,
            },
        };
        shift_decimal(mantissa, power).min(LIMIT)
    }
}

/// Returns `mantissa * 10^power` rounded up, or `LIMIT` on overflow.
fn shift_decimal(mantissa: i128, power: i32) -> i128 {
    if mantissa == 0 {
        return 0;
    }
    let small = 10u64.checked_pow(power.unsigned_abs()).map(i128::from);
    let factor = small.or_else(|| 10i128.checked_pow(power.unsigned_abs()));
    if power >= 0 {
        return factor.and_then(|factor| checked_product(mantissa, factor)).unwrap_or(LIMIT);
    }
    factor.map_or(1, |divisor| mantissa.div_euclid(divisor) + i128::from(mantissa % divisor > 0))
}

/// Formats the canonical form: the largest suffix of the format that leaves no fraction.
impl fmt::Display for Quantity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.nanos == 0 {
            return f.write_str("0");
        }
        // Like upstream, this falls back to decimal suffixes for fractional amounts and those below
        // 1Ki.
        if self.format == Format::BinarySi
            && self.nanos % NANO == 0
            && self.nanos.abs() >= 1024 * NANO
        {
            let mut value = self.nanos / NANO;
            let mut suffix = "";
            for (name, _) in BINARY {
                if value % 1024 != 0 {
                    break;
                }
                (value, suffix) = (value / 1024, name);
            }
            return write!(f, "{value}{suffix}");
        }
        let mut value = self.nanos;
        let mut power = -9;
        while value % 1000 == 0 && power < 18 {
            (value, power) = (value / 1000, power + 3);
        }
        match self.format {
            Format::DecimalExponent if power != 0 => write!(f, "{value}e{power}"),
            _ => {
                let suffix = DECIMAL.iter().find(|(_, p)| *p == power).map_or("", |(s, _)| s);
                write!(f, "{value}{suffix}")
            }
        }
    }
}

impl PartialEq for Quantity {
    fn eq(&self, other: &Self) -> bool {
        self.nanos == other.nanos
    }
}

impl Eq for Quantity {}

impl PartialOrd for Quantity {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Quantity {
    fn cmp(&self, other: &Self) -> Ordering {
        self.nanos.cmp(&other.nanos)
    }
}

impl Codec for Quantity {
    fn load(value: &Value) -> Self {
        match value {
            Value::Int(number) => Self::new(*number, Format::DecimalSi),
            Value::Float(number) => Self::parse(&super::json::float(*number)).unwrap_or_default(),
            other => Self::parse(other.text()).unwrap_or_default(),
        }
    }

    fn dump(&self) -> Value {
        Value::Str(Str::from(self.to_string()))
    }

    fn measure(&self, measure: &mut Measure) {
        measure.number(self.nanos as u64);
        measure.number((self.nanos >> 64) as u64);
    }

    fn share_with(&mut self, other: &Self) -> bool {
        self == other && self.format == other.format
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_integers_parse_like_any_number() {
        let suffixes = DECIMAL.map(|(it, _)| it).into_iter().chain(BINARY.map(|(it, _)| it));
        for suffix in suffixes.chain(["e0", "e-3"]) {
            for number in ["0", "1", "-7", "000500", "999999", "1000000"] {
                let parse = |fraction| Quantity::parse(&[number, fraction, suffix].concat());
                assert_eq!(parse("").unwrap(), parse(".0").unwrap(), "{number}{suffix}");
            }
        }
    }

    #[test]
    fn prints_in_canonical_form() {
        for (text, canonical) in [
            ("0", "0"),
            ("0Gi", "0"),
            ("0.5", "500m"),
            ("1500m", "1500m"),
            ("2000m", "2"),
            ("1000", "1k"),
            ("1024", "1024"),
            ("1024Ki", "1Mi"),
            ("1.5Gi", "1536Mi"),
            ("0.5Gi", "512Mi"),
            ("100Gi", "100Gi"),
            ("1000Ki", "1000Ki"),
            ("0.1Ki", "102400m"),
            ("1e3", "1e3"),
            ("1E3", "1e3"),
            ("12e6", "12e6"),
            ("1e0", "1"),
            ("+3", "3"),
            ("-1500m", "-1500m"),
            ("1.", "1"),
            (".5", "500m"),
            ("0.0000000001", "1n"),
            ("1E", "1E"),
        ] {
            let quantity = Quantity::parse(text).map(|q| q.to_string());
            assert_eq!(quantity.as_deref(), Some(canonical), "{text}");
        }
    }

    #[test]
    fn rejects_malformed_quantities() {
        for text in
            ["", " 1", "1 ", "1.2.3", "abc", "1KI", "1mm", "--1", "e3", ".", "1e", "1e+", "é"]
        {
            assert!(Quantity::parse(text).is_none(), "{text}");
        }
    }

    #[test]
    fn rounds_up_and_is_bounded() {
        let parse = |text| Quantity::parse(text).unwrap();
        assert_eq!((parse("0.1m").milli_value(), parse("1500m").value()), (1, 2));
        assert_eq!(parse("-1500m").value(), -1);
        assert_eq!(parse("9999999999999999999999999999999999999999Ei").value(), i64::MAX);
        assert_eq!(parse("1e99").value(), i64::MAX);
        assert_eq!(parse("1e-99").milli_value(), 1);
        assert_eq!(parse("1"), parse("1000m"));
        assert_eq!(parse("1Gi").plus(parse("512Mi")).to_string(), "1536Mi");
        assert_eq!(Quantity::default().plus(parse("1Gi")).to_string(), "1Gi");
    }
}

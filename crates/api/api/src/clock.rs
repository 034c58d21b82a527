//! Time conversion between the cluster and a real client, when the simulation runs faster or slower
//! than the client's clock.
//!
//! Clients compare cluster timestamps with their own clock: `kubectl describe` prints `<invalid>`
//! as the age of an object created in the future, token sources refresh by `expirationTimestamp`,
//! and leaders record when they last renewed their lease. So every timestamp in an object is
//! converted to client time in responses, and back to cluster time in requests. Ages and tables
//! then count client seconds, and nothing appears to come from the future. Durations in objects are
//! not converted: at 10x speed, a grace period of 30 seconds ends after three.
//!
//! Invariant: a timestamp that a client reads and sends back keeps its stored value, even though
//! several simulated seconds may map to one client second. Otherwise the immutable
//! `creationTimestamp` would appear changed, and controllers that make no-op writes would never
//! settle.

use serde::{Deserialize, Serialize};

use super::schema::{Ty, Type};
use super::{MicroTime, Object, Str, Timestamp, Value, parse_rfc3339, schema};
use orrery_sim::{Duration, Time};

/// The mapping between a client's clock and simulated time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Clock {
    /// The time at which both clocks agreed, in microseconds.
    since: i64,
    /// Simulated milliseconds per client second; 0 if the clocks are the same.
    thousandths: u32,
}

impl Clock {
    /// Creates a clock that agrees with the cluster at `since`, after which `thousandths` simulated
    /// milliseconds pass per client second.
    pub fn new(since: Time, thousandths: u32) -> Self {
        let thousandths = if thousandths == 1000 { 0 } else { thousandths };
        Self { since: MicroTime::at(since).0, thousandths }
    }

    /// Creates a clock from the result of [`Clock::parts`].
    pub const fn of((since, thousandths): (i64, u32)) -> Self {
        Self { since, thousandths }
    }

    /// Returns the time at which both clocks agreed, in microseconds, and the simulated
    /// milliseconds per client second (0 if the clocks are the same).
    pub const fn parts(&self) -> (i64, u32) {
        (self.since, self.thousandths)
    }

    /// Returns whether client time equals simulated time.
    pub fn is_same(&self) -> bool {
        self.thousandths == 0
    }

    /// Converts a simulated time to client time.
    pub fn at(&self, time: Time) -> Time {
        MicroTime(self.client_micros(MicroTime::at(time).0)).time()
    }

    /// Converts a client duration to a simulated duration.
    pub fn lasting(&self, time: Duration) -> Duration {
        match self.thousandths {
            0 => time,
            thousandths => time * thousandths / 1000,
        }
    }

    /// Returns `object` with its timestamps in client time.
    pub fn object(&self, object: &Object) -> Object {
        if self.is_same() {
            return object.clone();
        }
        let mut value = object.to_value();
        self.convert_to_client(object.resource().ty(), &mut value);
        Object::load(object.resource(), &value).at_revision(object.revision)
    }

    /// Returns the document `value` with its timestamps in client time.
    pub fn document(&self, mut value: Value) -> Value {
        if let (false, Some(ty)) = (self.is_same(), schema::named(value.at("kind").text())) {
            self.convert_to_client(ty, &mut value);
        }
        value
    }

    /// Converts the timestamps in `value`, a full or partial object of type `ty` sent by a client,
    /// to simulated time. Those that the client left unchanged get their exact value from `stored`.
    pub fn convert_to_simulated(&self, ty: &Type, value: &mut Value, stored: &Value) {
        let convert = |micros: i64, stored: &Value, ty: &Ty| match parse_rfc3339(stored.text()) {
            Some(original)
                if format_time(self.client_micros(original), ty) == format_time(micros, ty) =>
            {
                original
            }
            _ => self.simulated_micros(micros),
        };
        if !self.is_same() {
            convert_fields(ty, value, stored, &convert);
        }
    }

    fn convert_to_client(&self, ty: &Type, value: &mut Value) {
        convert_fields(ty, value, &Value::Null, &|micros, _, _| self.client_micros(micros));
    }

    /// Converts simulated microseconds to client time. Times before `since` are unchanged.
    fn client_micros(&self, micros: i64) -> i64 {
        let elapsed = micros.saturating_sub(self.since);
        match i64::from(self.thousandths) {
            thousandths if thousandths > 0 && elapsed > 0 => {
                self.since + scaled(elapsed, 1000, thousandths)
            }
            _ => micros,
        }
    }

    fn simulated_micros(&self, micros: i64) -> i64 {
        let elapsed = micros.saturating_sub(self.since);
        match i64::from(self.thousandths) {
            thousandths if thousandths > 0 && elapsed > 0 => {
                self.since.saturating_add(scaled(elapsed, thousandths, 1000))
            }
            _ => micros,
        }
    }
}

fn scaled(micros: i64, numerator: i64, denominator: i64) -> i64 {
    let scaled = i128::from(micros) * i128::from(numerator) / i128::from(denominator);
    i64::try_from(scaled).unwrap_or(i64::MAX)
}

fn format_time(micros: i64, ty: &Ty) -> Str {
    match ty {
        Ty::MicroTime => MicroTime(micros).to_string().into(),
        _ => Timestamp(micros.div_euclid(1_000_000)).to_string().into(),
    }
}

/// Applies `convert` to every timestamp field, passing it the corresponding value in `stored`.
fn convert_fields(
    ty: &Type,
    value: &mut Value,
    stored: &Value,
    convert: &impl Fn(i64, &Value, &Ty) -> i64,
) {
    for field in &ty.fields {
        if !value.at(field.name).is_null() {
            convert_value(&field.ty, value.entry(field.name), stored.at(field.name), convert);
        }
    }
}

fn convert_value(
    ty: &Ty,
    value: &mut Value,
    stored: &Value,
    convert: &impl Fn(i64, &Value, &Ty) -> i64,
) {
    match ty {
        Ty::Time | Ty::MicroTime => {
            if let Some(micros) = parse_rfc3339(value.text()) {
                *value = format_time(convert(micros, stored, ty), ty).into();
            }
        }
        Ty::Object(id) => convert_fields(id.get(), value, stored, convert),
        Ty::List(item) if !value.items().is_empty() => {
            for (index, value) in value.make_list().iter_mut().enumerate() {
                let stored = stored.items().get(index).unwrap_or(Value::null());
                convert_value(item, value, stored, convert);
            }
        }
        Ty::Map(item) if value.as_map().is_some() => {
            for (key, value) in value.make_map().iter_mut() {
                convert_value(item, value, stored.at(key), convert);
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Resource;
    use crate::testkit::document;

    const START: i64 = 1_767_603_600;

    fn pod(created: i64, ready: i64) -> Value {
        let [created, ready] = [created, ready].map(|secs| Timestamp(START + secs).to_string());
        document(&format!(
            "{{apiVersion: v1, kind: Pod, metadata: {{name: a, creationTimestamp: '{created}', \
             annotations: {{at: '{ready}'}}}}, status: {{conditions: [{{type: Ready, status: 'True', \
             lastTransitionTime: '{ready}'}}]}}}}"
        ))
    }

    #[test]
    fn timestamps_round_trip_through_client_time() {
        let clock = Clock::new(Time::from_secs(START as u64), 10_000);
        let to_client = |value: &Value| {
            let object = Object::load(Resource::PODS, value);
            clock.object(&object).to_value()
        };
        let times = |value: &Value| {
            let condition = &value.at_path(&["status", "conditions"]).items()[0];
            let created = value.at_path(&["metadata", "creationTimestamp"]).text();
            [created, condition.at("lastTransitionTime").text()]
                .map(|time| parse_rfc3339(time).unwrap() / 1_000_000 - START)
        };
        let stored = pod(105, 1234);
        let seen = to_client(&stored);
        assert_eq!(times(&seen), [10, 123]);
        assert_eq!(times(&to_client(&pod(-5, 0))), [-5, 0], "the clocks had not diverged yet");
        // Only fields that the schema declares as timestamps are converted.
        let path = ["metadata", "annotations", "at"];
        assert_eq!(seen.at_path(&path), stored.at_path(&path));
        let mut back = seen.clone();
        clock.convert_to_simulated(Resource::PODS.ty(), &mut back, &stored);
        assert_eq!(times(&back), [105, 1234], "unchanged timestamps are restored");
        let mut new = pod(10, 130);
        clock.convert_to_simulated(Resource::PODS.ty(), &mut new, &stored);
        assert_eq!(times(&new), [105, 1300], "new timestamps are in client time");
        assert_eq!(times(&to_client(&new)), [10, 130]);
    }

    #[test]
    fn clock_scales_time_unless_speed_is_one() {
        let clock = Clock::new(Time::from_secs(5), 1000);
        assert!(clock.is_same() && clock.at(Time::from_secs(9)) == Time::from_secs(9));
        let slow = Clock::new(Time::from_secs(100), 500);
        assert_eq!(slow.at(Time::from_secs(110)), Time::from_secs(120));
        assert_eq!(slow.lasting(Duration::from_secs(10)), Duration::from_secs(5));
    }
}

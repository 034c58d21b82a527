//! A client's clock beside that of the cluster, where simulated time passes faster or slower than
//! the client's.
//!
//! Clients compare times of the cluster with their own: `kubectl describe` calls the age of what
//! was made in the future `<invalid>`, sources of tokens renew them by `expirationTimestamp`, and
//! whoever leads writes down when it last renewed its lease. So whatever an object holds that is a
//! time, a client gets as the moment at which its own clock showed it, and what it sends is read
//! back the same way. Ages and tables then count the client's seconds, and nothing is ever from the
//! future. Durations that are part of an object stay the cluster's: a grace period of 30 seconds at
//! ten times the speed is over after three.
//!
//! Invariant: what a client has read and sends back means what it was, though several simulated
//! seconds may look like one to it. Otherwise `creationTimestamp`, which nobody may change, would
//! seem changed, and controllers that write without need would never come to rest.

use serde::{Deserialize, Serialize};

use super::schema::{Ty, Type};
use super::{MicroTime, Object, Str, Timestamp, Value, parse_rfc3339, schema};
use orrery_sim::{Duration, Time};

/// How a client's clock runs beside the cluster's.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Clock {
    /// When both showed the same, in microseconds.
    since: i64,
    /// How many thousandths of a simulated second pass in a second; 0 where it is the same clock.
    thousandths: u32,
}

impl Clock {
    /// One that showed `since` when the cluster's did, which runs at this speed since then.
    pub fn new(since: Time, thousandths: u32) -> Self {
        let thousandths = if thousandths == 1000 { 0 } else { thousandths };
        Self { since: MicroTime::at(since).0, thousandths }
    }

    /// One of these parts, as [`Clock::parts`] tells them.
    pub const fn of((since, thousandths): (i64, u32)) -> Self {
        Self { since, thousandths }
    }

    /// When both showed the same, in microseconds, and how many thousandths of a simulated second
    /// pass in a second, or 0 where it is the same clock.
    pub const fn parts(&self) -> (i64, u32) {
        (self.since, self.thousandths)
    }

    /// Whether it is the cluster's own.
    pub fn is_same(&self) -> bool {
        self.thousandths == 0
    }

    /// What it shows at a simulated time.
    pub fn at(&self, time: Time) -> Time {
        MicroTime(self.told(MicroTime::at(time).0)).time()
    }

    /// The simulated time that passes in `time` of the client's.
    pub fn lasting(&self, time: Duration) -> Duration {
        match self.thousandths {
            0 => time,
            thousandths => time * thousandths / 1000,
        }
    }

    /// An object as a client with this clock sees it.
    pub fn object(&self, object: &Object) -> Object {
        if self.is_same() {
            return object.clone();
        }
        let mut value = object.to_value();
        self.tell(object.resource().ty(), &mut value);
        Object::load(object.resource(), &value).at_revision(object.revision)
    }

    /// A document as a client with this clock sees it.
    pub fn document(&self, mut value: Value) -> Value {
        if let (false, Some(ty)) = (self.is_same(), schema::named(value.at("kind").text())) {
            self.tell(ty, &mut value);
        }
        value
    }

    /// What a client means that sends `value`, all or some of an object of type `ty`, and has seen
    /// it as it is `stored`.
    pub fn hear(&self, ty: &Type, value: &mut Value, stored: &Value) {
        let meant = |micros: i64, stored: &Value, ty: &Ty| match parse_rfc3339(stored.text()) {
            Some(known) if written(self.told(known), ty) == written(micros, ty) => known,
            _ => self.heard(micros),
        };
        if !self.is_same() {
            fields(ty, value, stored, &meant);
        }
    }

    fn tell(&self, ty: &Type, value: &mut Value) {
        fields(ty, value, &Value::Null, &|micros, _, _| self.told(micros));
    }

    /// A simulated time by this clock. Before it ran apart, both showed the same.
    fn told(&self, micros: i64) -> i64 {
        let passed = micros.saturating_sub(self.since);
        match i64::from(self.thousandths) {
            thousandths if thousandths > 0 && passed > 0 => {
                self.since + scaled(passed, 1000, thousandths)
            }
            _ => micros,
        }
    }

    fn heard(&self, micros: i64) -> i64 {
        let passed = micros.saturating_sub(self.since);
        match i64::from(self.thousandths) {
            thousandths if thousandths > 0 && passed > 0 => {
                self.since.saturating_add(scaled(passed, thousandths, 1000))
            }
            _ => micros,
        }
    }
}

fn scaled(micros: i64, times: i64, parts: i64) -> i64 {
    let scaled = i128::from(micros) * i128::from(times) / i128::from(parts);
    i64::try_from(scaled).unwrap_or(i64::MAX)
}

fn written(micros: i64, ty: &Ty) -> Str {
    match ty {
        Ty::MicroTime => MicroTime(micros).to_string().into(),
        _ => Timestamp(micros.div_euclid(1_000_000)).to_string().into(),
    }
}

/// Changes every field that is a time, given what stands in its place in `beside`.
fn fields(ty: &Type, value: &mut Value, beside: &Value, change: &impl Fn(i64, &Value, &Ty) -> i64) {
    for field in &ty.fields {
        if !value.at(field.name).is_null() {
            each(&field.ty, value.entry(field.name), beside.at(field.name), change);
        }
    }
}

fn each(ty: &Ty, value: &mut Value, beside: &Value, change: &impl Fn(i64, &Value, &Ty) -> i64) {
    match ty {
        Ty::Time | Ty::MicroTime => {
            if let Some(micros) = parse_rfc3339(value.text()) {
                *value = written(change(micros, beside, ty), ty).into();
            }
        }
        Ty::Object(id) => fields(id.get(), value, beside, change),
        Ty::List(item) if !value.items().is_empty() => {
            for (index, value) in value.make_list().iter_mut().enumerate() {
                let beside = beside.items().get(index).unwrap_or(Value::null());
                each(item, value, beside, change);
            }
        }
        Ty::Map(item) if value.as_map().is_some() => {
            for (key, value) in value.make_map().iter_mut() {
                each(item, value, beside.at(key), change);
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
    fn times_are_those_of_the_client_and_back() {
        let clock = Clock::new(Time::from_secs(START as u64), 10_000);
        let shown = |value: &Value| {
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
        let seen = shown(&stored);
        assert_eq!(times(&seen), [10, 123]);
        assert_eq!(times(&shown(&pod(-5, 0))), [-5, 0], "both clocks were one then");
        // Only what is declared to be a time is one.
        let path = ["metadata", "annotations", "at"];
        assert_eq!(seen.at_path(&path), stored.at_path(&path));
        let mut back = seen.clone();
        clock.hear(Resource::PODS.ty(), &mut back, &stored);
        assert_eq!(times(&back), [105, 1234], "it is what it was");
        let mut new = pod(10, 130);
        clock.hear(Resource::PODS.ty(), &mut new, &stored);
        assert_eq!(times(&new), [105, 1300], "what is new is read by the client's clock");
        assert_eq!(times(&shown(&new)), [10, 130]);
    }

    #[test]
    fn a_clock_that_runs_alike_changes_nothing() {
        let clock = Clock::new(Time::from_secs(5), 1000);
        assert!(clock.is_same() && clock.at(Time::from_secs(9)) == Time::from_secs(9));
        let slow = Clock::new(Time::from_secs(100), 500);
        assert_eq!(slow.at(Time::from_secs(110)), Time::from_secs(120));
        assert_eq!(slow.lasting(Duration::from_secs(10)), Duration::from_secs(5));
    }
}

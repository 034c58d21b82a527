//! The cost of jq's operations, charged to the budget of the command.

use orrery_api::Value;
use orrery_sim::budget::{Budget, Exceeded, check_depth, check_size};

/// The bytes of a string that cost one step.
const BYTES_PER_STEP: usize = 16;
/// The bytes charged for one output or entry. They are the same on every platform.
const ITEM_BYTES: usize = 24;

type Charged<T = ()> = Result<T, String>;

/// A budget that keeps failing once a limit is exceeded, so that a filter cannot catch the error.
#[derive(Default)]
pub struct Meter {
    budget: Budget,
    exceeded: Option<Exceeded>,
}

impl Meter {
    fn check(&mut self, result: Result<(), Exceeded>) -> Charged {
        self.exceeded = self.exceeded.or(result.err());
        self.exceeded.map_or(Ok(()), |limit| Err(limit.to_string()))
    }

    pub fn enter(&mut self) -> Charged {
        let result = self.budget.enter();
        self.check(result)
    }

    pub fn leave(&mut self) {
        self.budget.leave();
    }

    pub fn step(&mut self, steps: usize) -> Charged {
        let result = self.budget.step(steps as u64);
        self.check(result)
    }

    /// Charges for `bytes` of output.
    pub fn print(&mut self, bytes: usize) -> Charged {
        let result = self.budget.allocate(bytes);
        self.check(result)
    }

    /// Charges for `count` new values of `items` items each.
    pub fn produce(&mut self, count: usize, items: usize) -> Charged {
        let items = count.saturating_mul(items);
        self.check(check_size(items.saturating_mul(ITEM_BYTES)))?;
        self.step(items)
    }

    /// Charges for a pass over the characters or direct children of a value.
    pub fn scan(&mut self, value: &Value) -> Charged {
        let children = value.as_map().map_or(value.items().len(), |fields| fields.len());
        self.step(1 + children + value.text().len() / BYTES_PER_STEP)
    }

    /// Charges for a pass over a whole value, checks its size and depth, and returns the steps.
    /// Shared parts count once per occurrence.
    pub fn read(&mut self, value: &Value) -> Charged<usize> {
        self.visit(value, "", 0, &mut 0)
    }

    /// Returns a new value if it is within the limits.
    pub fn built(&mut self, value: Value) -> Charged<Value> {
        self.read(&value).map(|_| value)
    }

    fn visit(
        &mut self,
        value: &Value,
        key: &str,
        depth: usize,
        bytes: &mut usize,
    ) -> Charged<usize> {
        let text = key.len() + value.text().len();
        // Printing indents each level.
        *bytes += text + 2 * depth;
        self.check(check_depth(depth).and(check_size(*bytes)))?;
        let mut steps = 1 + text / BYTES_PER_STEP;
        self.step(steps)?;
        for item in value.items() {
            steps += self.visit(item, "", depth + 1, bytes)?;
        }
        if let Value::Map(fields) = value {
            for (key, item) in fields.iter() {
                steps += self.visit(item, key, depth + 1, bytes)?;
            }
        }
        Ok(steps)
    }

    /// Charges for a builtin that takes the input and at most one value.
    pub fn call(&mut self, name: &str, input: &Value, arg: &Value) -> Charged {
        if matches!(name, "length" | "keys" | "has" | "type" | "not") {
            return self.scan(arg);
        }
        let pairs = self.read(input)?.saturating_mul(self.read(arg)?);
        match name {
            "contains" | "inside" => self.step(pairs),
            "test" => self.step(pairs.saturating_mul(BYTES_PER_STEP)),
            "split" => self.produce(input.text().matches(arg.text()).count(), 1),
            "join" => {
                let count = input.as_map().map_or(input.items().len(), |fields| fields.len());
                self.check(check_size(count.saturating_mul(arg.text().len())))
            }
            _ => Ok(()),
        }
    }
}

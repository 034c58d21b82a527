//! The engine's benchmarks, for `cargo xtask bench --browser`. The shipped module lacks them.

use js_sys::{ArrayBuffer, WebAssembly};
use orrery_bench::{Meter, NAMES, Suite, TYPED, keystrokes};
use orrery_presenter::BenchmarkSuite;
use orrery_protocol::remote::Benchmarks;
use wasm_bindgen::JsCast;

struct EngineSuite(Suite);

impl BenchmarkSuite for EngineSuite {
    fn describe(&self) -> Benchmarks {
        Benchmarks {
            names: NAMES.map(str::to_owned).to_vec(),
            manifest: keystrokes().next().unwrap_or_default(),
            typed: TYPED.to_owned(),
        }
    }

    fn measure(&mut self, name: &str) -> Option<String> {
        self.0.measure(name).map(|figure| figure.to_string())
    }
}

pub(super) fn suite() -> Option<Box<dyn BenchmarkSuite>> {
    Some(Box::new(EngineSuite(Suite::new(Meter { clock: super::clock, memory }))))
}

/// Returns the size of this module's memory, which grows and never shrinks.
fn memory() -> u64 {
    let memory: WebAssembly::Memory = wasm_bindgen::memory().unchecked_into();
    memory.buffer().unchecked_into::<ArrayBuffer>().byte_length().into()
}

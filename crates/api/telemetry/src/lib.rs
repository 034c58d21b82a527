//! The formats in which components report on themselves: klog lines and Prometheus metrics.
//!
//! Models k8s.io/component-base: logs and metrics.

pub mod klog;
pub mod prometheus;

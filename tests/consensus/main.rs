//! Random simulations of Raft and etcd, and a comparison with recorded runs of Raft.
//!
//! Both crates are generic, so their code is compiled here. These tests are a package of their own
//! so that the other integration tests need no optimization.

mod etcd_simulation;
mod raft_differential;
mod raft_simulation;

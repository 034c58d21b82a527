//! An allocator that keeps small blocks in one free list for each size.
//!
//! A cluster allocates and frees millions of small blocks. dlmalloc, the default in WebAssembly,
//! splits and merges them, and misses the CPU cache on their neighbors. mimalloc, which the command
//! uses, is C code that does not build for this target.
//!
//! Invariant: a block on a free list has that list's size, is not in use, and starts with a pointer
//! to the next one. A block never changes its size, so the memory held for a size is its peak.

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::ptr::{copy_nonoverlapping, null_mut};

/// The difference between block sizes. The smallest block has room for a pointer.
const STEP: usize = 8;
/// The largest block. Larger allocations go to the system allocator.
const BLOCK_MAX: usize = 1024;
/// The memory that an empty list takes from the system allocator, and never returns.
const SLAB: Layout = Layout::new::<[u128; 1024]>();

thread_local! {
    /// The first free block of each size, by its number of steps.
    static FREE: [Cell<*mut u8>; BLOCK_MAX / STEP + 1] =
        const { [const { Cell::new(null_mut()) }; _] };
}

/// A global allocator with size classes for small blocks.
#[derive(Clone, Copy, Debug)]
pub struct SizeClasses;

/// Returns the size of the block for `layout`; `None` if the system allocator serves it.
///
/// The size is a multiple of the alignment, so each block of a slab is aligned.
fn block_size(layout: Layout) -> Option<usize> {
    let size = layout.pad_to_align().size().next_multiple_of(STEP);
    (size <= BLOCK_MAX && layout.align() <= SLAB.align()).then_some(size)
}

/// Puts a block on its free list.
///
/// # Safety
///
/// `block` is an unused block of `size` bytes in a slab.
unsafe fn push(block: *mut u8, size: usize) {
    let next = FREE.with(|lists| lists[size / STEP].replace(block));
    // SAFETY: the block is unused, and has the size and alignment of a pointer at least.
    unsafe { block.cast::<*mut u8>().write(next) }
}

/// Takes the most recently freed block of `size` bytes.
fn pop(size: usize) -> Option<*mut u8> {
    FREE.with(|lists| {
        let list = &lists[size / STEP];
        let block = Some(list.get()).filter(|block| !block.is_null())?;
        // SAFETY: a free block starts with the pointer that `push` wrote.
        list.set(unsafe { block.cast::<*mut u8>().read() });
        Some(block)
    })
}

/// Cuts a new slab into blocks of `size` bytes, and returns the first; null if memory is exhausted.
#[cold]
fn refill(size: usize) -> *mut u8 {
    // SAFETY: a slab is not empty.
    let slab = unsafe { System.alloc(SLAB) };
    if !slab.is_null() {
        for at in (1..SLAB.size() / size).rev() {
            // SAFETY: the block lies within the new slab, and overlaps no other.
            unsafe { push(slab.add(at * size), size) }
        }
    }
    slab
}

// SAFETY: a layout always maps to the same list or to the system allocator, and a block is on its
// list only while it is free. Inlining is off, since the engine allocates in thousands of places.
unsafe impl GlobalAlloc for SizeClasses {
    #[inline(never)]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        match block_size(layout) {
            Some(size) => pop(size).unwrap_or_else(|| refill(size)),
            // SAFETY: the caller's guarantees carry over.
            None => unsafe { System.alloc(layout) },
        }
    }

    #[inline(never)]
    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: `block` was allocated with this layout, so it came from the same place.
        unsafe {
            match block_size(layout) {
                Some(size) => push(block, size),
                None => System.dealloc(block, layout),
            }
        }
    }

    #[inline(never)]
    unsafe fn realloc(&self, block: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: the caller guarantees that `size` is valid with this alignment, and that `block`
        // was allocated with `layout`. A new block does not overlap it.
        unsafe {
            let resized = Layout::from_size_align_unchecked(size, layout.align());
            match (block_size(layout), block_size(resized)) {
                (None, None) => System.realloc(block, layout, size),
                (old, new) if old == new => block,
                _ => {
                    let moved = self.alloc(resized);
                    if !moved.is_null() {
                        copy_nonoverlapping(block, moved, size.min(layout.size()));
                        self.dealloc(block, layout);
                    }
                    moved
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    #[cfg(target_arch = "wasm32")]
    use wasm_bindgen_test::wasm_bindgen_test as test;

    /// The test harness and the tests below run on it.
    #[global_allocator]
    static ALLOCATOR: SizeClasses = SizeClasses;

    /// Frees `bytes`, and returns the address that they had.
    fn free(bytes: Vec<u8>) -> usize {
        std::hint::black_box(&bytes).as_ptr().addr()
    }

    #[test]
    fn blocks_of_every_layout_are_aligned_and_disjoint() {
        let mut blocks = Vec::new();
        for align in [1, 2, 4, 8, 16, 32, 4096] {
            // Enough to use up a slab of each of the larger sizes.
            for size in (1..BLOCK_MAX + 40).flat_map(|size| [size; 3]) {
                let layout = Layout::from_size_align(size, align).unwrap();
                // SAFETY: the layout is not empty.
                blocks.push((unsafe { SizeClasses.alloc(layout) }, layout));
            }
        }
        assert!(blocks.iter().all(|(at, it)| !at.is_null() && at.addr() % it.align() == 0));
        let ends: std::collections::BTreeMap<_, _> =
            blocks.iter().map(|(at, layout)| (at.addr(), at.addr() + layout.size())).collect();
        assert_eq!(ends.len(), blocks.len());
        assert!(ends.values().zip(ends.keys().skip(1)).all(|(end, next)| end <= next));
    }

    #[test]
    fn contents_survive_growing_and_shrinking_across_the_largest_block() {
        let contents = |id: usize, len: usize| (0..len).map(move |at| (id * 31 + at) as u8);
        let mut vectors = vec![Vec::new(); 50];
        for round in 0..300 {
            for (id, vector) in vectors.iter_mut().enumerate() {
                assert!(vector.iter().copied().eq(contents(id, vector.len())));
                let len = (round * (id + 1) * 7) % (2 * BLOCK_MAX);
                vector.truncate(len);
                vector.reserve_exact(len - vector.len());
                vector.extend(contents(id, len).skip(vector.len()));
                vector.shrink_to_fit();
            }
        }
    }

    #[test]
    fn a_freed_block_is_reused_for_its_size_only() {
        let first = free(vec![1; 100]);
        assert_eq!(free(vec![1; 104]), first);
        assert_ne!(free(vec![1; 105]), first);
    }

    #[cfg(not(target_arch = "wasm32"))]
    #[test]
    fn a_block_can_be_freed_by_another_thread() {
        let bytes = std::thread::scope(|scope| scope.spawn(|| vec![1; 200]).join().unwrap());
        let first = free(bytes);
        assert_eq!(free(vec![1; 200]), first);
    }
}

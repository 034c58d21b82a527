//! What a feature may use of the page.
//!
//! Every feature gets a [`Context`]: the views, the settings, and the `actions`.
//! One that keeps state, or reads another's, lists that in a [`feature_context!`].
//!
//! Invariant: no feature holds the `Page`, and the state in its context is private to its module.

mod actions;

use std::ops::Deref;

use leptos::prelude::*;

use crate::page::{Page, Shared};
use crate::store::ViewStore;

#[derive(Clone, Copy)]
pub struct Context {
    page: &'static Page,
}

/// A context with the state that one feature may use.
pub trait FeatureContext {
    fn of(shared: Context, page: &Page) -> Self;
}

impl Context {
    /// Creates the context of a page, which from then on lives as long as its tab.
    pub fn new(page: Page) -> Self {
        Self { page: Box::leak(Box::new(page)) }
    }

    /// Returns another feature's context, to call that feature with.
    pub fn to<T: FeatureContext>(self) -> T {
        T::of(self, self.page)
    }

    /// Returns a context that shows other views. Its handles, about a kilobyte, are never freed.
    pub fn with_store(self, store: ViewStore) -> Self {
        Self::new(Page { shared: Shared { store, ..self.page.shared }, ..*self.page })
    }
}

impl Deref for Context {
    type Target = Shared;

    fn deref(&self) -> &Shared {
        &self.page.shared
    }
}

impl FeatureContext for Context {
    fn of(shared: Context, _: &Page) -> Self {
        shared
    }
}

/// Returns the context of the component that is being created.
pub fn context<T: FeatureContext>() -> T {
    expect_context::<Context>().to()
}

/// Declares a feature's context, with the fields of `Page` that it may use.
macro_rules! feature_context {
    ($name:ident { $($field:ident: $state:ty,)* }) => {
        #[derive(Clone, Copy)]
        pub struct $name {
            shared: $crate::context::Context,
            $($field: $state,)*
        }

        impl $crate::context::FeatureContext for $name {
            fn of(shared: $crate::context::Context, page: &$crate::page::Page) -> Self {
                Self { shared, $($field: page.$field,)* }
            }
        }

        impl std::ops::Deref for $name {
            type Target = $crate::context::Context;

            fn deref(&self) -> &Self::Target {
                &self.shared
            }
        }
    };
}

pub(crate) use feature_context;

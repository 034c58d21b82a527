//! The macro that defines messages.

/// Defines messages, each in English and then in Korean:
///
/// - `NAME = "Runs", "실행 중";` is a constant of type `Texts`.
/// - `name(pod: &str) = "{pod} runs", "{pod} 실행 중";` is a function that returns a `Message`. An
///   argument declared like `pods: u32 as grouped` is shown as that function formats it.
/// - A second pair of texts makes a `ProposalText`: its summary, and then its cost.
/// - `name(pod: &str): Failed, …;` with two pairs makes a `Fault`: its cause, and then its fix. A
///   block of faults holds nothing else, and lists them in `FAULTS`.
macro_rules! texts {
    (@check $name:ident($($arg:ident),*), $en:expr, $ko:expr) => {
        const _: () = assert!(
            $crate::message::uses_exactly(&$en, &[$(stringify!($arg)),*])
                && $crate::message::uses_exactly(&$ko, &[$(stringify!($arg)),*]),
            concat!("the placeholders of `", stringify!($name), "` differ from its arguments"),
        );
    };
    (@one $(#[$doc:meta])* $name:ident = $en:literal, $ko:literal) => {
        $crate::texts!(@check $name(), [$en], [$ko]);
        $(#[$doc])*
        pub const $name: $crate::Texts = [$en, $ko];
    };
    (@one $(#[$doc:meta])* $name:ident($($arg:ident: $ty:ty $(as $show:ident)?),+) =
     $en:literal, $ko:literal) => {
        $crate::texts!(@check $name($($arg),+), [$en], [$ko]);
        $(#[$doc])*
        pub fn $name($($arg: $ty),+) -> $crate::Message {
            let names = concat!($(stringify!($arg), " "),+);
            $crate::Message::new(&[$en, $ko], names, &[$(&$($show)?($arg)),+])
        }
    };
    (@one $name:ident($($arg:ident: $ty:ty),*) =
     $en:literal, $ko:literal, $cost:literal, $ko_cost:literal) => {
        $crate::texts!(@check $name($($arg),*), [$en, $cost], [$ko, $ko_cost]);
        pub fn $name($($arg: $ty),*) -> $crate::stress::advice::ProposalText {
            let names = concat!($(stringify!($arg), " "),*);
            $crate::stress::advice::ProposalText {
                summary: $crate::Message::new(&[$en, $ko], names, &[$(&$arg),*]),
                cost: $crate::Message::new(&[$cost, $ko_cost], names, &[$(&$arg),*]),
            }
        }
    };
    ($($(#[$doc:meta])* $name:ident $(($($args:tt)*))? = $($text:literal),+;)*) => {
        $($crate::texts!(@one $(#[$doc])* $name $(($($args)*))? = $($text),+);)*
    };
    ($($name:ident($($arg:ident: $ty:ty),*): $state:ident,
       $en:literal, $ko:literal, $fix:literal, $ko_fix:literal;)*) => {
        $(
            $crate::texts!(@check $name($($arg),*), [$en, $fix], [$ko, $ko_fix]);
            pub fn $name($($arg: $ty),*) -> $crate::diagnosis::Fault {
                $crate::diagnosis::Fault::new(
                    $crate::diagnosis::Severity::$state,
                    &[[$en, $ko], [$fix, $ko_fix]],
                    concat!($(stringify!($arg), " "),*),
                    &[$(&$arg),*],
                )
            }
        )*

        pub(super) static FAULTS: &[(&str, $crate::Texts)] =
            &[$((stringify!($name), [$en, $ko])),*];
    };
}

pub(crate) use texts;

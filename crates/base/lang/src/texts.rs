//! The macro that defines messages.

/// Defines messages, each in English and then in Korean:
///
/// - `NAME = "Runs", "실행 중";` is a constant of type `Texts`.
/// - `name(pod: &str) = "{pod} runs", "{pod} 실행 중";` is a function that returns a `Message`. An
///   argument declared like `pods: u32 as grouped` is shown as that function formats it.
#[macro_export]
macro_rules! texts {
    (@check $name:ident($($arg:ident),*), $en:expr, $ko:expr) => {
        const _: () = assert!(
            $crate::uses_exactly(&$en, &[$(stringify!($arg)),*])
                && $crate::uses_exactly(&$ko, &[$(stringify!($arg)),*]),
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
    ($($(#[$doc:meta])* $name:ident $(($($args:tt)*))? = $($text:literal),+;)*) => {
        $($crate::texts!(@one $(#[$doc])* $name $(($($args)*))? = $($text),+);)*
    };
}

//! The QR code of a link, for a classroom.

use leptos::prelude::*;
use qrcodegen::{QrCode, QrCodeEcc};

/// The quiet zone, in modules; scanners require four.
const MARGIN: i32 = 4;

/// A QR code as an SVG path.
#[derive(Clone, PartialEq)]
pub struct QrImage {
    /// The side length in modules, including the margin.
    size: i32,
    /// The path data of the dark modules.
    path: String,
}

impl QrImage {
    /// Encodes `text`. Returns `None` if the code would be too dense to scan from a screen.
    pub fn new(text: &str) -> Option<Self> {
        // Larger codes exist, but phones cannot scan them from a projection.
        const SIZE_MAX: i32 = 133;
        let code = QrCode::encode_text(text, QrCodeEcc::Low).ok()?;
        let size = code.size();
        let dark = (0..size).flat_map(|y| (0..size).map(move |x| (x, y)));
        let path = dark
            .filter(|(x, y)| code.get_module(*x, *y))
            .map(|(x, y)| format!("M{} {}h1v1h-1z", x + MARGIN, y + MARGIN))
            .collect();
        (size <= SIZE_MAX).then_some(Self { size: size + 2 * MARGIN, path })
    }

    /// Renders the code, dark on light in either theme.
    pub fn view(self, label: String) -> impl IntoView {
        let Self { size, path } = self;
        view! {
            <svg
                class="share__code"
                viewBox=format!("0 0 {size} {size}")
                role="img"
                aria-label=label
            >
                <path d=path/>
            </svg>
        }
    }
}

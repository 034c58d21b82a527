//! Draws a zone's layers and labels on a canvas, in the page's current colors.

use wasm_bindgen::prelude::*;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, Path2d};

use leptos::prelude::window;
use orrery_ui_model::overview_paint::ZoneDrawing;

/// Replaces the contents of `canvas`, whose size is in CSS pixels.
pub fn draw(
    canvas: &HtmlCanvasElement,
    (width, height): (u32, u32),
    drawing: &ZoneDrawing,
) -> Option<()> {
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.unchecked_into();
    let style = window().get_computed_style(canvas).ok()??;
    let value = |name: &str| style.get_property_value(name).unwrap_or_default();
    // Whole pixels keep the edges of the cells sharp.
    let scale = window().device_pixel_ratio().ceil().clamp(1.0, 3.0);
    let pixels = (width * scale as u32, height * scale as u32);
    // Setting the size reallocates the canvas.
    if (canvas.width(), canvas.height()) != pixels {
        canvas.set_width(pixels.0);
        canvas.set_height(pixels.1);
    }
    context.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0).ok()?;
    context.clear_rect(0.0, 0.0, width.into(), height.into());
    for layer in &drawing.layers {
        let path = Path2d::new_with_path_string(&layer.path).ok()?;
        context.set_global_alpha(layer.opacity);
        if layer.stroke > 0.0 {
            context.set_stroke_style_str(&value(&layer.color));
            context.set_line_width(layer.stroke);
            context.stroke_with_path(&path);
        } else {
            context.set_fill_style_str(&value(&layer.color));
            context.fill_with_path_2d(&path);
            for &(x, y, width, height) in &layer.rects {
                context.fill_rect(x.into(), y.into(), width.into(), height.into());
            }
        }
    }
    context.set_global_alpha(1.0);
    context.set_font(&format!("11px {}", value("font-family")));
    for label in &drawing.labels {
        context.set_fill_style_str(&value(label.color));
        context.fill_text(&label.text, label.x.into(), label.y.into()).ok()?;
    }
    Some(())
}

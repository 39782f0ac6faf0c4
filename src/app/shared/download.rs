//! Makes files in the browser, and hands them to the reader.

use leptos::prelude::*;
use locksim_view::diagram::{Picture, Theme};
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::js_sys::{Array, Promise, Uint8Array};
use web_sys::{
    Blob, BlobPropertyBag, CanvasRenderingContext2d, HtmlAnchorElement, HtmlCanvasElement, Url,
};

use super::canvas;

/// What is said if there is no better explanation.
pub const FAILED: &str = "The browser could not make this file.";

/// For how long a file is kept for its download to begin.
const KEPT: std::time::Duration = std::time::Duration::from_secs(60);

/// Hands a file to the reader. Returns what to say of that.
pub fn download(name: &str, file: &Blob) -> String {
    let made = Url::create_object_url_with_blob(file).ok().zip(document().create_element("a").ok());
    let Some((url, link)) = made else {
        return "The browser does not let the page save files.".into();
    };
    let link: HtmlAnchorElement = link.unchecked_into();
    link.set_href(&url);
    link.set_download(name);
    link.click();
    set_timeout(move || drop(Url::revoke_object_url(&url)), KEPT);
    format!("{name} is being saved.")
}

/// Bytes as a file of a media type.
pub fn blob(bytes: &[u8], kind: &str) -> Result<Blob, &'static str> {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    let parts = Array::of1(&Uint8Array::from(bytes));
    Blob::new_with_u8_array_sequence_and_options(&parts, &options).map_err(|_| FAILED)
}

/// Paints a picture on a new canvas, `scale` times as large. Returns the canvas and its RGBA pixels.
pub fn pixels(picture: &Picture, scale: f64) -> Result<(HtmlCanvasElement, Vec<u8>), &'static str> {
    let canvas: HtmlCanvasElement =
        document().create_element("canvas").map_err(|_| FAILED)?.unchecked_into();
    canvas::paint(&canvas, (picture.width, picture.height), &picture.shapes, Theme::Light, scale);
    let context: CanvasRenderingContext2d =
        canvas.get_context("2d").ok().flatten().ok_or(FAILED)?.unchecked_into();
    let image = context.get_image_data(0.0, 0.0, canvas.width().into(), canvas.height().into());
    let rgba = image.map_err(|_| FAILED)?.data().0;
    // The corner is bare paper. Some browsers give noise instead, against fingerprinting.
    match rgba.starts_with(&[255; 16]) {
        true => Ok((canvas, rgba)),
        false => Err(
            "Your browser hides what is on a canvas, so the picture would be stripes. Take the SVG.",
        ),
    }
}

/// A picture as a PNG that is sharp on dense screens too.
pub async fn png(picture: &Picture) -> Result<Blob, &'static str> {
    let (canvas, _) = pixels(picture, 2.0)?;
    let made = Promise::new(&mut |resolve, reject| {
        if canvas.to_blob(&resolve).is_err() {
            let _ = reject.call0(&JsValue::NULL);
        }
    });
    JsFuture::from(made).await.ok().and_then(|blob| blob.dyn_into().ok()).ok_or(FAILED)
}

//! The failure map as a user sees it: the pseudocode, the defenses that edit it, and the geometry
//! of the strips. The page and the exported image both draw from these.

mod code;
mod defense;
mod image;
mod selection;
mod strip;

pub use code::{CodeLine, CodeSpan, SpanKind, client_code, storage_code};
pub use defense::Defense;
pub(super) use image::MapImage;
pub use selection::Selection;
pub use strip::{LABEL_FONT_SIZE, Segment, StripLabel, StripLayout, axis_ticks};

//! Labels, as a part requests them.

use locksim_model::{ClientId, Time};

use super::frame::Frame;
use crate::diagram::collision::{LabelAnchor, LabelConstraints};
use crate::diagram::geometry::Rect;
use crate::diagram::palette::ColorRole;
use crate::text::labels::LabelVariants;

/// A label that has not been placed yet. It shows the longest of its texts that fits.
#[derive(Clone)]
pub struct Label {
    pub texts: LabelVariants,
    pub constraints: LabelConstraints,
    pub color: ColorRole,
    pub visibility: Visibility,
    pub background: Option<ColorRole>,
    pub icon: Option<Icon>,
}

/// When a label is visible during playback.
#[derive(Clone, Copy)]
pub enum Visibility {
    /// The label is inside a bar and switches to longer texts as the bar grows.
    WithBar,
    /// The label is visible from the given time onward.
    Since(Time),
    /// The label is hidden, but its space is reserved.
    Never,
}

/// An icon that precedes a label.
#[derive(Clone, Copy)]
pub enum Icon {
    /// A snowflake, which marks a paused client.
    Snowflake(ClientId),
    /// A red octagon, which marks a violation such as a lost update.
    Lost,
    /// A warning triangle, which marks a late write that caused no violation.
    Late,
}

impl Label {
    /// Returns a bold label at the start of a bar.
    pub fn in_bar(frame: &Frame, texts: LabelVariants, bar: Rect, color: ColorRole) -> Label {
        let constraints = LabelConstraints {
            anchor: LabelAnchor::Start(bar.left + 8.0),
            max_offset: f64::INFINITY,
            min_x: bar.left + 5.0,
            max_x: bar.right - 5.0,
            y: bar.center().y,
            font_size: frame.font_size(),
            is_bold: true,
            icon_width: 0.0,
            margin: 3.0,
        };

        Label {
            texts,
            constraints,
            color,
            visibility: Visibility::WithBar,
            background: None,
            icon: None,
        }
    }

    /// Returns a bold label on the page's background that may move along the whole axis.
    pub fn floating(
        frame: &Frame,
        texts: LabelVariants,
        anchor: LabelAnchor,
        y: f64,
        color: ColorRole,
    ) -> Label {
        Label::in_bar(frame, texts, Rect::new(frame.left, y, frame.right, y), color)
            .between(frame.left, frame.right)
            .anchored(anchor)
            .on(ColorRole::Background)
    }

    /// Returns a label in the row below the storage lane.
    pub fn below_storage(
        frame: &Frame,
        texts: LabelVariants,
        anchor: LabelAnchor,
        color: ColorRole,
    ) -> Label {
        let label = Label::floating(frame, texts, anchor, frame.storage.labels.middle(), color);
        // The line at which two compared runs diverge passes behind these labels.
        if frame.options.diverges_at.is_some() { label } else { label.transparent() }
    }

    /// Returns the label of a violation at `x`, below the storage lane.
    pub fn violation(frame: &Frame, texts: LabelVariants, x: f64) -> Label {
        Label::below_storage(frame, texts, LabelAnchor::Middle(x), ColorRole::Danger)
            .with_icon(Icon::Lost)
    }

    /// Uses the regular font weight.
    pub fn regular(mut self) -> Label {
        self.constraints.is_bold = false;
        self
    }

    /// Sets the font size.
    pub fn sized(mut self, font_size: i32) -> Label {
        self.constraints.font_size = font_size;
        self
    }

    /// Sets the preferred position.
    pub fn anchored(mut self, anchor: LabelAnchor) -> Label {
        self.constraints.anchor = anchor;
        self
    }

    /// Limits the distance from the preferred position, in pixels.
    pub fn max_offset(mut self, pixels: f64) -> Label {
        self.constraints.max_offset = pixels;
        self
    }

    /// Keeps the label between two x coordinates.
    pub fn between(mut self, left: f64, right: f64) -> Label {
        (self.constraints.min_x, self.constraints.max_x) = (left, right);
        self
    }

    /// Sets the horizontal distance from obstacles, in pixels.
    pub fn margin(mut self, pixels: f64) -> Label {
        self.constraints.margin = pixels;
        self
    }

    /// Puts a box of this color behind the label.
    pub fn on(mut self, color: ColorRole) -> Label {
        self.background = Some(color);
        self
    }

    /// Removes the box behind the label.
    pub fn transparent(mut self) -> Label {
        self.background = None;
        self
    }

    /// Hides the label until playback reaches `at`.
    pub fn since(mut self, at: Time) -> Label {
        self.visibility = Visibility::Since(at);
        self
    }

    /// Puts an icon before the text.
    pub fn with_icon(mut self, icon: Icon) -> Label {
        self.constraints.icon_width = match icon {
            Icon::Snowflake(_) => 19.0,
            Icon::Lost | Icon::Late => 23.0,
        };
        self.icon = Some(icon);
        self
    }
}

//! The height that a snippet reserves, so that the host page does not move while a figure loads.
//!
//! The sizes are those of `style/figure.css`, in pixels, and text is wrapped as in the widest common
//! font. `tests/browser/specs/article.spec.ts` compares the result with real figures.

use locksim_analysis::failure_map::FaultSite;
use locksim_model::Setup;
use locksim_params::ResolvedQuery;
use locksim_params::schema::name;

use super::controls::{
    figure_sentence, has_full_sentence, inline_settings, other_settings, switch_positions,
};
use crate::diagram::map::{client_code, storage_code};
use crate::diagram::{Layout, Placement, Question, Scene, wrap};
use crate::text::fencing_note;
use crate::text::library::validation_error;
use crate::text::quiz::feedback;

/// The width of the content above which text is larger, and buttons are beside the caption.
const NARROW_MAX_WIDTH: f64 = 640.0;

/// The width of the content from which the steps are columns.
const COLUMNS_MIN_WIDTH: f64 = 880.0;

/// The smallest width of the content in each layout, which is where that layout is tallest. The
/// first is that of a figure of 320 px.
const WIDTHS: [f64; 4] = [296.0, Layout::WIDE_MIN_WIDTH, NARROW_MAX_WIDTH + 1.0, COLUMNS_MIN_WIDTH];

/// The padding of the page, and the margins of the diagram.
const SPACING: usize = 22;

/// The height of the state view's toggle, the main button, and another line for a live caption.
const STATE_CONTROLS: usize = 88;

/// The height of the row for the actions, and of another line for a live caption.
const ACTION_ROW: usize = 80;

/// The height of a row of buttons, with its margin.
const BUTTON_ROW: usize = 52;

const HEADING: TextStyle = TextStyle::bold(21, 28);
const SMALL_TEXT: TextStyle = TextStyle::regular(14, 19);
const STEP_TEXT: TextStyle = TextStyle::regular(14, 18);
const BODY_TEXT: TextStyle = TextStyle::regular(16, 24);

#[derive(Clone, Copy)]
struct TextStyle {
    size: i32,
    line_height: usize,
    is_bold: bool,
}

impl TextStyle {
    const fn regular(size: i32, line_height: usize) -> TextStyle {
        TextStyle { size, line_height, is_bold: false }
    }

    const fn bold(size: i32, line_height: usize) -> TextStyle {
        TextStyle { size, line_height, is_bold: true }
    }

    fn height(self, text: &str, width: f64) -> usize {
        if text.is_empty() {
            return 0;
        }
        self.line_height * wrap(text.trim(), self.size, self.is_bold, width).len()
    }
}

/// Returns the height that a figure needs at any width from 320 px, in pixels. It includes the
/// feedback of a quiz, and both positions of the Fencing switch.
pub fn figure_height(query: &ResolvedQuery) -> u32 {
    let heights = switch_positions(query).flat_map(|position| {
        let scene = Scene::of(&position, Placement::Embedded);
        WIDTHS.map(|width| Figure { query: &position, scene: &scene, width }.height())
    });
    heights.fold(0, usize::max).next_multiple_of(10) as u32
}

/// A figure whose content has a given width.
struct Figure<'a> {
    query: &'a ResolvedQuery,
    scene: &'a Scene,
    width: f64,
}

impl Figure<'_> {
    fn is_narrow(&self) -> bool {
        self.width <= NARROW_MAX_WIDTH
    }

    fn height(&self) -> usize {
        let diagram = self.scene.static_diagram(self.width).height.ceil() as usize;
        SPACING
            + HEADING.height(self.query.view.heading.get().unwrap_or_default(), self.width)
            + self.sentence()
            + self.settings()
            + diagram
            + self.caption()
            + self.explanation()
            + self.tools()
    }

    fn sentence(&self) -> usize {
        let controls = self.query.view.controls;
        let text = figure_sentence(&self.scene.run, controls);
        let style =
            if self.is_narrow() { TextStyle::regular(16, 25) } else { TextStyle::regular(21, 32) };
        // Fields are wider than their text, and a menu cannot wrap.
        let sentence = if has_full_sentence(controls) {
            TextStyle { is_bold: true, ..style }.height(&text, self.width)
                + usize::from(controls.offers(name::SCENARIO)) * style.line_height
        } else {
            style.height(&text, self.width * 0.85)
        };
        let notice = validation_error(self.query.run())
            .map_or(0, |error| 80 + BODY_TEXT.height(&error, self.width - 28.0));
        notice + sentence + SMALL_TEXT.height(&other_settings(self.query), self.width)
    }

    fn settings(&self) -> usize {
        let params = self.query.run().params();
        let switch = if self.query.view.controls.offers(name::STORAGE) {
            TextStyle::regular(12, 15).height(&fencing_note(params), self.width - 132.0).max(38)
        } else {
            0
        };
        let keys = inline_settings(self.query).into_iter().filter(|key| (key.is_relevant)(params));
        switch + 60 * keys.count()
    }

    /// Returns the height of the row with Play, which has room for the longest caption.
    fn caption(&self) -> usize {
        let (headline, caption, buttons) = if self.is_narrow() {
            (TextStyle::bold(16, 20), TextStyle::bold(14, 17), 96.0)
        } else {
            (TextStyle::bold(24, 29), TextStyle::bold(18, 22), 170.0)
        };
        let width = self.width - buttons;

        let verdict = &self.scene.verdict;
        let with_icon = |text: &str| ["✓ ", text].concat();
        let note = if verdict.steps.is_empty() { verdict.reason() } else { String::new() };
        let at_rest = headline.height(&with_icon(&self.scene.title()), width)
            + STEP_TEXT.height(&note, width)
            + 2;
        self.scene
            .captions()
            .map(|text| caption.height(&with_icon(text), width))
            .fold(at_rest.max(48), usize::max)
    }

    fn explanation(&self) -> usize {
        let verdict = &self.scene.verdict;
        if let Some(quiz) = self.query.view.quiz {
            let puzzle = Question::new(&self.scene.run, quiz).puzzle;
            let feedbacks = puzzle
                .choices
                .iter()
                .map(|&answer| STEP_TEXT.height(&feedback(&puzzle, answer), self.width));
            return 4 + feedbacks.fold(0, usize::max) + BUTTON_ROW;
        }
        if verdict.steps.is_empty() {
            return 0;
        }
        let columns = if self.width < COLUMNS_MIN_WIDTH { 1 } else { 4 };
        let width = if columns == 1 { self.width } else { self.width / 4.0 - 18.0 };
        let rows = verdict.steps.chunks(columns).map(|row| {
            row.iter().map(|step| STEP_TEXT.height(&step.text, width - 24.0)).fold(24, usize::max)
        });
        let steps: usize = rows.sum();
        8 + steps + STEP_TEXT.height(&verdict.notes.join(" "), self.width)
    }

    fn tools(&self) -> usize {
        let view = self.query.view;
        let next = if view.controls.has("next") || view.is_client_view() { 70 } else { 0 };
        let state = if view.state { STATE_CONTROLS } else { 0 };
        let rows = [("tools", 90), ("steps", 40), (name::FAULTS, 40)];
        let toolbar =
            rows.iter().find(|(name, _)| view.controls.has(name)).map_or(0, |(_, height)| *height);
        let map = if self.query.shows_map() { map_height(self.query.run().setup()) } else { 0 };
        let actions = if view.controls.has("act") { ACTION_ROW } else { 0 };
        next + state + actions + toolbar + map
    }
}

/// Returns the height of the failure map in a narrow figure, in pixels.
fn map_height(setup: &Setup) -> usize {
    /// The height of the toggles, captions, axis and notes.
    const CHROME_HEIGHT: usize = 340;
    let lines = client_code(setup).len() + storage_code(setup).len();
    CHROME_HEIGHT + 20 * lines + 24 * FaultSite::all(setup).count()
}

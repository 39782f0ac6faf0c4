//! The picture, and everything in it that can be pressed.

use leptos::either::Either;
use leptos::prelude::*;
use locksim_view::diagram::{BeatKind, HandleKind};

use super::browser;
use super::canvas::Canvas;
use super::handles::Handle;
use super::page::Page;

/// The width at which a presented picture is drawn, in pixels. It is then enlarged to the screen.
const SLIDE: f64 = 760.0;

/// The widths for which there is a picture before the program, in pixels.
#[cfg(feature = "ssr")]
const STILLS: &[(f64, &str)] = &[(358.0, "phone"), (712.0, "tablet"), (1_080.0, "wide")];

/// The same for a figure in another page.
#[cfg(feature = "ssr")]
const FIGURE_STILLS: &[(f64, &str)] = &[(336.0, "phone"), (676.0, "wide")];

/// The same beside a text.
#[cfg(feature = "ssr")]
const STILL_BESIDE: &[(f64, &str)] = &[(480.0, "beside")];

/// The picture of the run.
#[component]
pub fn Stage(page: Page) -> impl IntoView {
    let stage = NodeRef::<leptos::html::Div>::new();
    let room = RwSignal::new(page.width.get_untracked());
    measure(stage, room);
    Effect::new(move || {
        let width = if page.is_presented.get() { room.get().min(SLIDE) } else { room.get() };
        if width != page.width.get_untracked() {
            page.width.set(width);
        }
    });
    let zoom =
        Signal::derive(
            move || if page.is_presented.get() { (room.get() / SLIDE).max(1.0) } else { 1.0 },
        );
    let style = move || format!("--height: {}", page.sight.get().picture.height as i32);
    let class = move || match &page.sight.get().moment {
        Some(moment) if moment.impact > 0.0 && moment.impact < 1.0 => {
            match page.scene.get().story().beats[moment.beat].kind {
                BeatKind::Loss => "stage shaken",
                _ => "stage nudged",
            }
        }
        _ => "stage",
    };
    view! {
        <div class=class aria-busy=move || page.scenes.is_pending.get().then_some("true") style=style node_ref=stage>
            {if cfg!(not(feature = "ssr")) {
                Either::Left(view! { <Canvas page zoom /> })
            } else {
                Either::Right(stills(page))
            }}
            <Handle page stage kind=HandleKind::Lease />
            <Handle page stage kind=HandleKind::Pause />
        </div>
    }
}

/// Keeps `width` as wide as an element.
pub fn measure(stage: NodeRef<leptos::html::Div>, width: RwSignal<f64>) {
    Effect::new(move || {
        let Some(stage) = stage.get() else {
            return;
        };
        let element = stage.clone();
        let look = move || {
            let now = f64::from(element.client_width());
            if now > 0.0 && width.try_get_untracked().is_some_and(|before| before != now) {
                width.set(now);
            }
        };
        // A figure reports its height before the observer's first call.
        look();
        browser::on_resize(&stage, look);
    });
}

/// The picture in several widths, of which the style sheet shows one, until the program is there.
#[cfg(feature = "ssr")]
fn stills(page: Page) -> impl IntoView {
    use locksim_view::diagram::{Place, svg};

    let (scene, question) = (page.scene.get_untracked(), page.question());
    let label = page.spoken();
    let still = |&(width, class): &(f64, &'static str)| {
        let picture = match &question {
            Some(question) => scene.asked(question, width, &scene.axis(width)),
            None => scene.still(width),
        };
        // What stands below it must not move when the program comes.
        let height = (page.place != Place::Beside).then(|| format!("height: {}px", picture.height));
        let picture = svg(&picture, &label);
        view! { <div class=format!("still {class}") style=height inner_html=picture></div> }
    };
    let stills = match page.place {
        Place::Page => STILLS,
        Place::Embedded => FIGURE_STILLS,
        Place::Beside => STILL_BESIDE,
    };
    stills.iter().map(still).collect_view()
}

/// In the browser, the picture is drawn on a canvas, so there are no stills.
#[cfg(not(feature = "ssr"))]
fn stills(_: Page) -> Option<String> {
    None
}

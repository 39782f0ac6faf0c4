//! The article. It is written by hand, apart from its figures and cases.

use std::cell::RefCell;
use std::collections::BTreeMap;

use askama::Template;

use super::incidents::INCIDENTS;
use crate::link::Query;
use crate::picture::{Place, Scene, image};

/// The cases that the article itself shows.
const SHOWN: [&str; 3] = ["etcd#11457", "ShedLock#1502", "redisson#5698"];

/// The width of the figures' pictures, in pixels.
const WIDTH: f64 = 480.0;

#[derive(Template)]
#[template(path = "article.html")]
pub struct Article<'a> {
    pub figures: &'a Figures,
}

/// The pictures that templates have asked for, by the names of their files.
#[derive(Default)]
pub struct Figures(RefCell<BTreeMap<String, String>>);

#[derive(Template)]
#[template(path = "figure.html")]
pub struct Figure {
    query: &'static str,
    pub scene: Scene,
    pub file: String,
    pub height: f64,
}

impl Figures {
    pub fn of(&self, query: &'static str) -> Figure {
        let scene = Scene {
            place: Place::Beside,
            ..Scene::new(Query::parse(query).0.params.settled(), None)
        };
        let name = if query.is_empty() {
            "usual".into()
        } else {
            query.replace(['=', '&', '.', ':', '~'], "-")
        };
        let (file, picture) = (format!("runs/{name}.svg"), scene.still(WIDTH));
        self.0.borrow_mut().insert(file.clone(), image(&picture, &scene.spoken()));
        Figure { query, scene, file, height: picture.height }
    }

    pub fn into_files(self) -> BTreeMap<String, String> {
        self.0.into_inner()
    }
}

//! The article. It is written by hand, apart from its figures and cases.

use std::cell::RefCell;

use askama::Template;

use super::incidents::INCIDENTS;
use crate::link::Query;
use crate::picture::{Place, Scene, image};

/// The cases that the article itself shows.
const SHOWN: [&str; 3] = ["etcd#11457", "ShedLock#1502", "redisson#5698"];

/// The width of the figures' pictures, in pixels.
const WIDTH: f64 = 480.0;

#[derive(Template, Default)]
#[template(path = "article.html")]
struct Article {
    /// The pictures of the figures that the template has asked for.
    pictures: RefCell<Vec<(String, String)>>,
}

#[derive(Template)]
#[template(path = "figure.html")]
struct Figure {
    query: &'static str,
    scene: Scene,
    file: String,
    height: f64,
}

impl Article {
    fn figure(&self, query: &'static str) -> Figure {
        let scene = Scene {
            place: Place::Beside,
            ..Scene::new(Query::parse(query).0.params.settled(), None)
        };
        let name =
            if query.is_empty() { "usual".into() } else { query.replace(['=', '&', '.'], "-") };
        let (file, picture) = (format!("runs/{name}.svg"), scene.still(WIDTH));
        self.pictures.borrow_mut().push((file.clone(), image(&picture, &scene.spoken())));
        Figure { query, scene, file, height: picture.height }
    }
}

/// The article and its pictures, as names and contents.
pub fn files() -> Vec<(String, String)> {
    let article = Article::default();
    let html = super::render(&article);
    [vec![("article.html".into(), html)], article.pictures.into_inner()].concat()
}

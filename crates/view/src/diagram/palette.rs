//! The colours of the picture, by what they mean.

use locksim_model::ClientId;

/// A colour.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Rgb(pub u8, pub u8, pub u8);

impl Rgb {
    const fn of(hex: u32) -> Rgb {
        let [_, red, green, blue] = hex.to_be_bytes();
        Rgb(red, green, blue)
    }

    /// The colour as CSS writes it.
    pub(crate) fn hex(self) -> String {
        let Rgb(red, green, blue) = self;
        format!("#{red:02x}{green:02x}{blue:02x}")
    }

    /// This colour, thinned with `ground`: `part` of 100 parts remain.
    fn on(self, ground: Rgb, part: i32) -> Rgb {
        let mix = |over: u8, under: u8| {
            let (over, under) = (i32::from(over), i32::from(under));
            u8::try_from(under + (over - under) * part / 100).unwrap_or(u8::MAX)
        };
        Rgb(mix(self.0, ground.0), mix(self.1, ground.1), mix(self.2, ground.2))
    }
}

/// A page is light or dark.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Theme {
    /// Dark ink on a light ground.
    Light,
    /// Light ink on a dark ground.
    Dark,
}

/// What something is drawn with. A [`Theme`] gives it a colour.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Ink {
    /// The ground.
    Paper,
    /// Words and marks.
    Ink,
    /// Words that matter less.
    Mute,
    /// Controls that are quiet, but must be seen.
    Line,
    /// Thin lines that only help the eye.
    Hair,
    /// A quiet ground.
    Soft,
    /// A harm, such as lost data. Nothing else is red.
    Bad,
    /// What stands on [`Ink::Bad`].
    OnBad,
    /// A pale red ground.
    BadSoft,
    /// What belongs to a client.
    Client(ClientId, Shade),
}

/// The colours of a client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Shade {
    /// Its own.
    Full,
    /// Words on top of that.
    On,
    /// Lines, and the edge where its own colour is too light for the ground.
    Edge,
    /// The bar of a frozen holder.
    Ice,
    /// The hatching on top of that.
    Frost,
    /// Without the lock.
    Ghost,
}

impl Shade {
    const ALL: [(Shade, &'static str); 6] = [
        (Shade::Full, ""),
        (Shade::On, "-on"),
        (Shade::Edge, "-edge"),
        (Shade::Ice, "-ice"),
        (Shade::Frost, "-frost"),
        (Shade::Ghost, "-ghost"),
    ];
}

/// A colour on a light and on a dark ground.
type Pair = (u32, u32);

/// The fill of each client, what stands on it, and its edge.
const CLIENTS: [[Pair; 3]; ClientId::MOST] = [
    [(0x1460b8, 0x6cb0ff), (0xffffff, 0x071c36), (0x1460b8, 0x6cb0ff)],
    [(0xf2b01e, 0xf5bb33), (0x2a1c00, 0x2a1c00), (0x8a5a00, 0xffd878)],
    [(0x0b7d68, 0x3fc7a8), (0xffffff, 0x00261e), (0x0b7d68, 0x3fc7a8)],
    [(0xd3a8f0, 0xc9a0ea), (0x26103a, 0x26103a), (0x7440a3, 0xe6cdfa)],
    [(0x4d5766, 0xa3aebf), (0xffffff, 0x14161a), (0x4d5766, 0xa3aebf)],
];

impl Ink {
    /// Every ink.
    pub fn all() -> impl Iterator<Item = Ink> {
        let plain = [
            Ink::Paper,
            Ink::Ink,
            Ink::Mute,
            Ink::Line,
            Ink::Hair,
            Ink::Soft,
            Ink::Bad,
            Ink::OnBad,
            Ink::BadSoft,
        ];
        let clients = ClientId::first(ClientId::MOST)
            .flat_map(|client| Shade::ALL.map(|(shade, _)| Ink::Client(client, shade)));
        plain.into_iter().chain(clients)
    }

    /// What belongs to a client, in its own colour.
    pub fn of(client: ClientId) -> Ink {
        Ink::Client(client, Shade::Full)
    }

    /// The colour.
    pub fn colour(self, theme: Theme) -> Rgb {
        let pick = |(light, dark): Pair| match theme {
            Theme::Light => Rgb::of(light),
            Theme::Dark => Rgb::of(dark),
        };
        match self {
            Ink::Paper => pick((0xffffff, 0x14161a)),
            Ink::Ink => pick((0x16181d, 0xeef0f3)),
            Ink::Mute => pick((0x595f69, 0xa6adb8)),
            Ink::Line => pick((0x8b919b, 0x6a717d)),
            Ink::Hair => pick((0xd9dce1, 0x383d46)),
            Ink::Soft => pick((0xf1f2f4, 0x23272e)),
            Ink::Bad => pick((0xc2122b, 0xff7380)),
            Ink::OnBad => pick((0xffffff, 0x2b0006)),
            Ink::BadSoft => pick((0xfbe3e6, 0x45191f)),
            Ink::Client(client, shade) => {
                let [full, on, edge] = CLIENTS[client.index()];
                let pale = |part: i32| pick(full).on(Ink::Paper.colour(theme), part);
                match shade {
                    Shade::Full => pick(full),
                    Shade::On => pick(on),
                    Shade::Edge => pick(edge),
                    Shade::Ice => pale(30),
                    Shade::Frost => pale(58),
                    Shade::Ghost => pale(10),
                }
            }
        }
    }

    /// The CSS custom property that holds the colour on the page.
    pub(crate) fn property(self) -> String {
        let name = match self {
            Ink::Paper => "paper",
            Ink::Ink => "ink",
            Ink::Mute => "mute",
            Ink::Line => "line",
            Ink::Hair => "hair",
            Ink::Soft => "soft",
            Ink::Bad => "bad",
            Ink::OnBad => "on-bad",
            Ink::BadSoft => "bad-soft",
            Ink::Client(client, shade) => {
                let name = Shade::ALL.iter().find(|(other, _)| *other == shade);
                let letter = client.letter().to_ascii_lowercase();
                return format!("--{letter}{}", name.map_or("", |(_, name)| name));
            }
        };
        format!("--{name}")
    }
}

/// The style sheet that sets the colours of the page and of the pictures in it.
pub fn style_sheet() -> String {
    let declaration = |ink: Ink| {
        let [light, dark] = [Theme::Light, Theme::Dark].map(|theme| ink.colour(theme).hex());
        let value = if light == dark { light } else { format!("light-dark({light}, {dark})") };
        format!("  {}: {value};\n", ink.property())
    };
    let declarations: String = Ink::all().map(declaration).collect();
    format!(
        "/* Made from crates/view/src/diagram/palette.rs by cargo xtask codegen */\n\
         :root {{\n  color-scheme: light dark;\n{declarations}}}\n\
         :root[data-theme=\"light\"] {{ color-scheme: light; }}\n\
         :root[data-theme=\"dark\"] {{ color-scheme: dark; }}\n"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The relative luminance of WCAG 2.
    fn luminance(Rgb(red, green, blue): Rgb) -> f64 {
        let linear = |part: u8| {
            let part = f64::from(part) / 255.0;
            if part <= 0.04045 { part / 12.92 } else { ((part + 0.055) / 1.055).powf(2.4) }
        };
        0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue)
    }

    fn contrast(one: Rgb, other: Rgb) -> f64 {
        let (one, other) = (luminance(one), luminance(other));
        (one.max(other) + 0.05) / (one.min(other) + 0.05)
    }

    #[test]
    fn texts_and_graphics_have_the_contrast_that_wcag_asks_for() {
        let clients = || ClientId::first(ClientId::MOST);
        let mut texts = vec![
            (Ink::Ink, Ink::Paper),
            (Ink::Mute, Ink::Paper),
            (Ink::Ink, Ink::Soft),
            (Ink::Bad, Ink::Paper),
            (Ink::OnBad, Ink::Bad),
        ];
        texts.extend(
            clients()
                .map(|client| (Ink::Client(client, Shade::On), Ink::Client(client, Shade::Full))),
        );
        let mut graphics = vec![(Ink::Line, Ink::Paper), (Ink::Bad, Ink::BadSoft)];
        graphics.extend(clients().map(|client| (Ink::Client(client, Shade::Edge), Ink::Paper)));
        let pairs = texts.into_iter().map(|pair| (pair, 4.5));
        for ((ink, ground), least) in pairs.chain(graphics.into_iter().map(|pair| (pair, 3.0))) {
            for theme in [Theme::Light, Theme::Dark] {
                let found = contrast(ink.colour(theme), ground.colour(theme));
                assert!(found >= least, "{ink:?} on {ground:?} in {theme:?}: {found:.2}");
            }
        }
    }
}

//! The colours of the picture, by what they mean.

use locksim_model::ClientId;

/// A colour.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Rgb(pub u8, pub u8, pub u8);

impl Rgb {
    const fn from_hex(hex: u32) -> Rgb {
        let [_, red, green, blue] = hex.to_be_bytes();
        Rgb(red, green, blue)
    }

    /// The colour as CSS writes it.
    pub(crate) fn to_hex(self) -> String {
        let Rgb(red, green, blue) = self;
        format!("#{red:02x}{green:02x}{blue:02x}")
    }

    /// This colour, thinned with `ground`: `part` of 100 parts remain.
    fn blend_over(self, ground: Rgb, part: i32) -> Rgb {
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
pub enum ColorRole {
    /// The ground.
    Background,
    /// Words and marks.
    Foreground,
    /// Words that matter less.
    Muted,
    /// Controls that are quiet, but must be seen.
    Border,
    /// Thin lines that only help the eye.
    Hairline,
    /// A quiet ground.
    Surface,
    /// A harm, such as lost data. Nothing else is red.
    Danger,
    /// What stands on [`Ink::Danger`].
    OnDanger,
    /// A pale red ground.
    DangerSurface,
    /// What belongs to a client.
    Client(ClientId, Shade),
}

/// The colours of a client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Shade {
    /// Its own.
    Base,
    /// Words on top of that.
    Text,
    /// Lines, and the edge where its own colour is too light for the ground.
    Outline,
    /// The bar of a frozen holder.
    Paused,
    /// The hatching on top of that.
    Hatch,
    /// Without the lock.
    Faint,
}

impl Shade {
    const ALL: [(Shade, &'static str); 6] = [
        (Shade::Base, ""),
        (Shade::Text, "-on"),
        (Shade::Outline, "-edge"),
        (Shade::Paused, "-ice"),
        (Shade::Hatch, "-frost"),
        (Shade::Faint, "-ghost"),
    ];
}

/// A colour on a light and on a dark ground.
type LightDark = (u32, u32);

/// The fill of each client, what stands on it, and its edge.
const CLIENT_COLORS: [[LightDark; 3]; ClientId::MAX] = [
    [(0x1460b8, 0x6cb0ff), (0xffffff, 0x071c36), (0x1460b8, 0x6cb0ff)],
    [(0xf2b01e, 0xf5bb33), (0x2a1c00, 0x2a1c00), (0x8a5a00, 0xffd878)],
    [(0x0b7d68, 0x3fc7a8), (0xffffff, 0x00261e), (0x0b7d68, 0x3fc7a8)],
    [(0xd3a8f0, 0xc9a0ea), (0x26103a, 0x26103a), (0x7440a3, 0xe6cdfa)],
    [(0x4d5766, 0xa3aebf), (0xffffff, 0x14161a), (0x4d5766, 0xa3aebf)],
];

impl ColorRole {
    /// Every ink.
    pub fn all() -> impl Iterator<Item = ColorRole> {
        let plain = [
            ColorRole::Background,
            ColorRole::Foreground,
            ColorRole::Muted,
            ColorRole::Border,
            ColorRole::Hairline,
            ColorRole::Surface,
            ColorRole::Danger,
            ColorRole::OnDanger,
            ColorRole::DangerSurface,
        ];
        let clients = ClientId::first(ClientId::MAX)
            .flat_map(|client| Shade::ALL.map(|(shade, _)| ColorRole::Client(client, shade)));
        plain.into_iter().chain(clients)
    }

    /// What belongs to a client, in its own colour.
    pub fn for_client(client: ClientId) -> ColorRole {
        ColorRole::Client(client, Shade::Base)
    }

    /// The colour.
    pub fn color(self, theme: Theme) -> Rgb {
        let pick = |(light, dark): LightDark| match theme {
            Theme::Light => Rgb::from_hex(light),
            Theme::Dark => Rgb::from_hex(dark),
        };
        match self {
            ColorRole::Background => pick((0xffffff, 0x14161a)),
            ColorRole::Foreground => pick((0x16181d, 0xeef0f3)),
            ColorRole::Muted => pick((0x595f69, 0xa6adb8)),
            ColorRole::Border => pick((0x8b919b, 0x6a717d)),
            ColorRole::Hairline => pick((0xd9dce1, 0x383d46)),
            ColorRole::Surface => pick((0xf1f2f4, 0x23272e)),
            ColorRole::Danger => pick((0xc2122b, 0xff7380)),
            ColorRole::OnDanger => pick((0xffffff, 0x2b0006)),
            ColorRole::DangerSurface => pick((0xfbe3e6, 0x45191f)),
            ColorRole::Client(client, shade) => {
                let [full, on, edge] = CLIENT_COLORS[client.index()];
                let pale =
                    |part: i32| pick(full).blend_over(ColorRole::Background.color(theme), part);
                match shade {
                    Shade::Base => pick(full),
                    Shade::Text => pick(on),
                    Shade::Outline => pick(edge),
                    Shade::Paused => pale(30),
                    Shade::Hatch => pale(58),
                    Shade::Faint => pale(10),
                }
            }
        }
    }

    /// The CSS custom property that holds the colour on the page.
    pub(crate) fn css_property(self) -> String {
        let name = match self {
            ColorRole::Background => "paper",
            ColorRole::Foreground => "ink",
            ColorRole::Muted => "mute",
            ColorRole::Border => "line",
            ColorRole::Hairline => "hair",
            ColorRole::Surface => "soft",
            ColorRole::Danger => "bad",
            ColorRole::OnDanger => "on-bad",
            ColorRole::DangerSurface => "bad-soft",
            ColorRole::Client(client, shade) => {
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
    let declaration = |ink: ColorRole| {
        let [light, dark] = [Theme::Light, Theme::Dark].map(|theme| ink.color(theme).to_hex());
        let value = if light == dark { light } else { format!("light-dark({light}, {dark})") };
        format!("  {}: {value};\n", ink.css_property())
    };
    let declarations: String = ColorRole::all().map(declaration).collect();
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
        let clients = || ClientId::first(ClientId::MAX);
        let mut texts = vec![
            (ColorRole::Foreground, ColorRole::Background),
            (ColorRole::Muted, ColorRole::Background),
            (ColorRole::Foreground, ColorRole::Surface),
            (ColorRole::Danger, ColorRole::Background),
            (ColorRole::OnDanger, ColorRole::Danger),
        ];
        texts.extend(clients().map(|client| {
            (ColorRole::Client(client, Shade::Text), ColorRole::Client(client, Shade::Base))
        }));
        let mut graphics = vec![
            (ColorRole::Border, ColorRole::Background),
            (ColorRole::Danger, ColorRole::DangerSurface),
        ];
        graphics.extend(
            clients()
                .map(|client| (ColorRole::Client(client, Shade::Outline), ColorRole::Background)),
        );
        let pairs = texts.into_iter().map(|pair| (pair, 4.5));
        for ((ink, ground), least) in pairs.chain(graphics.into_iter().map(|pair| (pair, 3.0))) {
            for theme in [Theme::Light, Theme::Dark] {
                let found = contrast(ink.color(theme), ground.color(theme));
                assert!(found >= least, "{ink:?} on {ground:?} in {theme:?}: {found:.2}");
            }
        }
    }
}

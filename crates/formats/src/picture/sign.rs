//! The sign below a picture: a rule that is switched off, or a failure.

use lightcone_diagram::Scene;

#[derive(Debug)]
pub(super) struct Sign {
    text: String,
    text_px: f64,
    width: f64,
}

impl Sign {
    pub fn new(text: &str, text_px: f64, width: f64) -> Sign {
        Sign { text: text.to_owned(), text_px, width }
    }

    /// Enlarges the type for a scene that is shrunk by `scale`.
    pub fn scaled(self, scale: f64) -> Sign {
        let factor = scale.max(1.0);
        Sign { text_px: self.text_px * factor, width: self.width * factor, ..self }
    }

    pub fn height(&self) -> f64 {
        Scene::height_of_sentence(&self.text, self.text_px, self.width)
    }

    pub fn append(&self, scene: &mut Scene) {
        scene.append_warning(&self.text, self.text_px, self.width);
    }
}

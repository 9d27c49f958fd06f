//! Line endings.

#[derive(Debug, Default)]
pub(crate) struct Ends {
    /// Whether `\r` alone ends a line, as on old Macs. `None` before the first chunk.
    is_mac: Option<bool>,
    /// Whether the previous chunk ended in `\r`.
    is_half: bool,
}

impl Ends {
    pub fn push(&mut self, mut text: String, is_all: bool) -> String {
        if std::mem::take(&mut self.is_half) {
            text.insert(0, '\r');
        }
        if text.is_empty() {
            return text;
        }
        let is_mac = *self.is_mac.get_or_insert_with(|| text.contains('\r') && !text.contains('\n'));
        if !is_all && text.ends_with('\r') {
            text.pop();
            self.is_half = true;
        }
        if !text.contains('\r') {
            return text;
        }
        let text = text.replace("\r\n", "\n");
        if is_mac { text.replace('\r', "\n") } else { text }
    }
}

//! Applies the diagram's stylesheet to TikZ shapes.
//!
//! Only selectors of the form `.lightcone element.class.class` are supported, since the stylesheet uses no others.

use std::collections::BTreeMap;

use lightcone_diagram::{Theme, css};

use super::PT;

pub(super) struct Sheet {
    variables: BTreeMap<String, String>,
    rules: Vec<Rule>,
}

struct Rule {
    element: String,
    classes: Vec<String>,
    properties: Vec<(String, String)>,
}

/// The computed CSS properties of one shape.
pub(super) struct Look(BTreeMap<String, String>);

impl Sheet {
    pub(super) fn new(theme: Theme) -> Sheet {
        let mut sheet = Sheet { variables: BTreeMap::new(), rules: Vec::new() };
        for block in css(theme).split('}') {
            let Some((selectors, body)) = block.split_once('{') else { continue };
            let properties = body.split(';').filter_map(|line| line.split_once(':'));
            let properties: Vec<(String, String)> =
                properties.map(|(name, value)| (name.trim().to_owned(), value.trim().to_owned())).collect();
            for selector in selectors.split(',') {
                let Some(target) = selector.trim().strip_prefix(".lightcone") else { continue };
                if target.is_empty() {
                    let variables = properties.iter().filter(|(name, _)| name.starts_with("--"));
                    sheet.variables.extend(variables.cloned());
                    continue;
                }
                let mut parts = target.trim().split('.').map(str::to_owned);
                let element = parts.next().unwrap_or_default();
                let properties = properties.clone();
                sheet.rules.push(Rule { element, classes: parts.collect(), properties });
            }
        }
        sheet
    }

    pub(super) fn ground(&self) -> &str {
        self.variables.get("--lc-ground").map_or("#ffffff", String::as_str)
    }

    /// Computes an element's style. `color` is inherited from the layer.
    pub(super) fn look(&self, layer: &str, element: &str, classes: &str) -> Look {
        let classes: Vec<&str> = classes.split(' ').collect();
        let mut all = self.matching("g", &[&format!("layer-{layer}")]);
        all.retain(|name, _| name == "color");
        all.extend(self.matching(element, &classes));
        let current = all.get("color").cloned().unwrap_or_default();
        for value in all.values_mut().filter(|value| *value == "currentColor") {
            value.clone_from(&current);
        }
        Look(all)
    }

    /// Merges the matching rules. The more specific selector wins, and on a tie the later rule.
    fn matching(&self, element: &str, classes: &[&str]) -> BTreeMap<String, String> {
        let has = |class: &String| classes.contains(&class.as_str());
        let matches = |rule: &&Rule| {
            (rule.element.is_empty() || rule.element == element) && rule.classes.iter().all(has)
        };
        let mut rules: Vec<&Rule> = self.rules.iter().filter(matches).collect();
        rules.sort_by_key(|rule| (rule.classes.len(), !rule.element.is_empty()));
        let properties = rules.into_iter().flat_map(|rule| &rule.properties);
        properties.map(|(name, value)| (name.clone(), self.value(value))).collect()
    }

    fn value(&self, value: &str) -> String {
        let name = value.strip_prefix("var(").and_then(|rest| rest.strip_suffix(')'));
        name.and_then(|name| self.variables.get(name)).map_or(value, String::as_str).to_owned()
    }
}

impl Look {
    fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    fn number(&self, name: &str) -> Option<f64> {
        self.get(name)?.parse().ok()
    }

    fn paint(&self, name: &str) -> Option<String> {
        self.get(name).filter(|colour| colour.starts_with('#')).map(colour)
    }

    pub(super) fn is_bold(&self) -> bool {
        self.number("font-weight").is_some_and(|weight| weight >= 600.0)
    }

    /// The TikZ options for text. A halo becomes a background fill.
    pub(super) fn text(&self) -> String {
        let mut options = vec![format!("text={}", self.paint("fill").unwrap_or_else(|| "black".to_owned()))];
        options
            .extend(self.paint("stroke").map(|halo| format!("fill={halo},fill opacity=0.8,text opacity=1")));
        options.extend(self.number("opacity").map(|opacity| format!("opacity={opacity}")));
        options.join(",")
    }

    /// The TikZ options for a path, or `None` if it is invisible.
    pub(super) fn style(&self) -> Option<String> {
        let mut options = Vec::new();
        options.extend(self.paint("fill").map(|fill| format!("fill={fill}")));
        if let Some(stroke) = self.paint("stroke") {
            let width = self.number("stroke-width").unwrap_or(1.0) * PT;
            options.push(format!("draw={stroke},line width={width}pt"));
            options.extend(self.get("stroke-dasharray").and_then(dashes));
            options.extend(
                self.get("stroke-linecap").filter(|&cap| cap == "round").map(|_| "line cap=round".to_owned()),
            );
        }
        if options.is_empty() {
            return None;
        }
        options.extend(self.number("opacity").map(|opacity| format!("opacity={opacity}")));
        options.extend(self.number("fill-opacity").map(|opacity| format!("fill opacity={opacity}")));
        options.extend(
            self.get("fill-rule").filter(|&rule| rule == "evenodd").map(|_| "even odd rule".to_owned()),
        );
        Some(options.join(","))
    }
}

/// Converts a CSS dash array to a TikZ option: `9 4` becomes `dash pattern=on 6.75pt off 3pt`.
fn dashes(list: &str) -> Option<String> {
    let lengths = list.split(' ').map(|length| length.parse::<f64>().ok()).collect::<Option<Vec<f64>>>()?;
    let words = lengths.iter().zip(["on", "off"].iter().cycle());
    let words: Vec<String> = words.map(|(length, word)| format!("{word} {}pt", length * PT)).collect();
    Some(format!("dash pattern={}", words.join(" ")))
}

pub(super) fn colour(hex: &str) -> String {
    let part =
        |from: usize| hex.get(from..from + 2).and_then(|part| u8::from_str_radix(part, 16).ok()).unwrap_or(0);
    format!("{{rgb,255:red,{};green,{};blue,{}}}", part(1), part(3), part(5))
}

//! `lightcone lab cards`: link previews for labs.
//!
//! To preview a link, a site fetches its page for a title, a picture and an embed. All labs share one page and differ
//! only in the URL fragment, which servers never see. So each lab also gets a small page of its own, its card.

use std::path::Path;

use lightcone_diagram::escape_markup;
use lightcone_labs::{Summary, course};
use serde_json::json;

use crate::failure::{Code, Failure};
use crate::files::{Files, earlier};

use super::COVER;

/// The relative path from a card to the site's root folder.
const PATH_TO_ROOT: &str = "../../../";
/// The size of the oEmbed iframe in px, equal to that of a figure.
const IFRAME_SIZE_PX: (u32, u32) = (960, 540);

const ICON: &str = "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 32 32'%3E%3Crect width='32' height='32' rx='6' fill='%2310202e'/%3E%3Cpath d='M16 16 27 6v20zM16 16 5 6v20z' fill='%2356b4e9'/%3E%3Ccircle cx='16' cy='16' r='3.5' fill='%23e69f00'/%3E%3C/svg%3E";

pub(super) fn write(folder: &Path, address: Option<&str>, files: &Files) -> Result<Code, Failure> {
    let address = address.map(checked).transpose()?;
    for lab in course() {
        let card = folder.join("lab").join(&lab.id);
        files.put(&card.join("index.html"), page(lab, address.as_deref()), earlier::page_file)?;
        if let Some(address) = &address {
            files.put(
                &card.join("oembed.json"),
                format!("{:#}\n", oembed(lab, address)),
                earlier::page_file,
            )?;
        }
    }
    Ok(Code::Fine)
}

/// Checks that `address` is an absolute HTTP(S) URL, and returns it with a trailing slash.
fn checked(address: &str) -> Result<String, Failure> {
    let is_whole = ["https://", "http://"].iter().any(|scheme| {
        address.strip_prefix(scheme).is_some_and(|rest| !rest.is_empty() && !rest.starts_with('/'))
    });
    if !is_whole || address.contains(['?', '#', ' ', '"', '<']) {
        return Failure::bad(format!(
            "--address: expected the address of the page's folder, such as https://example.org/lightcone/, not `{address}`"
        ));
    }
    Ok(format!("{}/", address.trim_end_matches('/')))
}

pub(super) fn page(lab: &Summary, address: Option<&str>) -> String {
    let [id, title, lead] = [&lab.id, &lab.title, lab.lead()].map(escape_markup);
    let discovery = address.map_or_else(String::new, |address| {
        format!(
            "<link rel=\"canonical\" href=\"{address}lab/{id}/\">
    <link rel=\"alternate\" type=\"application/json+oembed\" href=\"{address}lab/{id}/oembed.json\" title=\"{title}\">
    <meta property=\"og:url\" content=\"{address}lab/{id}/\">
    <meta property=\"og:image\" content=\"{address}figures/{id}/cover.png\">
    <meta property=\"og:image:width\" content=\"{}\">
    <meta property=\"og:image:height\" content=\"{}\">
    <meta name=\"twitter:card\" content=\"summary_large_image\">
    ",
            COVER.0, COVER.1
        )
    });
    let steps = (1..).zip(&lab.steps).fold(String::new(), |steps, (number, step)| {
        steps
            + &format!(
                "\n      <li><a href=\"{PATH_TO_ROOT}labs/#{id}/{number}\">{}</a></li>",
                escape_markup(&step.title)
            )
    });
    format!(
        "<!DOCTYPE html>
<html lang=\"en\">
  <head>
    <meta charset=\"utf-8\">
    <title>{title} · Lightcone</title>
    <meta name=\"description\" content=\"{lead}\">
    <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">
    <meta name=\"color-scheme\" content=\"light dark\">
    <link rel=\"icon\" type=\"image/svg+xml\" href=\"{ICON}\">
    {discovery}<meta property=\"og:type\" content=\"article\">
    <meta property=\"og:site_name\" content=\"Lightcone\">
    <meta property=\"og:title\" content=\"{title}\">
    <meta property=\"og:description\" content=\"{lead}\">
    <style>
      body {{ max-width: 60rem; margin: 0 auto; padding: 1.5rem 1rem 4rem; font: 1.125rem/1.5 system-ui, sans-serif; }}
      h1 {{ margin: 0 0 0.5rem; font-size: 2rem; line-height: 1.2; }}
      img {{ max-width: 100%; height: auto; }}
      .open {{ display: inline-block; margin: 1rem 0; font-weight: 600; }}
    </style>
    <script src=\"{PATH_TO_ROOT}embed/lightcone.js\" defer></script>
  </head>
  <body>
    <h1>{title}</h1>
    <p>{lead}</p>
    <lightcone-diagram lab=\"{id}\"><img src=\"{PATH_TO_ROOT}figures/{id}/cover.svg\" alt=\"A run of this lab, as a diagram\"></lightcone-diagram>
    <p><a class=\"open\" href=\"{PATH_TO_ROOT}labs/#{id}\">Open the lab</a></p>
    <ol>{steps}
    </ol>
  </body>
</html>
"
    )
}

/// oEmbed 1.0, §2.3.4.4: a rich resource.
fn oembed(lab: &Summary, address: &str) -> serde_json::Value {
    let (width, height) = IFRAME_SIZE_PX;
    let [id, title] = [&lab.id, &lab.title].map(|text| escape_markup(text));
    json!({
        "version": "1.0",
        "type": "rich",
        "title": lab.title,
        "provider_name": "Lightcone",
        "provider_url": address,
        "html": format!(
            "<iframe src=\"{address}?embed#lab/{id}\" width=\"{width}\" height=\"{height}\" title=\"{title}\" style=\"border: 0; max-width: 100%\" allow=\"fullscreen\"></iframe>"
        ),
        "width": width,
        "height": height,
        "thumbnail_url": format!("{address}figures/{}/cover.png", lab.id),
        "thumbnail_width": COVER.0,
        "thumbnail_height": COVER.1,
    })
}

//! Writes a deck as a PowerPoint file (ECMA-376): a ZIP archive of XML parts that refer to each other.
//!
//! Keynote refuses notes unless the presentation lists a notes master, and that master has a theme of its own.

mod arrows;
mod colours;
mod masters;
mod shapes;

use std::error::Error;

use lightcone_diagram::escape_markup;
use lightcone_sim::pauses::Pause;

use self::shapes::{ShapeTree, emu};
use super::{Deck, SIZE, Slide};
use crate::zip::Archive;

const PACKAGE: &str = "http://schemas.openxmlformats.org/package/2006";
const RELATIONS: &str = "http://schemas.openxmlformats.org/officeDocument/2006/relationships";
const DRAWING: &str = "http://schemas.openxmlformats.org/drawingml/2006/main";
const PRESENTATION: &str = "http://schemas.openxmlformats.org/presentationml/2006/main";
const MASTER_COLOURS: &str = "<p:clrMapOvr><a:masterClrMapping/></p:clrMapOvr>";
/// A slide's relations are its layout, its notes and its link, in this order.
const LINK_RELATION: &str = "rId3";

/// A relation's kind and target. Its id is `rId` and its index in the list, from 1.
type Relation = (&'static str, String);

/// The path below `ppt` of a numbered part. Folders, files, relations and content types all use the kind's name.
fn path(kind: &str, number: usize) -> String {
    let plural = if kind == "theme" { "" } else { "s" };
    format!("{kind}{plural}/{kind}{number}.xml")
}

fn to(kind: &'static str, number: usize) -> Relation {
    (kind, format!("../{}", path(kind, number)))
}

fn root(element: &str, content: &str) -> String {
    format!(
        r#"<p:{element} xmlns:a="{DRAWING}" xmlns:r="{RELATIONS}" xmlns:p="{PRESENTATION}">{content}</p:{element}>"#
    )
}

#[derive(Default)]
struct Package {
    /// Paths and contents.
    files: Vec<(String, String)>,
    /// The XML that declares each part's content type. `add` writes a part and its declaration together, so no absent
    /// part is declared.
    types: String,
}

impl Package {
    fn add(&mut self, path: &str, content_type: &str, xml: String) {
        self.types += &format!(
            r#"<Override PartName="/{path}" ContentType="application/vnd.openxmlformats-{content_type}+xml"/>"#
        );
        self.files.push((path.to_owned(), xml));
    }

    fn add_numbered(&mut self, kind: &str, number: usize, xml: String, relations: &[Relation]) {
        self.add(
            &format!("ppt/{}", path(kind, number)),
            &format!("officedocument.presentationml.{kind}"),
            xml,
        );
        self.relate(&format!("ppt/{kind}s/_rels/{kind}{number}.xml.rels"), relations);
    }

    fn relate(&mut self, path: &str, relations: &[Relation]) {
        let mut xml = format!(r#"<Relationships xmlns="{PACKAGE}/relationships">"#);
        for (id, (kind, target)) in (1..).zip(relations) {
            let mode = if *kind == "hyperlink" { r#" TargetMode="External""# } else { "" };
            let kind = match *kind {
                "core-properties" => format!("{PACKAGE}/relationships/metadata/{kind}"),
                _ => format!("{RELATIONS}/{kind}"),
            };
            xml += &format!(
                r#"<Relationship Id="rId{id}" Type="{kind}" Target="{}"{mode}/>"#,
                escape_markup(target)
            );
        }
        self.files.push((path.to_owned(), xml + "</Relationships>"));
    }

    fn add_presentation(&mut self, slides: usize) {
        let parts = [("slideMaster", 1), ("notesMaster", 1), ("theme", 1)].into_iter();
        let parts = parts.chain((1..=slides).map(|number| ("slide", number)));
        let mut relations: Vec<Relation> = parts.map(|(kind, number)| (kind, path(kind, number))).collect();
        relations.push(("presProps", "presProps.xml".to_owned()));
        // The standard numbers slides from 256, and masters and layouts from 2³¹.
        let ids: String = (0..slides)
            .map(|index| format!(r#"<p:sldId id="{}" r:id="rId{}"/>"#, 256 + index, 4 + index))
            .collect();
        let content = format!(
            r#"<p:sldMasterIdLst><p:sldMasterId id="2147483648" r:id="rId1"/></p:sldMasterIdLst>
<p:notesMasterIdLst><p:notesMasterId r:id="rId2"/></p:notesMasterIdLst>
<p:sldIdLst>{ids}</p:sldIdLst><p:sldSz cx="{}" cy="{}"/><p:notesSz cx="6858000" cy="9144000"/>"#,
            emu(SIZE.0),
            emu(SIZE.1),
        );
        self.add(
            "ppt/presentation.xml",
            "officedocument.presentationml.presentation.main",
            root("presentation", &content),
        );
        self.relate("ppt/_rels/presentation.xml.rels", &relations);
        self.add("ppt/presProps.xml", "officedocument.presentationml.presProps", root("presentationPr", ""));
    }

    fn add_slide(&mut self, number: usize, slide: &Slide) {
        let mut tree = ShapeTree::new();
        slide.text_boxes().iter().for_each(|text| tree.text_box(text));
        if let Some(figure) = &slide.figure {
            tree.figure(&figure.description, &figure.fitted(slide.figure_room(figure)));
        }
        let mut relations = vec![to("slideLayout", 1), to("notesSlide", number)];
        relations.extend(slide.usable_link().map(|link| ("hyperlink", link.to_owned())));
        let page = |element, tree: String| root(element, &format!("<p:cSld>{tree}</p:cSld>{MASTER_COLOURS}"));
        self.add_numbered("slide", number, page("sld", tree.finish()), &relations);
        let notes = page("notes", ShapeTree::of_notes(&slide.all_notes()));
        self.add_numbered("notesSlide", number, notes, &[to("notesMaster", 1), to("slide", number)]);
    }

    async fn finish(self, pause: Pause<'_>) -> Result<Vec<u8>, Box<dyn Error>> {
        let types = format!(
            r#"<Types xmlns="{PACKAGE}/content-types">
<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
<Default Extension="xml" ContentType="application/xml"/>{}</Types>"#,
            self.types
        );
        let mut archive = Archive::default();
        let files: Vec<_> =
            [("[Content_Types].xml".to_owned(), types)].into_iter().chain(self.files).collect();
        for (done, (path, xml)) in files.iter().enumerate() {
            pause(done, files.len()).await;
            archive.add(
                path,
                &format!("<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n{xml}"),
            )?;
        }
        archive.finish()
    }
}

impl Deck {
    /// Writes a PowerPoint file with native shapes, real text and speaker's notes.
    pub async fn pptx(&self, pause: Pause<'_>) -> Result<Vec<u8>, String> {
        let mut package = Package::default();
        let (main, core) = ("ppt/presentation.xml", "docProps/core.xml");
        package.relate(
            "_rels/.rels",
            &[("officeDocument", main.to_owned()), ("core-properties", core.to_owned())],
        );
        let properties = format!(
            r#"<cp:coreProperties xmlns:cp="{PACKAGE}/metadata/core-properties" xmlns:dc="http://purl.org/dc/elements/1.1/">
<dc:title>{}</dc:title></cp:coreProperties>"#,
            escape_markup(&self.title)
        );
        package.add(core, "package.core-properties", properties);
        package.add_presentation(self.slides.len());
        masters::add(&mut package, self.theme);

        // Compressing the slides is about as much work as writing them.
        for (done, slide) in self.slides.iter().enumerate() {
            pause(done, 2 * self.slides.len()).await;
            package.add_slide(done + 1, slide);
        }
        package.finish(&|done, all| pause(all + done, 2 * all)).await.map_err(|error| error.to_string())
    }
}

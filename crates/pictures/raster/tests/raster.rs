use gif::{ColorOutput, DecodeOptions};
use lightcone_raster::Painter;

fn picture(x: u32) -> String {
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"120\" height=\"40\"><rect width=\"120\" height=\"40\" fill=\"#fff\"/>\
         <rect x=\"{x}\" y=\"10\" width=\"10\" height=\"10\" fill=\"#c00\"/><text x=\"60\" y=\"30\">leader</text></svg>"
    )
}

#[test]
fn a_png_has_as_many_pixels_as_were_asked_for() {
    let svg = picture(5);
    let painter = Painter::new(&svg);
    for (density, width, height) in [(1.0, 120, 40), (2.5, 300, 100)] {
        let png = painter.png(&svg, density).expect("a picture");
        let side = |at: usize| u32::from_be_bytes(png[at..at + 4].try_into().expect("four bytes"));
        assert_eq!((side(16), side(20)), (width, height));
    }
}

#[test]
fn a_pdf_is_of_the_size_of_the_picture_and_has_a_font() {
    let svg = picture(5);
    let pdf = Painter::new(&svg).pdf(&svg).expect("a document");
    let text = String::from_utf8_lossy(&pdf);
    // 120 px by 40 are 90 points by 30.
    assert!(text.contains("/MediaBox [0 0 90 30]"), "{text}");
    assert!(text.contains("/Font") && text.contains("LightconeSans"), "{text}");
}

#[test]
fn a_gif_plays_every_picture_and_keeps_what_does_not_change() {
    let svgs: Vec<String> = (0..5).map(|step| picture(step * 10)).collect();
    let gif = Painter::new(&svgs[0]).gif(&svgs, 1.0, 10).expect("an animation");
    let mut options = DecodeOptions::new();
    options.set_color_output(ColorOutput::RGBA);
    let mut frames = options.read_info(&gif[..]).expect("a GIF");
    let mut seen = Vec::new();
    while let Some(frame) = frames.read_next_frame().expect("a frame") {
        seen.push((frame.left, frame.top, frame.width, frame.height, frame.delay));
    }
    assert_eq!(seen[0], (0, 0, 120, 40, 10));
    assert_eq!(seen[1..4], [(0, 10, 20, 10, 10), (10, 10, 20, 10, 10), (20, 10, 20, 10, 10)]);
    assert_eq!((seen.len(), seen[4].4), (5, 200));
}

#[test]
fn what_cannot_be_drawn_is_told() {
    let painter = Painter::new("");
    assert!(painter.png("<svg", 1.0).expect_err("no SVG").to_string().contains("no SVG"));
    let large = painter.png(&picture(5), 1_000.0).expect_err("too large").to_string();
    assert!(large.contains("120000 × 40000 px"), "{large}");
    assert!(painter.gif(&[], 1.0, 10).is_err());
}

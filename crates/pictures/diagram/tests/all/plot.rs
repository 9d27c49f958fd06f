use lightcone_diagram::Theme;
use lightcone_diagram::chart::{Axis, Line, Panel, Plot, Point, Size, Span};
use lightcone_diagram::text::width;

fn plot(names: &[&str], y: Axis) -> Plot {
    let line = |(hue, name): (usize, &&str)| {
        let point = |x: u32| Point {
            x: x.into(),
            y: Some(f64::from(x.pow(3))),
            spread: Some((0.5, 2e3)),
            ..Point::default()
        };
        Line { name: (*name).to_owned(), hue, points: (1..=10).map(point).collect(), ..Line::default() }
    };
    let mark = |at: u32| Span { name: format!("crash web {at}"), from: at.into(), to: f64::from(at) + 0.5 };
    let panel = Panel { y, lines: names.iter().enumerate().map(line).collect() };
    Plot {
        title: "A title that is too long for one row of a narrow screen".into(),
        x: Axis::linear("load", "calls/s"),
        panels: vec![panel.clone(), panel],
        marks: (5..=10).map(mark).collect(),
        ..Plot::default()
    }
}

#[test]
fn texts_stay_inside_and_apart_at_any_width() {
    let many: Vec<String> = (1..=20).map(|node| format!("web {node}")).collect();
    let many: Vec<&str> = many.iter().map(String::as_str).collect();
    let long = "retries with exponential back-off, full jitter and a budget of ten percent, p99";
    for names in [&["p50", "p99", "two choices"][..], &[long, "b"], &many] {
        for (wide, y) in
            [(340.0, Axis::linear("latency", "ms")), (1200.0, Axis::logarithmic("latency", "ms"))]
        {
            let size = Size::wide(wide);
            let drawn = plot(names, y).draw(size);
            let svg = drawn.file(Theme::Auto, Some(3.0));
            assert!(!crate::common::has_nan(&svg) && !svg.contains("var(") && size.text_px >= 12.0, "{svg}");
            let document = roxmltree::Document::parse(&svg).unwrap();
            let mut boxes: Vec<(f64, f64, f64, &str)> = Vec::new();
            for node in document.descendants().filter(|node| node.has_tag_name("text")) {
                let [x, y] = ["x", "y"].map(|name| node.attribute(name).unwrap().parse::<f64>().unwrap());
                let (text, long) = (node.text().unwrap(), width(node.text().unwrap(), size.text_px));
                let from = x - long
                    * node.attribute("text-anchor").map_or(0.0, |it| if it == "end" { 1.0 } else { 0.5 });
                assert!(from >= -0.1 && from + long <= wide + 0.1 && y <= drawn.height, "`{text}` at {wide}");
                let hit = boxes
                    .iter()
                    .find(|it| from < it.1 && it.0 < from + long && (it.2 - y).abs() < size.text_px);
                assert_eq!(hit, None, "`{text}` at {wide}");
                boxes.push((from, from + long, y, text));
            }
            assert!(boxes.iter().any(|it| it.3 == names[1]));
        }
    }
}

#[test]
fn a_pointer_finds_a_point_and_a_screen_reader_its_number() {
    let mut plot = plot(&["<b>\"p99\""], Axis::linear("latency", "ms"));
    plot.panels[1].lines[0].points[9].y = Some(f64::INFINITY);
    let drawn = plot.draw(Size::wide(600.0));
    assert!(plot.draw(Size { height: 500.0, ..Size::wide(600.0) }).height <= 500.0);
    let spot = drawn.hit(drawn.x_px(4.0).unwrap() + 3.0, drawn.area.3).unwrap();
    assert_eq!((spot.panel, plot.point(spot).y), (1, Some(64.0)));
    assert!(
        (drawn.x_at(spot.x) - 4.0).abs() < 1e-9
            && drawn.x_px(11.0).is_none()
            && drawn.hit(-99.0, 0.0).is_none()
    );
    assert_eq!(plot.describe(spot), "<b>\"p99\": 64 ms (0.5 to 2000) at load 4 calls/s");
    assert_eq!(plot.table()[10], ["10", "1000 (0.5 to 2000)", "never (0.5 to 2000)"]);
    assert!(!drawn.inline().contains("<b>") && !drawn.inline().contains("style"));
}

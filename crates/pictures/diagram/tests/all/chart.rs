use lightcone_diagram::Theme;
use lightcone_diagram::chart::{Axis, Chart, Mark, Series, Span};

fn chart(y: Axis, series: &[(&str, &[(f64, f64)])]) -> Chart {
    let series = series.iter().enumerate().map(|(hue, (name, points))| Series {
        name: (*name).to_owned(),
        mark: Mark::Dots,
        hue,
        points: points.to_vec(),
    });
    Chart { title: "Test".into(), x: Axis::linear("time", "s"), y, series: series.collect(), spans: vec![] }
}

/// Each text as (content, y, whether right-aligned). The vertical axis's labels are the right-aligned ones.
fn texts(chart: &Chart) -> Vec<(String, f64, bool)> {
    let svg = chart.svg((800.0, 360.0), Theme::Auto);
    assert!(!crate::common::has_nan(&svg) && !svg.contains("inf") && !svg.contains("var("), "{svg}");
    let document = roxmltree::Document::parse(&svg).unwrap();
    let text = |node: roxmltree::Node<'_, '_>| {
        let y = node.attribute("y").unwrap().parse().unwrap();
        (node.text().unwrap_or_default().to_owned(), y, node.attribute("text-anchor") == Some("end"))
    };
    document.descendants().filter(|node| node.has_tag_name("text")).map(text).collect()
}

fn ticks(chart: &Chart) -> Vec<String> {
    texts(chart).into_iter().filter(|text| text.2).map(|text| text.0).collect()
}

#[test]
fn axes_have_round_numbers_and_units() {
    let points = [(0.0, 0.3), (1.0, 0.0), (2.0, 420.0), (3.0, f64::NAN)];
    let log = chart(Axis::logarithmic("latency", "ms"), &[("read", &points)]);
    assert_eq!(ticks(&log), ["0.1", "1", "10", "100", "1000"]);
    assert!(texts(&log).iter().any(|text| text.0 == "latency (ms, log scale)"));
    let linear = |points| ticks(&chart(Axis::linear("rate", "1/s"), &[("read", points)]));
    assert_eq!(linear(&points), ["0", "100", "200", "300", "400", "500"]);
    assert_eq!(linear(&[(0.0, -0.3), (1.0, 0.5)]), ["-0.4", "-0.2", "0.0", "0.2", "0.4", "0.6"]);
    assert_eq!(linear(&[]), ["0", "1"]);
}

#[test]
fn labels_stand_at_their_series_and_keep_apart() {
    let (low, high) = ([(1.0, 0.0)], [(1.0, 100.0)]);
    let texts = texts(&chart(Axis::linear("rate", ""), &[("a", &low), ("b", &high), ("c", &low)]));
    let y = |name: &str| texts.iter().find(|text| text.0 == name).unwrap().1;
    assert!((y("b") - y("100")).abs() < 13.0);
    assert!((13.0..26.0).contains(&(y("a") - y("c")).abs()) && y("a").min(y("c")) > y("20"));
}

#[test]
fn names_stay_text() {
    let name = "</text><script>&";
    let mut chart = chart(Axis::linear(name, ""), &[(name, &[(1.0, 1.0)])]);
    chart.title = name.to_owned();
    chart.spans.push(Span { name: name.to_owned(), from: 0.2, to: 0.4 });
    assert_eq!(texts(&chart).iter().filter(|text| text.0 == name).count(), 4);
}

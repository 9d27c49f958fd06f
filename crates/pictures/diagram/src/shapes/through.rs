//! Draws communication through a hidden node as dashed arrows between the visible nodes.

use lightcone_sim::NodeId;

use crate::base::classes::Class;
use crate::base::scene::Target;
use crate::content::names::name_of;
use crate::layout::measures::CHUNK;
use crate::layout::through::IndirectArrow;
use crate::shapes::arrows::head;
use crate::shapes::moment::Moment;
use crate::shapes::pen::Pen;

/// For the arrows that overlap `window`, returns the chunks in which they start.
pub(crate) fn chunks(throughs: &[IndirectArrow], window: (f64, f64)) -> Vec<usize> {
    let here =
        throughs.iter().filter(|one| one.shaft.from.along <= window.1 && one.shaft.to.along >= window.0);
    let mut chunks: Vec<usize> = here.map(|one| (one.shaft.from.along / CHUNK) as usize).collect();
    chunks.dedup();
    chunks
}

pub(crate) fn draw(pen: &mut Pen, moment: &Moment<'_>, throughs: &[IndirectArrow], chunk: usize, unit: f64) {
    let place = |place: usize| throughs.partition_point(|one| one.shaft.from.along < place as f64 * CHUNK);
    let name = |node: NodeId| name_of(moment.session.scenario(), node);
    for one in &throughs[place(chunk)..place(chunk + 1)] {
        if !moment.shows(one.over) {
            continue;
        }
        let shaft = one.shaft;
        let key = format!("{}-{}", one.from, one.last);
        let tip = 1.0 - shaft.part(4.0 * unit);
        let title = format!(
            "{} to {}, through {}, which is hidden",
            name(one.from.node),
            name(one.to.node),
            name(one.last.node)
        );
        pen.line(
            &key,
            format!("{} through", Class::Arrow),
            shaft.from,
            shaft.after(tip - shaft.part(7.0 * unit)),
        )
        .target(Target::Message(one.last))
        .title(title);
        head(pen, &format!("{key}h"), &format!("{} open", Class::ArrowHead), shaft, tip, unit)
            .target(Target::Message(one.last));
    }
}

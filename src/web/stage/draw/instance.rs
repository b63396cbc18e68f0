//! An instance's row. A call enters at its name, waits in the queue, and shrinks while a worker has it.

use describe::Load;
use describe::board::Status;
use describe::calls::{InstanceView, Workers};
use ui_strings::fill;
use worker_api::frame::{Health, NodeFrame};

use super::Scene;
use super::armed::draw_armed_badge;
use super::symbols::{draw_fault_badge, draw_status};
use crate::brush::Align;
use crate::descriptions::role_text;
use crate::placement::card::Sections;
use crate::placement::geometry::{Area, point};

/// A longer queue is a bar with a number.
const MAX_QUEUE_PLACES: u32 = 10;

pub fn draw_instance(scene: Scene, node: &NodeFrame, area: Area, sections: &Sections) {
    let Some(instance) = scene.frame.calls.as_ref().and_then(|calls| calls.instance(node.id)) else { return };
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let size = sections.metrics.font * sections.scale;
    let part = |from: f64, to: f64| Area { x: area.x + area.w * from, w: area.w * (to - from), ..area };
    let slim = |part: Area| Area::around(part.centre(), part.w / 2.0, size * 0.68);

    brush.text_fitted(&node.name, part(0.015, 0.12), palette.sans(650, size), &palette.text, Align::Centre);
    if let Some(load) = &node.view.load {
        draw_queue(scene, load, slim(part(0.125, 0.385)), size);
        draw_workers(scene, &instance.workers, slim(part(0.4, 0.63)), size);
    }
    draw_state(scene, node, instance, part(if node.view.load.is_some() { 0.65 } else { 0.14 }, 0.965), size);

    let edge = point(area.x + area.w, area.centre().y);
    if node.health != Health::Up {
        draw_fault_badge(brush, edge, size * 0.7, node.health);
    } else if let Some(fault) = node.armed_faults.first() {
        draw_armed_badge(brush, edge, size * 0.7, fault);
    } else if instance.is_bottleneck {
        draw_status(brush, edge, size * 0.6, Status::Warning);
    }
}

/// The queue grows away from the workers.
fn draw_queue(scene: Scene, load: &Load, area: Area, size: f64) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let font = palette.sans(500, size * 0.85);
    let pitch = area.w / f64::from(load.queue_capacity.max(1));
    brush.rounded_area(area, 3.0);
    brush.fill(&palette.track);

    if load.queued == 0 {
        brush.text_in(scene.words().call_queue, area, font, &palette.text_muted, Align::Centre);
    } else if load.queue_capacity <= MAX_QUEUE_PLACES {
        for place in 0..load.queued {
            let at = point(area.x + area.w - pitch * (f64::from(place) + 0.5), area.centre().y);
            brush.circle(at, (pitch * 0.42).min(size * 0.4));
            brush.fill(&palette.text_secondary);
        }
    } else {
        let w = (pitch * f64::from(load.queued)).ceil().min(area.w);
        brush.rounded_area(Area { x: area.x + area.w - w, w, ..area }, 3.0);
        brush.fill(&palette.text_secondary);

        let (ink, align) =
            if w > area.w / 2.0 { (&palette.background, Align::Right) } else { (&palette.text, Align::Left) };
        brush.text_in(&load.queued.to_string(), area.grown(-3.0), font, ink, align);
    }
}

fn draw_workers(scene: Scene, workers: &Workers, area: Area, size: f64) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    match workers {
        Workers::Each(each) => {
            let pitch = area.w / each.len().max(4) as f64;
            let radius = (pitch * 0.44).min(area.h / 2.0);
            for (&left, index) in each.iter().zip(0..) {
                let at = point(area.x + pitch * (f64::from(index) + 0.5), area.centre().y);
                brush.circle(at, radius);
                brush.stroke(&palette.text_faint, 1.1);
                if left > 0 {
                    brush.circle(at, radius * (0.2 + 0.65 * (f64::from(left) / 100.0).sqrt()));
                    brush.fill(&palette.text_secondary);
                }
            }
        }
        Workers::Mean(percent) => {
            brush.rounded_area(Area { w: area.w * f64::from(*percent) / 100.0, ..area }, 3.0);
            brush.fill(&palette.border_strong);
            brush.rounded_area(area, 3.0);
            brush.stroke(&palette.text_faint, 1.0);

            let font = palette.sans(500, size * 0.85);
            let text = if area.w > 6.0 * size { fill(scene.words().busy, &[percent]) } else { format!("{percent} %") };
            brush.text_fitted(&text, area, font, &palette.text, Align::Centre);
        }
    }
}

/// Writes the two most important facts, or one if the row is low.
fn draw_state(scene: Scene, node: &NodeFrame, instance: &InstanceView, area: Area, size: f64) {
    let (brush, palette, words) = (scene.brush, scene.brush.palette, scene.words());
    let view = &node.view;
    let condition = match node.health {
        Health::Paused => Some((scene.options.strings.paused.to_owned(), &palette.fault)),
        Health::Crashed | Health::PowerLost => Some((role_text(node, scene.options.strings), &palette.fault)),
        Health::Up if !instance.is_serving => Some((view.label.to_string(), &palette.text_secondary)),
        Health::Up if instance.is_slowed => Some((view.detail.to_string(), &palette.fault)),
        Health::Up => (!view.detail.is_empty()).then(|| (view.detail.to_string(), &palette.text)),
    };
    let facts = [
        instance.is_ejected.then(|| (words.ejected.to_owned(), &palette.text)),
        condition,
        (instance.is_bottleneck && view.detail != words.bottleneck)
            .then(|| (words.bottleneck.to_owned(), &palette.text)),
        (instance.failing > 0).then(|| (fill(words.failing_rate, &[&instance.failing]), &palette.critical)),
        (instance.rate > 0).then(|| (fill(words.rate, &[&instance.rate]), &palette.text_muted)),
    ];

    let lines: Vec<_> = facts.into_iter().flatten().take(if area.h > 2.2 * size { 2 } else { 1 }).collect();
    for (index, (text, colour)) in lines.iter().enumerate() {
        let offset = (index as f64 - (lines.len() - 1) as f64 / 2.0) * (area.h * 0.42).min(size * 1.15);
        brush.text_fitted(text, area.moved(point(0.0, offset)), palette.sans(600, size * 0.9), colour, Align::Left);
    }
}

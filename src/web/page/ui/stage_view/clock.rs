//! The simulated clock. The driver writes its text, without a render.

use std::rc::Rc;

use ui_strings::Strings;
use yew::{Html, Properties, classes, component, html, use_effect_with, use_node_ref};

use crate::model::playback::{PlaybackMode, PlaybackSpeed};
use crate::runtime::driver::Driver;

#[derive(Properties, PartialEq)]
pub struct ClockProps {
    pub driver: Rc<Driver>,
    pub speed: PlaybackSpeed,
    pub strings: &'static Strings,
    /// Whether to show four decimals also outside slow motion, and the playback speed.
    pub is_precise: bool,
}

#[component]
pub fn Clock(ClockProps { driver, speed, strings, is_precise }: &ClockProps) -> Html {
    let nodes = [use_node_ref(), use_node_ref(), use_node_ref(), use_node_ref()];
    driver.renderer.instruments.strings.set(Some(strings));
    driver.renderer.instruments.is_auto.set(speed.mode == PlaybackMode::Auto);
    driver.renderer.instruments.is_precise.set(*is_precise);
    {
        let (driver, nodes) = (driver.clone(), nodes.clone());
        use_effect_with(*is_precise, move |_| {
            let instruments = &driver.renderer.instruments;
            let slots = [&instruments.clock, &instruments.clock_tail, &instruments.speed, &instruments.idle_label];
            slots.iter().zip(&nodes).for_each(|(slot, node)| slot.bind(node));
            driver.request_redraw();
        });
    }
    let [head, tail, speed_label, idle_label] = nodes;
    html! {
        <div class={classes!("clock", is_precise.then_some("precise"))} role="timer" aria-label={strings.clock}>
            <div class="clock-time">
                <span ref={head}>{ "0.0" }</span>
                <span class="minor-digits" ref={tail}></span>
                <span class="unit">{ "s" }</span>
            </div>
            if *is_precise { <div class="clock-speed"><b ref={idle_label}></b><span ref={speed_label}></span></div> }
        </div>
    }
}

//! The simulated clock, and the playback speed as a number and as a needle on a logarithmic scale.

use std::rc::Rc;

use ui_strings::Strings;
use yew::{Html, Properties, component, html, use_effect_with, use_node_ref};

use crate::model::playback::{PlaybackMode, PlaybackSpeed};
use crate::runtime::driver::Driver;

#[derive(Properties, PartialEq)]
pub struct ClockProps {
    pub driver: Rc<Driver>,
    pub speed: PlaybackSpeed,
    pub strings: &'static Strings,
    pub is_narrow: bool,
}

#[component]
pub fn Clock(props: &ClockProps) -> Html {
    let ClockProps { driver, speed, strings, is_narrow } = props;
    let (head, tail) = (use_node_ref(), use_node_ref());
    let (speed_label, needle, idle_label) = (use_node_ref(), use_node_ref(), use_node_ref());
    driver.renderer.instruments.strings.set(Some(strings));
    driver.renderer.instruments.is_auto.set(!*is_narrow && speed.mode == PlaybackMode::Auto);
    {
        let driver = driver.clone();
        let elements = (head.clone(), tail.clone(), speed_label.clone(), needle.clone(), idle_label.clone());
        use_effect_with(*is_narrow, move |_| {
            let instruments = &driver.renderer.instruments;
            instruments.clock.bind(&elements.0);
            instruments.clock_tail.bind(&elements.1);
            instruments.speed.bind(&elements.2);
            instruments.needle.bind(&elements.3);
            instruments.idle_label.bind(&elements.4);
        });
    }
    html! {
        <div class="clock" role="timer" aria-label={strings.clock}>
            <div class="clock-time">
                <span ref={head}>{ "0.000" }</span><span class="minor-digits" ref={tail}>{ "0" }</span><span class="unit">{ "s" }</span>
            </div>
            if !*is_narrow {
                <div class="speed-scale" aria-hidden="true">{ speed_scale() }<span class="speed-needle" ref={needle}></span></div>
            }
            <div class="clock-speed"><span ref={speed_label}></span><b ref={idle_label}></b></div>
        </div>
    }
}

/// Draws six logarithmic decades, from ×1/10000 to ×100.
fn speed_scale() -> Html {
    let width = 194.0;
    let mut path = String::from("M1 10.5H195");
    for decade in 0..=6 {
        for digit in 1..10 {
            let fraction = (f64::from(decade) + f64::from(digit).log10()) / 6.0;
            if fraction <= 1.0 {
                let height = if digit == 1 { 6.0 } else { 2.5 };
                path.push_str(&format!("M{:.1} 10.5v-{height}", 1.0 + fraction * width));
            }
        }
    }
    html! { <svg width="196" height="12" viewBox="0 0 196 12"><path d={path} /></svg> }
}

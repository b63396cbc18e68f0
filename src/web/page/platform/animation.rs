//! The `requestAnimationFrame` loop. It runs only while frames are requested, and measures the script's time per frame.

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use gloo::timers::callback::Interval;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::Performance;

use crate::platform::frame_times::FrameTimes;

/// Caps the elapsed time of one frame, so that a background tab does not jump ahead when it wakes.
const MAX_FRAME_MS: f64 = 100.0;
/// The elapsed time of the first frame after a rest.
const FIRST_FRAME_MS: f64 = 16.0;
/// How often an idle loop polls for changes without an event: a live cluster's lines and the pixel ratio.
const POLL_INTERVAL_MS: u32 = 125;

thread_local! {
    static LOOPS: RefCell<Vec<Weak<AnimationLoop>>> = const { RefCell::new(Vec::new()) };
    static PERFORMANCE: Option<Performance> = web_sys::window().and_then(|window| window.performance());
}

/// Makes every loop of the page run on the next animation frame.
pub fn request_frame() {
    LOOPS.with_borrow_mut(|loops| loops.retain(|weak| weak.upgrade().inspect(|animation| animation.wake()).is_some()));
}

pub struct AnimationLoop {
    /// Called with the frame's timestamp and the time since the previous frame, both in milliseconds.
    update: Box<dyn Fn(f64, f64)>,
    /// The previous frame's timestamp, if that frame requested another.
    last_frame_ms: Cell<Option<f64>>,
    /// The id of the pending animation frame request.
    request: Cell<Option<i32>>,
    times: RefCell<FrameTimes>,
    on_frame: Closure<dyn FnMut(f64)>,
    _poller: Interval,
}

impl AnimationLoop {
    /// Calls `update` once for each [`request_frame`], and otherwise from a slow timer, until the returned value is
    /// dropped.
    pub fn start(update: impl Fn(f64, f64) + 'static) -> Rc<AnimationLoop> {
        let animation = Rc::new_cyclic(|weak: &Weak<AnimationLoop>| {
            let (animated, polled) = (weak.clone(), weak.clone());
            LOOPS.with_borrow_mut(|loops| loops.push(weak.clone()));
            let on_frame = Closure::new(move |now| {
                if let Some(animation) = animated.upgrade() {
                    animation.run_frame(now);
                }
            });
            let _poller = Interval::new(POLL_INTERVAL_MS, move || {
                if let Some(animation) = polled.upgrade() {
                    animation.poll();
                }
            });
            let (last_frame_ms, request, times) = Default::default();
            AnimationLoop { update: Box::new(update), last_frame_ms, request, times, on_frame, _poller }
        });
        animation.wake();
        animation
    }

    fn wake(&self) {
        if self.request.get().is_none() {
            let request = gloo::utils::window().request_animation_frame(self.on_frame.as_ref().unchecked_ref());
            self.request.set(request.ok());
        }
    }

    fn poll(&self) {
        if self.request.get().is_none() && !gloo::utils::document().hidden() {
            (self.update)(performance_now(), POLL_INTERVAL_MS.into());
        }
    }

    fn run_frame(&self, now: f64) {
        let started = performance_now();
        self.request.set(None);
        let elapsed_ms = self.last_frame_ms.get().map_or(FIRST_FRAME_MS, |last| (now - last).clamp(0.0, MAX_FRAME_MS));
        (self.update)(now, elapsed_ms);
        self.last_frame_ms.set(self.request.get().map(|_| now));
        let mut times = self.times.borrow_mut();
        times.add(performance_now() - started);
        times.publish(now);
    }
}

impl Drop for AnimationLoop {
    fn drop(&mut self) {
        if let Some(request) = self.request.get() {
            let _ = gloo::utils::window().cancel_animation_frame(request);
        }
    }
}

/// Returns `performance.now()`, in milliseconds.
pub fn performance_now() -> f64 {
    PERFORMANCE.with(|performance| performance.as_ref().map_or(0.0, Performance::now))
}

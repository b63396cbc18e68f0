//! Renders a time range as a GIF, one frame at a time and at the pace of automatic playback.
//!
//! It has a worker of its own and waits for each frame, so the result does not depend on the machine's speed.

use std::rc::Rc;

use describe::{Span, Time};
use stage::paint::RenderOptions;
use ui_strings::format::diagnostic_text;
use ui_strings::{Strings, fill};
use worker_api::frame::Position;
use worker_api::{Reply, Request, RunSource};

use super::gif_writer::GifWriter;
use super::picture::{Raster, WIDTH};
use super::strings::ExportStrings;
use crate::model::axis::{TimeAxis, TimeScale};
use crate::model::playback::PlaybackSpeed;
use crate::model::shared_view::SharedView;
use crate::runtime::driver::Driver;
use crate::runtime::services::AppServices;
use crate::runtime::workers::WorkerClient;

/// Twenty frames a second. GIF delays are in hundredths of a second.
const FRAME_DELAY: u16 = 5;
const FRAME_MS: f64 = 50.0;
/// The last frame stays for this long before the animation repeats.
const FINAL_DELAY: u16 = 200;
const MAX_SECONDS: u32 = 120;
pub struct Animation {
    pub from: Position,
    pub to: Position,
    pub width: u32,
    /// The factor by which it is faster than the page's automatic pace.
    pub speed: u32,
    pub options: RenderOptions,
}

impl Animation {
    /// Renders the driver's run. `on_progress` gets the finished fraction before each frame, and returns false to cancel,
    /// in which case the result is `None`.
    ///
    /// # Errors
    /// Returns a message for the user if the range is empty or too long, or the worker or the canvas fails.
    pub async fn render(self, driver: &Driver, on_progress: impl Fn(f64) -> bool) -> Result<Option<Vec<u8>>, String> {
        let strings = self.options.strings;
        let own = ExportStrings::of(strings);
        if self.to.time <= self.from.time {
            return Err(own.empty_range.to_owned());
        }
        let mut run = Run { worker: WorkerClient::start(&driver.system()), services: driver.services.clone(), strings };
        let source = RunSource::Resume { text: driver.script(), at: self.from };
        let mut view = run.request(Request::Open { source }).await?;
        let axis = TimeAxis::new(TimeScale::Paced, &view.timeline, self.to.time);
        let first = axis.fraction_at(self.from.time);
        let length = axis.fraction_at(self.to.time) - first;
        let too_long = || fill(own.too_long, &[&MAX_SECONDS]);
        if length * axis.length() > f64::from(MAX_SECONDS * self.speed) * 1e3 {
            return Err(too_long());
        }
        let mut raster = Raster::new(f64::from(self.width) / WIDTH).ok_or(own.cannot_draw)?;
        let mut gif = GifWriter::new(raster.canvas.element.width() as u16, raster.canvas.element.height() as u16);
        let mut options = RenderOptions { is_moving: true, reduced_motion: false, ..self.options.clone() };
        let mut elapsed_ms = f64::INFINITY;
        for _ in 0..MAX_SECONDS * 100 / u32::from(FRAME_DELAY) {
            let now = view.frame.at.time;
            if !on_progress(((axis.fraction_at(now) - first) / length.max(1e-9)).clamp(0.0, 1.0)) {
                return Ok(None);
            }
            let is_last = now >= self.to.time;
            options.rate = PlaybackSpeed::default().rate(&view.pace);
            // The first and the last frame have no transition in progress.
            options.reduced_motion = is_last || elapsed_ms.is_infinite();
            raster.paint(&view, &options, elapsed_ms);
            gif.add_frame(raster.rgba().ok_or(own.cannot_draw)?, if is_last { FINAL_DELAY } else { FRAME_DELAY });
            if is_last {
                return gif.finish().map(Some).map_err(|error| error.to_string());
            }
            elapsed_ms = FRAME_MS;
            view = self.next_frame(&mut run, view).await?;
        }
        Err(too_long())
    }

    /// Advances by the screen time of one frame, which may span several segments of the pace.
    async fn next_frame(&self, run: &mut Run, mut view: SharedView) -> Result<SharedView, String> {
        let mut remaining_ms = FRAME_MS * f64::from(self.speed);
        while remaining_ms >= 1.0 {
            let (now, rate) = (view.frame.at.time, PlaybackSpeed::default().rate(&view.pace));
            let segment_end = if view.pace.until > now { view.pace.until } else { Time::MAX };
            let to = segment_end.min(now + Span((rate * remaining_ms / 1e3).ceil().max(1.0) as u64));
            if to >= self.to.time {
                return run.request(Request::Seek { to: self.to }).await;
            }
            view = run.request(Request::Advance { to }).await?;
            remaining_ms -= (view.frame.at.time.since(now).0 as f64 / rate * 1e3).max(1.0);
        }
        Ok(view)
    }
}

/// The run in its own worker.
struct Run {
    worker: WorkerClient,
    services: Rc<AppServices>,
    strings: &'static Strings,
}

impl Run {
    async fn request(&mut self, request: Request) -> Result<SharedView, String> {
        let mut reply = self.worker.request(&request).await.map_err(|_| self.strings.simulator_unavailable)?;
        self.services.translator.translate_reply(&mut reply);
        match reply {
            Reply::View(view) => Ok(SharedView(view.into())),
            Reply::Error(error) => Err(diagnostic_text(&error, self.strings)),
            _ => Err(self.strings.simulator_unavailable.to_owned()),
        }
    }
}

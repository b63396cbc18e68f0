//! The services that all runs on a page share: translation, the cut key and the background workers.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use web_sys::Window;

use crate::browser::translation::Translator;
use crate::cut_key::CutKey;
use crate::strings::Strings;
use crate::workers::fuzzer::{FuzzProgress, Fuzzer};
use crate::workers::recordings::RecordingChecker;
use crate::workers::why_runner::WhyRunner;

pub struct AppServices {
    pub translator: Translator,
    pub cut_key: CutKey,
    pub fuzzer: Rc<Fuzzer>,
    pub checker: Rc<RecordingChecker>,
    pub why_runner: Rc<WhyRunner>,
    /// The speaker notes window, once it has been opened.
    pub notes_window: RefCell<Option<Window>>,
}

impl AppServices {
    pub fn new(strings: &'static Strings, on_fuzz_progress: impl Fn(FuzzProgress) + 'static) -> Rc<AppServices> {
        Rc::new_cyclic(|weak: &Weak<AppServices>| {
            let weak = weak.clone();
            let fuzzer = Fuzzer::new(move |mut fuzz_progress| {
                if let Some(services) = weak.upgrade() {
                    fuzz_progress.translate(&services.translator);
                    on_fuzz_progress(fuzz_progress);
                }
            });
            AppServices {
                translator: Translator::new(strings),
                cut_key: CutKey::default(),
                fuzzer,
                checker: Rc::default(),
                why_runner: WhyRunner::new(),
                notes_window: RefCell::default(),
            }
        })
    }

    /// Polls the background workers. Call it on every animation frame.
    pub fn poll(&self, elapsed_ms: f64) {
        self.fuzzer.poll(elapsed_ms);
        self.checker.poll(elapsed_ms);
        self.why_runner.poll(elapsed_ms);
    }
}

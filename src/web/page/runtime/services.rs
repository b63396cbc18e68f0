//! The services that all runs on a page share: translation, the cut key and the background workers.

use std::cell::RefCell;
use std::rc::{Rc, Weak};

use ui_strings::Strings;
use web_sys::Window;

use crate::model::cut_key::CutKey;
use crate::model::fuzzing::FuzzProgress;
use crate::runtime::fuzzer::Fuzzer;
use crate::runtime::recording_checker::RecordingChecker;
use crate::runtime::translation::Translator;
use crate::runtime::why_runner::WhyRunner;

pub struct AppServices {
    pub translator: Translator,
    pub cut_key: CutKey,
    pub fuzzer: Fuzzer,
    pub checker: RecordingChecker,
    pub why_runner: WhyRunner,
    /// The speaker notes window, once it has been opened.
    pub notes_window: RefCell<Option<Window>>,
}

impl AppServices {
    pub fn new(strings: &'static Strings, on_fuzz_progress: impl Fn(FuzzProgress) + 'static) -> Rc<AppServices> {
        Rc::new_cyclic(|weak: &Weak<AppServices>| {
            let weak = weak.clone();
            let fuzzer = Fuzzer::new(move |mut fuzz_progress| {
                if let Some(services) = weak.upgrade() {
                    services.translator.translate_fuzz_progress(&mut fuzz_progress);
                    on_fuzz_progress(fuzz_progress);
                }
            });
            AppServices {
                translator: Translator::new(strings),
                cut_key: CutKey::default(),
                fuzzer,
                checker: RecordingChecker::default(),
                why_runner: WhyRunner::default(),
                notes_window: RefCell::default(),
            }
        })
    }
}

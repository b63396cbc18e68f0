//! User intents. Buttons, keys and gestures all emit an [`Intent`], and `runtime::handlers` carries it out.

use std::rc::Rc;

use describe::NodeId;
use stage::gesture::Tool;
use stage::placement::arrangement::Arrangement;
use stage::selection::Selection;
use web_sys::{File, MouseEvent};
use worker_api::ScheduleEdit;
use worker_api::controls::Procedure;
use worker_api::frame::{NodeAction, Position};
use worker_api::fuzz::Counterexample;
use worker_api::history::CheckOptions;
use worker_api::presentation::PresentationStep;
use worker_api::why::{Cause, Question};
use yew::Callback;

use crate::model::axis::TimeScale;
use crate::model::cursors::Cursors;
use crate::model::fuzzing::FuzzJob;
use crate::model::panel::{DrawerView, Panel};
use crate::model::playback::PlaybackSpeed;

/// A user action, independent of the control that triggered it.
#[derive(Clone, Debug, PartialEq)]
pub enum Intent {
    // Playback.
    PlayPause,
    /// Plays to the end of the next burst.
    PlayBurst,
    StepEvents(i64),
    StepMark {
        forward: bool,
    },
    StepBurst {
        forward: bool,
    },
    Seek(Position),
    SeekToStart,
    SeekToEnd,
    /// Runs until a condition holds or a property is violated.
    RunUntil(String),
    /// Pauses, and says whether a script's condition holds.
    Expect(String),
    SetSpeed(PlaybackSpeed),
    /// Starts, closes or clears the loop range.
    CycleLoop,
    /// Returns to the present of the live cluster.
    GoLive,
    /// Stops following the live cluster, and keeps its run as an ordinary one.
    CopyLiveRun,

    // Opening and editing runs.
    OpenScenario {
        system: String,
        name: String,
    },
    /// Opens a script and plays it.
    RunScript(String),
    /// Opens a counterexample shortly before its violation.
    OpenCounterexample(Rc<Counterexample>),
    /// Pauses and restores the scene to its initial state.
    ResetScene,
    /// Applies script commands at the displayed instant.
    RunCommand(String),
    /// Starts an experiment, or adds or removes a node, and plays on.
    Perform(Procedure),
    /// Plays the steps of an answer to "Why?", from the position of the first.
    ReplayStory(Position),
    /// Sets an option, a seeded bug or the seed, given as a script line.
    ChangeSetting(String),
    /// Applies changes to the schedule, which creates a branch.
    EditSchedule(Vec<ScheduleEdit>),
    SwitchBranch(u32),
    RenameBranch(u32, String),
    Undo,

    // Analysis.
    /// Re-runs the schedule with many seeds.
    StartSampling,
    StopSampling,
    CompareBranches(u32, u32),
    /// Opens the compared branches on the side-by-side page.
    OpenSideBySide,
    /// Opens the run on the side-by-side page, once with each load balancing policy.
    ComparePolicies([String; 2]),
    StartFuzzing {
        job: FuzzJob,
        first_seed: u64,
    },
    StopFuzzing,
    /// Asks "Why?". Without a question, asks about the selection or the run as a whole.
    AskWhy(Option<Question>),
    StopWhy,
    CloseWhy,
    /// Branches from the run that "Why?" was asked about, with these causes removed.
    BranchWithout(Vec<Cause>),
    /// Seeks to `at` and selects a trace entry in the space-time diagram.
    ShowInDiagram {
        entry: u32,
        at: Position,
    },
    /// Selects a message's send event in the space-time diagram, and asks why it happened.
    ExplainMessage(u64),
    /// Seeks to a position and selects its event in the space-time diagram.
    ShowCause(Position),

    // Imported histories.
    /// Checks a file as a recorded history, or runs it if it is a script.
    CheckFile {
        file: File,
        options: CheckOptions,
    },
    /// Opens the configuration files of a cluster, a script or a history, whichever the files are.
    ImportFiles {
        files: Vec<web_sys::File>,
        with_sessions: bool,
    },
    /// Cancels the check and keeps showing the history.
    StopChecking,
    /// Opens a recorded history from a URL fragment.
    OpenRecording(String),
    /// Closes the imported history and returns to the run's own.
    CloseRecording,
    /// Downloads the result of checking the imported history.
    SaveVerdict,

    // Sharing and presenting.
    Share,
    EmbedOrExport,
    ShowQrCode,
    DownloadTranscript,
    /// Copies a node's state to the clipboard as text.
    CopyNodeState(NodeId),
    TogglePresenting,
    Presentation(PresentationCommand),
    SetIncidentTitle(String),
    SaveIncident,

    // The UI itself.
    Select(Option<Selection>),
    /// Selects a trace entry by its number.
    SelectEvent(Option<u32>),
    /// Selects a fault on the timeline by its schedule index.
    SelectFault(Option<u32>),
    /// Stores the user's edit of the script; `None` discards it.
    SetDraft(Option<Rc<str>>),
    SetScale(TimeScale),
    /// Shows or hides the measuring cursors.
    SetCursors(Option<Cursors>),
    SetTool(Tool),
    SetArrangement(Arrangement),
    Zoom {
        zoom_in: bool,
    },
    /// Switches between the default level and Details, and remembers the choice.
    ToggleDetails,
    ToggleDrawer(DrawerView),
    OpenDrawer(DrawerView),
    CloseDrawer,
    /// Moves the focus from an input field to the drawer around it.
    LeaveField,
    TogglePanel(Panel),
    ClosePanel,
    /// Tells the user why an action can do nothing.
    ShowNotice(String),
    DismissNotice,
    SkipTour,
    ToggleLanguage,
    ToggleTheme,
    Reload,
}

#[derive(Clone, Debug, PartialEq)]
pub enum PresentationCommand {
    SetTitle(String),
    /// Adds a stop at the displayed instant, with this speaker note.
    AddStop(String),
    RemoveStop {
        scene: usize,
        stop: usize,
    },
    GoTo(PresentationStep),
    /// Moves one step, as a clicker does.
    Step {
        forward: bool,
    },
    CopyLink,
    /// Starts from the first scene, in the projector layout.
    Start,
    OpenNotes,
}

impl Intent {
    /// Runs an action's command, or says why the action is unavailable.
    pub fn for_action(action: &NodeAction) -> Intent {
        match &action.disabled_reason {
            Some(reason) => Intent::ShowNotice(format!("{} – {reason}", action.label)),
            None => Intent::RunCommand(action.command.clone()),
        }
    }

    /// Returns a click handler that emits this intent. One shared closure keeps the wasm binary smaller than one per
    /// button would.
    pub fn on_click(self, on_intent: &Callback<Intent>) -> Callback<MouseEvent> {
        on_intent.reform(move |_| self.clone())
    }
}

/// Matches the drawer, but not the view inside the projector layout.
pub const DRAWER_SELECTOR: &str = ".app > .drawer";

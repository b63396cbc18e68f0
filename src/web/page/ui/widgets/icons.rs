//! Line icons on a 16 × 16 grid, in the color of the surrounding text.

use worker_api::frame::NodeAction;
use yew::{Html, html};

use crate::model::actions;

#[derive(Clone, Copy)]
pub enum Icon {
    Back,
    Blocked,
    Branch,
    Cap,
    Check,
    Copy,
    Cross,
    Crown,
    CrownHollow,
    Dot,
    Dots,
    Download,
    Drawer,
    End,
    Flag,
    Forward,
    Heal,
    Keyboard,
    Knife,
    Language,
    Loop,
    MarkBack,
    MarkForward,
    Measure,
    Menu,
    Minus,
    Pause,
    Pencil,
    Play,
    Plug,
    Plus,
    Pointer,
    Power,
    Present,
    Qr,
    Scissors,
    Separate,
    Serving,
    Share,
    Sliders,
    Start,
    Target,
    Theme,
    Undo,
    Violation,
    Warning,
    Why,
}

impl Icon {
    pub fn for_action(action: &NodeAction) -> Icon {
        match actions::command(action) {
            "crash" => Icon::Cross,
            "stop" => Icon::Power,
            "restart" | "resume" => Icon::Play,
            "pause" => Icon::Pause,
            "isolate" => Icon::Target,
            "cut" => Icon::Scissors,
            "partition" => Icon::Separate,
            "heal" | "rejoin" => Icon::Heal,
            "drop" => Icon::Cross,
            "deliver" => Icon::Forward,
            _ => Icon::Dot,
        }
    }
}

pub fn icon(icon: Icon) -> Html {
    let filled = matches!(icon, Icon::Play | Icon::Dots | Icon::Dot | Icon::Crown);
    let path = path(icon);
    html! {
        <svg
            class={if filled { "icon filled" } else { "icon" }}
            width="16"
            height="16"
            viewBox="0 0 16 16"
            aria-hidden="true"
        >
            <path d={path} />
        </svg>
    }
}

fn path(icon: Icon) -> &'static str {
    match icon {
        Icon::Menu => "M2.5 4.5h11M2.5 8h11M2.5 11.5h7",
        Icon::Share => "M8 10V2.6M5.2 5.2 8 2.5l2.8 2.7M3.5 8v5.3h9V8",
        Icon::Sliders => "M2.5 5h6M11.5 5h2M2.5 11h2M7.5 11h6M10 3.2v3.6M6 9.2v3.6",
        Icon::Undo => "M5.6 3 2.8 5.8l2.8 2.8M3 5.8h6.4a3.6 3.6 0 0 1 0 7.2H6",
        Icon::Theme => "M8 2.5a5.5 5.5 0 1 0 0 11zM8 2.5a5.5 5.5 0 0 1 0 11",
        Icon::Plus => "M8 3v10M3 8h10",
        Icon::Minus => "M3 8h10",
        Icon::Cap => "M8 2.6 2.4 12.8h11.2z",
        Icon::Cross => "M4 4l8 8M12 4l-8 8",
        Icon::Play => "M4.5 2.9v10.2a.6.6 0 0 0 .9.5l8-5.1a.6.6 0 0 0 0-1l-8-5.1a.6.6 0 0 0-.9.5z",
        Icon::Power => "M8 2v5.5M4.9 4.3a5 5 0 1 0 6.2 0",
        Icon::Pause => "M5.3 3.2v9.6M10.7 3.2v9.6",
        Icon::Start => "M3.5 3.5v9M12 3.8 7.4 8l4.6 4.2",
        Icon::End => "M12.5 3.5v9M4 3.8 8.6 8 4 12.2",
        Icon::Back => "M9.8 3.8 5.4 8l4.4 4.2",
        Icon::Forward => "M6.2 3.8 10.6 8l-4.4 4.2",
        Icon::MarkBack => "M8 3.8 3.8 8 8 12.2M12.8 3.8 8.6 8l4.2 4.2",
        Icon::MarkForward => "M8 3.8 12.2 8 8 12.2M3.2 3.8 7.4 8l-4.2 4.2",
        Icon::Target => "M8 4.4a3.6 3.6 0 1 0 .01 0M8 1.5v3M8 11.5v3M1.5 8h3M11.5 8h3M8 7.2a.8.8 0 1 0 .01 0",
        Icon::Scissors => "M5.6 6 13 12M5.6 10 13 4M4 2.9a1.9 1.9 0 1 0 .01 0M4 9.3a1.9 1.9 0 1 0 .01 0",
        Icon::Heal => "M1.8 8h3.4M10.8 8h3.4M6.2 8h3.6M6.2 5v6M9.8 5v6",
        Icon::Separate => "M8 1.8v3M8 6.5v3M8 11.2v3M4.6 4.2a4.4 4.4 0 0 0 0 7.6M11.4 4.2a4.4 4.4 0 0 1 0 7.6",
        Icon::Pointer => "M4 2.4v10.2l2.7-2.5 1.7 3.7 1.7-.8-1.7-3.6 3.6-.3z",
        Icon::Knife => "M2.2 13.8 5.6 10.4M4.9 9.6 11.6 2.2c1.6 1.2 2 2.6 1.2 4.2L6.4 11.1z",
        Icon::Present => "M2 3h12v8.2H2zM8 11.2v2.6M5.4 13.8h5.2",
        Icon::Loop => "M3.2 9.5a5 5 0 0 0 9.4 1M12.8 6.5a5 5 0 0 0-9.4-1M3 2.8v2.9h2.9M13 13.2v-2.9h-2.9",
        Icon::Qr => {
            "M2.5 2.5h4v4h-4zM9.5 2.5h4v4h-4zM2.5 9.5h4v4h-4zM9.5 9.5h1.6v1.6M13.5 9.5v1.6M9.5 13.5h1.6M13.4 13.4h.1"
        }
        Icon::Copy => "M5.5 5.5V2.8h7.7v7.7h-2.7M2.8 5.5h7.7v7.7H2.8z",
        Icon::Plug => "M5.8 2v3M10.2 2v3M3.8 5h8.4v2.4a4.2 4.2 0 0 1-8.4 0zM8 11.6V14",
        Icon::Pencil => "M3 13l.7-3L11 2.8a1.2 1.2 0 0 1 1.7 0l.5.5a1.2 1.2 0 0 1 0 1.7L6 12.3z",
        Icon::Drawer => "M2.5 3h11v10h-11zM2.5 9.5h11",
        Icon::Measure => "M2.5 3v10M13.5 3v10M4.5 8h7M6.3 6 4.4 8l1.9 2M9.7 6l1.9 2-1.9 2",
        Icon::Download => "M8 2.5v8M5.2 7.8 8 10.6l2.8-2.8M3.5 13.5h9",
        Icon::Dots => "M3.2 6.9a1.1 1.1 0 1 0 .01 0zM8 6.9a1.1 1.1 0 1 0 .01 0zM12.8 6.9a1.1 1.1 0 1 0 .01 0z",
        Icon::Crown => "M2.6 12.4 2 5.2l3.4 3.1L8 3.2l2.6 5.1L14 5.2l-.6 7.2z",
        Icon::CrownHollow => "M2.9 12 2.4 5.8l3 2.7L8 4l2.6 4.5 3-2.7-.5 6.2z",
        Icon::Flag => "M3.5 14V2.5h8l-2 2.8 2 2.7h-8",
        Icon::Branch => "M4.5 2.5v11M4.5 9.5c0-3 6.5-1.5 6.5-5.5M8.8 5.8 11 3.5l2.2 2.3",
        Icon::Why => "M5.7 6.1a2.4 2.4 0 1 1 3.4 2.1c-.8.4-1.1.9-1.1 1.7M8 12.4v.2",
        Icon::Check => "M3.5 8.4l3 3 6-6.6",
        Icon::Serving => "M8 1.6a6.4 6.4 0 1 0 .01 0M5.2 8.2l2 2 3.7-4.2",
        Icon::Blocked => "M8 1.6a6.4 6.4 0 1 0 .01 0M5 8h6",
        Icon::Violation => "M5.3 1.6h5.4l3.7 3.7v5.4l-3.7 3.7H5.3l-3.7-3.7V5.3zM5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4",
        Icon::Keyboard => "M1.8 4h12.4v8H1.8zM4.4 6.7h.1M6.8 6.7h.1M9.2 6.7h.1M11.6 6.7h.1M5.4 9.5h5.2",
        Icon::Language => "M8 2a6 6 0 1 0 .01 0M2 8h12M8 2c-3.2 3.4-3.2 8.6 0 12M8 2c3.2 3.4 3.2 8.6 0 12",
        Icon::Warning => "M8 2.5 14.3 13.4H1.7zM8 6.5v3.2M8 11.6v.1",
        Icon::Dot => "M8 6a2 2 0 1 0 .01 0z",
    }
}

//! SVG versions of the symbols on the stage, for the legend and the panels.

use describe::{Fill, Shape};
use worker_api::frame::Outcome;
use yew::{Html, html};

/// A message's symbol, without an epoch's color.
pub fn message_glyph(shape: Shape, fill: Fill) -> Html {
    let fill_class = match fill {
        Fill::Request => "fill-muted",
        Fill::Reply { .. } => "fill-background",
        Fill::Committed => "solid",
    };
    let mark = match (fill, shape) {
        (Fill::Reply { positive: true }, _) => "M6.5 10h7M10 6.5v7",
        (Fill::Reply { positive: false }, _) => "M6.5 10h7",
        (Fill::Committed, _) | (_, Shape::Decision) => "M6.6 10.2l2.4 2.5 4.4-5",
        _ => "",
    };
    let body = match shape {
        Shape::Election => html! { <path class={fill_class} d="M10 2 18 10 10 18 2 10z" /> },
        Shape::Proposal | Shape::Decision => {
            html! { <rect class={fill_class} x="3.5" y="3.5" width="13" height="13" rx="1.8" /> }
        }
        Shape::Bulk => html! { <rect class={fill_class} x="0.8" y="5.5" width="18.4" height="9" rx="1.5" /> },
        Shape::Routine => {
            let class = if matches!(fill, Fill::Reply { positive: false }) { "dot hollow" } else { "dot" };
            html! { <circle {class} cx="10" cy="10" r="2.6" /> }
        }
    };
    let mark = if shape == Shape::Routine { "" } else { mark };
    html! {
        <svg class="glyph" width="20" height="20" viewBox="0 0 20 20" aria-hidden="true">
            { body }<path class={if fill_class == "solid" { "symbol inverse" } else { "symbol" }} d={mark} />
        </svg>
    }
}

/// The named symbol of anything other than a message. An unknown name gives the timer's symbol.
pub fn legend_glyph(name: &str) -> Html {
    let body = match name {
        "cut" => html! { <path class="fault" d="M1 10h5M14 10h5M9 4.5 6.5 15.5M13.5 4.5 11 15.5" /> },
        "refused" => {
            html! {
                <>
                    <rect class="fill-background" x="2" y="4.5" width="16" height="11" rx="1.5" />
                    <path class="thin" d="M4 10h12" />
                </>
            }
        }
        "let-in" => html! { <rect class="fill-violation" x="3" y="4.5" width="14" height="11" rx="1.5" /> },
        "doubt" => {
            html! {
                <>
                    <path class="fill-background" d="M10 1.5 18.5 10 10 18.5 1.5 10z" />
                    <path class="fill" d="M10 1.5V18.5L1.5 10z" />
                    <path class="hatch" d="M11.5 15.5 16.5 10.5M10.5 11.5 14 8M10.5 6.5 12 5" />
                </>
            }
        }
        "settled" => {
            html! {
                <>
                    <path class="fill" d="M10 1.5 18.5 10 10 18.5 1.5 10z" />
                    <path class="symbol inverse" d="M6.6 10.2l2.4 2.5 4.4-5" />
                </>
            }
        }
        "undone" => {
            html! {
                <>
                    <path class="fill-background" d="M10 1.5 18.5 10 10 18.5 1.5 10z" />
                    <path class="symbol" d="M7.4 7.4l5.2 5.2M12.6 7.4l-5.2 5.2" />
                </>
            }
        }
        "open" => html! { <path class="fill-background" d="M10 1.5 18.5 10 10 18.5 1.5 10z" /> },
        "unknown" => html! { <text x="10" y="14">{ "?" }</text> },
        "calls" => html! { <path class="traffic" d="M1 10h18" /> },
        "accuses" => html! { <path class="thin suspected" d="M1 10h4.5M8 10h11M15 6.5l4 3.5l-4 3.5" /> },
        "failing" => html! { <path class="thin failing" d="M1 10h4.5M8 10h4.5M15 10h4" /> },
        "overload" => html! { <path class="fill" d="M1 7h8v6H1zM11 7h5v6h-5z" /> },
        "tally" => {
            html! {
                <>
                    <circle class="fill-strong" cx="4.4" cy="10" r="3.6" />
                    <path class="bar" d="M10 3.5v13" />
                    <circle class="thin" cx="15.6" cy="10" r="3.6" />
                </>
            }
        }
        "looking" => html! { <circle class="dots" cx="10" cy="10" r="7" /> },
        "old" => html! { <path class="thin" d="M4 16 3 6.5l4.4 4L10 4.2l2.6 6.3 4.4-4L16 16z" /> },
        "joining" => {
            html! {
                <>
                    <circle class="ring-track" cx="10" cy="10" r="7" />
                    <path class="partial-arc" d="M10 3a7 7 0 0 1 4.1 12.7" />
                </>
            }
        }
        "uncommitted" => html! { <rect class="fill-background" x="2" y="5" width="16" height="10" rx="2" /> },
        _ => {
            html! {
                <>
                    <circle class="ring-track" cx="10" cy="10" r="6.6" />
                    <path class="arc" d="M10 3.4a6.6 6.6 0 1 1-6.6 6.6" />
                </>
            }
        }
    };
    html! { <svg class="glyph" width="20" height="20" viewBox="0 0 20 20" aria-hidden="true">{ body }</svg> }
}

/// The symbol of an operation's outcome.
pub fn outcome_glyph(outcome: Outcome) -> Html {
    let body = match outcome {
        Outcome::Pending => html! { <circle class="fill-background" cx="10" cy="10" r="5.5" /> },
        Outcome::Ok => {
            html! {
                <>
                    <circle class="solid" cx="10" cy="10" r="8" />
                    <path class="symbol inverse" d="M6.4 10.3l2.5 2.6 4.8-5.4" />
                </>
            }
        }
        Outcome::Failed => html! { <path class="heavy" d="M5 5l10 10M15 5 5 15" /> },
        Outcome::Indeterminate => {
            html! { <><circle class="dashed" cx="10" cy="10" r="7.6" /><text x="10" y="14">{ "?" }</text></> }
        }
    };
    html! { <svg class="glyph ink" width="16" height="16" viewBox="0 0 20 20" aria-hidden="true">{ body }</svg> }
}

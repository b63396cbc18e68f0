//! A link as a QR code, for an audience.

use yew::{Html, Properties, component, html, use_memo};

use super::qr_code;
use crate::words::Words;

#[derive(PartialEq, Properties)]
pub struct QrProps {
    pub address: String,
    pub words: &'static Words,
}

#[component]
pub fn Qr(QrProps { address, words }: &QrProps) -> Html {
    let drawing = use_memo(address.clone(), |address| qr_code::path(address));
    let Some((size, path)) = (*drawing).clone() else { return html! { <p class="dim">{ words.qr_too_long }</p> } };
    html! {
        <svg class="qr" role="img" aria-label={words.qr_label} viewBox={format!("0 0 {size} {size}")} shape-rendering="crispEdges">
            <rect width={size.to_string()} height={size.to_string()} fill="#ffffff" /><path d={path} fill="#000000" />
        </svg>
    }
}

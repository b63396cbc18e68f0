//! A link as a QR code, for an audience.

use ui_strings::Strings;
use yew::{Html, Properties, component, html, use_memo};

use super::qr_path;

#[derive(PartialEq, Properties)]
pub struct QrCodeProps {
    pub address: String,
    pub strings: &'static Strings,
}

#[component]
pub fn QrCode(QrCodeProps { address, strings }: &QrCodeProps) -> Html {
    let drawing = use_memo(address.clone(), |address| qr_path::encode(address));
    let Some((size, path)) = (*drawing).clone() else { return html! { <p class="muted">{ strings.qr_too_long }</p> } };
    html! {
        <svg
            class="qr"
            role="img"
            aria-label={strings.qr_label}
            viewBox={format!("0 0 {size} {size}")}
            shape-rendering="crispEdges"
        >
            <rect width={size.to_string()} height={size.to_string()} fill="#ffffff" />
            <path d={path} fill="#000000" />
        </svg>
    }
}

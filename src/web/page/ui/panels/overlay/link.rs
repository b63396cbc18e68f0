//! The dialog for a link that could not be copied.

use ui_strings::Strings;
use yew::{Html, html};

use crate::platform::share_sheet;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::qr::QrCode;

pub fn link_panel(strings: &'static Strings, title: &str, address: &str) -> Html {
    let url = address.to_owned();
    let onclick = move |_| _ = share_sheet::open(&url);

    html! {
        <>
            <p>{ strings.copy_by_hand }</p>
            <input readonly=true value={address.to_owned()} aria-label={title.to_owned()} />
            if share_sheet::is_available() {
                <p><button class="button-outlined" {onclick}>{ icon(Icon::Share) }{ strings.share }</button></p>
            }
            <QrCode address={address.to_owned()} {strings} />
        </>
    }
}

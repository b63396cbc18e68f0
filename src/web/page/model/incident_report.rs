//! Exports a run as an incident report: one self-contained HTML file without scripts. It has the notes with a
//! screenshot and a link for each, the changed settings, and the script.

use text::escape_markup;
use ui_strings::{Strings, fill, format};
use worker_api::RunInfo;
use worker_api::frame::Position;

/// An image of the stage at one instant, with the URL fragment that opens the run there.
#[derive(Clone, Debug, PartialEq)]
pub struct Screenshot {
    pub at: Position,
    pub data_url: String,
    pub fragment: String,
}

pub struct IncidentReport<'a> {
    pub title: &'a str,
    pub run: &'a RunInfo,
    /// Each note with its screenshot. The instant on screen is included even if it has no note.
    pub notes: Vec<(String, Screenshot)>,
    pub script: &'a str,
    /// The page's URL without a fragment, for the links.
    pub base_url: &'a str,
    /// The CSS colour behind the screenshots, which are transparent.
    pub background: &'a str,
}

const STYLE: &str = "body{font:16px/1.6 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem;color:#15171a;background:#fdfdfc}\
h1{font-size:1.7rem;line-height:1.25}h2{font-size:1.1rem;margin:2.2rem 0 .5rem}time{font:.95rem ui-monospace,monospace;margin-right:.8em}\
img{display:block;width:100%;border:1px solid #c8c8c3;border-radius:8px}p{margin:.6rem 0}.dim{color:#5b5f64}a{color:inherit}\
pre{overflow:auto;padding:1em;border:1px solid #c8c8c3;border-radius:8px;font:.85rem/1.5 ui-monospace,monospace}dt{font-weight:600}dd{margin:0 0 .5rem}";

impl IncidentReport<'_> {
    pub fn to_html(&self, strings: &Strings) -> String {
        let IncidentReport { title, run, notes, script, base_url, background } = self;
        let (title, background) = (escape_markup(title), escape_markup(background));
        let sections = notes.iter().map(|(note, screenshot)| {
            let link = escape_markup(&format!("{base_url}#{}", screenshot.fragment));
            format!(
                "<section><h2><time>{} s</time>{}</h2><a href=\"{link}\"><img alt=\"{}\" src=\"{}\" style=\"background:{background}\"></a>\
                 <p><a href=\"{link}\">{}</a></p></section>",
                format::timestamp(screenshot.at.time),
                escape_markup(note),
                escape_markup(&fill(strings.picture_at, &[&format::timestamp(screenshot.at.time)])),
                escape_markup(&screenshot.data_url),
                strings.open_moment,
            )
        });
        let changed_options = run.options.iter().filter(|option| option.value != option.default);
        let changed_options =
            changed_options.map(|option| (option.name.clone(), format!("{} ({})", option.value, option.title)));
        let bugs = run.bugs.iter().filter(|bug| bug.is_enabled).map(|bug| (bug.name.clone(), bug.title.to_string()));
        let seed = (strings.seed.to_owned(), run.seed.to_string());
        let settings = changed_options.chain(bugs).chain([seed]);
        let settings = settings
            .map(|(name, value)| format!("<dt>{}</dt><dd>{}</dd>", escape_markup(&name), escape_markup(&value)));
        format!(
            "<!doctype html><html lang=\"{}\"><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
             <title>{title}</title><style>{STYLE}</style><h1>{title}</h1><p class=\"dim\">{}</p>{}\
             <h2>{}</h2><dl>{}</dl><h2>{}</h2><pre>{}</pre></html>\n",
            strings.language_tag,
            escape_markup(&run.title),
            sections.collect::<String>(),
            strings.configuration,
            settings.collect::<String>(),
            strings.view_script,
            escape_markup(script),
        )
    }
}

#[cfg(test)]
mod tests {
    use describe::Time;
    use ui_strings::EN;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn user_text_is_escaped() {
        let screenshot =
            Screenshot { at: Position::at(Time(2_500_000)), data_url: "data:,x".into(), fragment: "v1.abc".into() };
        let report = IncidentReport {
            title: "<script>alert(1)</script> & more",
            run: &RunInfo::default(),
            notes: vec![("\"><img onerror=x>".to_owned(), screenshot)],
            script: "say \"</pre><b>\"\n",
            base_url: "https://example.org/",
            background: "white",
        };
        let page = report.to_html(&EN);
        assert!(!page.contains("<script") && !page.contains("<img onerror") && !page.contains("</pre><b>"), "{page}");
        assert!(page.contains("2.500 s") && page.contains("href=\"https://example.org/#v1.abc\""));
    }
}

//! A run as a page of its own, to be read and kept by whoever was not there: what was noted at which instant, with pictures,
//! what was set, the script, and links to each instant. One file, without programs, that opens anywhere.

use worker_api::RunInfo;
use worker_api::frame::Position;

use crate::words::{Words, digits, fill};

/// The run at an instant: its picture as an address of its own, and the link that leads there.
#[derive(Clone, Debug, PartialEq)]
pub struct Plate {
    pub at: Position,
    pub picture: String,
    pub fragment: String,
}

/// What is written about a run.
pub struct Incident<'a> {
    pub title: &'a str,
    pub run: &'a RunInfo,
    /// What was noted, each with its picture; the instant on the screen comes last and may have no note.
    pub notes: Vec<(String, Plate)>,
    pub script: &'a str,
    /// Of the page that links lead to, without a fragment.
    pub address: &'a str,
    /// What the pictures were drawn on.
    pub paper: &'a str,
}

const STYLE: &str = "body{font:16px/1.6 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem;color:#15171a;background:#fdfdfc}\
h1{font-size:1.7rem;line-height:1.25}h2{font-size:1.1rem;margin:2.2rem 0 .5rem}time{font:.95rem ui-monospace,monospace;margin-right:.8em}\
img{display:block;width:100%;border:1px solid #c8c8c3;border-radius:8px}p{margin:.6rem 0}.dim{color:#5b5f64}a{color:inherit}\
pre{overflow:auto;padding:1em;border:1px solid #c8c8c3;border-radius:8px;font:.85rem/1.5 ui-monospace,monospace}dt{font-weight:600}dd{margin:0 0 .5rem}";

impl Incident<'_> {
    pub fn page(&self, words: &Words) -> String {
        let Incident { title, run, notes, script, address, paper } = self;
        let (title, paper) = (escaped(title), escaped(paper));
        let told = notes.iter().map(|(note, plate)| {
            let link = escaped(&format!("{address}#{}", plate.fragment));
            format!(
                "<section><h2><time>{} s</time>{}</h2><a href=\"{link}\"><img alt=\"{}\" src=\"{}\" style=\"background:{paper}\"></a>\
                 <p><a href=\"{link}\">{}</a></p></section>",
                digits::stamp(plate.at.time),
                escaped(note),
                escaped(&fill(words.picture_at, &[&digits::stamp(plate.at.time)])),
                escaped(&plate.picture),
                words.open_instant,
            )
        });
        let set = run.options.iter().filter(|option| option.value != option.default);
        let set = set.map(|option| (option.name.clone(), format!("{} ({})", option.value, option.title)));
        let flaws =
            run.bugs.iter().filter(|flaw| flaw.is_enabled).map(|flaw| (flaw.name.clone(), flaw.title.to_string()));
        let seed = (words.seed.to_owned(), run.seed.to_string());
        let settings = set.chain(flaws).chain([seed]);
        let settings = settings.map(|(name, value)| format!("<dt>{}</dt><dd>{}</dd>", escaped(&name), escaped(&value)));
        format!(
            "<!doctype html><html lang=\"{}\"><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
             <title>{title}</title><style>{STYLE}</style><h1>{title}</h1><p class=\"dim\">{}</p>{}\
             <h2>{}</h2><dl>{}</dl><h2>{}</h2><pre>{}</pre></html>\n",
            words.language_tag,
            escaped(&run.title),
            told.collect::<String>(),
            words.what_was_set,
            settings.collect::<String>(),
            words.view_script,
            escaped(script),
        )
    }
}

/// Text stays text, between tags and within quotes.
fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use describe::Time;

    use super::*;
    use crate::words::EN;

    #[test]
    fn what_somebody_wrote_is_text_in_it() {
        let plate = Plate { at: Position::at(Time(2_500_000)), picture: "data:,x".into(), fragment: "v1.abc".into() };
        let incident = Incident {
            title: "<script>alert(1)</script> & more",
            run: &RunInfo::default(),
            notes: vec![("\"><img onerror=x>".to_owned(), plate)],
            script: "say \"</pre><b>\"\n",
            address: "https://example.org/",
            paper: "white",
        };
        let page = incident.page(&EN);
        assert!(!page.contains("<script") && !page.contains("<img onerror") && !page.contains("</pre><b>"), "{page}");
        assert!(page.contains("2.500 s") && page.contains("href=\"https://example.org/#v1.abc\""));
    }
}

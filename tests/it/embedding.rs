//! The examples of docs/tasks/embedding.md.

use catalogue::SYSTEMS;
use figure_spec::FigureSpec;
use itertools::Itertools;
use lab::session::Session;
use ui_strings::EN;
use worker_api::{Reply, Request, View};

/// Returns the attributes of each example element, with its inner script as one of them.
fn examples() -> Vec<Vec<(String, String)>> {
    let elements = include_str!("../../docs/tasks/embedding.md").split("\n<netsplit-figure ").skip(1);
    let attributes = |element: &str| {
        let (element, _) = element.split_once("</netsplit-figure>").expect("it ends");
        let (tag, content) = element.split_once('>').expect("the tag ends");
        let pairs = tag.split('"').tuples().map(|(name, value)| (name.trim_matches([' ', '=']), value));
        let script = content.split(['<', '>']).nth(2).map(|script| ("script", script));
        pairs.chain(script).map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    };
    elements.map(attributes).collect()
}

fn view(session: &mut Session, request: Request) -> View {
    match session.handle(request) {
        Reply::View(view) => *view,
        other => panic!("{other:?}"),
    }
}

#[test]
fn every_example_opens_and_each_button_works_first_with_each_option() {
    let specs = examples().into_iter().map(|attributes| FigureSpec::parse(&attributes, &EN).expect("valid attributes"));
    let mut presses = 0;
    for spec in specs {
        let values = spec.switch.iter().flat_map(|switch| switch.values.iter().map(|value| (&switch.name, value)));
        for setting in values.map(|(name, value)| Some(format!("option {name} {value}"))).chain([None]) {
            let mut session = Session::without_look_ahead(SYSTEMS);
            assert_eq!(view(&mut session, Request::Open { source: spec.source.clone() }).notice, None);
            if let Some(line) = setting {
                view(&mut session, Request::Configure { line, amend: false });
            }
            for button in &spec.buttons {
                let at = view(&mut session, Request::Seek { to: spec.from.unwrap_or_default() }).frame.at;
                let pressed = view(&mut session, Request::Execute { at, line: button.lines.clone() });
                assert!(
                    pressed.schedule.iter().all(|entry| entry.no_effect.is_none() || entry.at != at),
                    "{pressed:?}"
                );
                view(&mut session, Request::Undo);
                presses += 1;
            }
        }
    }
    assert!(presses > 0);
}

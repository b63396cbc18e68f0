//! The page's own strings, which `string_table!` declares in English and Chinese.

use proc_macro2::{TokenStream, TokenTree};

use crate::sources::sources;

/// Fields that are no text, terms that Chinese engineers write in English, and a fraction.
const WITHOUT_CHINESE: [&str; 7] =
    ["language_tag", "other_language", "option_switch_hint", "of", "leader_now", "epoch", "term"];

/// The string literals among `tokens` and in their groups.
fn literals(tokens: impl IntoIterator<Item = TokenTree>) -> Vec<String> {
    let of = |token: TokenTree| match token {
        TokenTree::Group(group) => literals(group.stream()),
        other => syn::parse2::<syn::LitStr>(other.into()).map(|literal| literal.value()).into_iter().collect(),
    };
    tokens.into_iter().flat_map(of).collect()
}

/// The field name, the English and the Chinese of every string in a file's table.
fn entries(source: &str) -> Vec<(String, String, String)> {
    let file = syn::parse_file(source).expect("valid Rust");
    let fields = file.items.into_iter().find_map(|item| match item {
        syn::Item::Macro(call) if call.mac.path.is_ident("string_table") => call.mac.tokens.into_iter().last(),
        _ => None,
    });
    let fields = if let Some(TokenTree::Group(group)) = fields { group.stream() } else { TokenStream::new() };
    let tokens: Vec<TokenTree> = fields.into_iter().collect();
    let mut entries = Vec::new();
    for field in tokens.split(|token| token.to_string() == ";") {
        // Doc comments come before the name.
        let Some(start) = field.iter().position(|token| matches!(token, TokenTree::Ident(_))) else { continue };
        let strings = literals(field[start..].iter().cloned());
        let (english, chinese) = strings.split_at(strings.len() / 2);
        let pairs = english.iter().zip(chinese);
        entries.extend(pairs.map(|(english, chinese)| (field[start].to_string(), english.clone(), chinese.clone())));
    }
    entries
}

/// Every string with a lowercase English word must have Chinese characters. Key names and symbols are exempt.
#[test]
fn every_string_is_translated_and_has_the_same_placeholders() {
    let tables = sources(".rs").into_iter().filter(|file| file.text.contains("string_table!"));
    let entries: Vec<_> = tables.flat_map(|file| entries(&file.text)).collect();
    assert!(entries.len() > 700, "only {} strings were found", entries.len());
    let has_chinese = |text: &str| text.contains(|char| ('\u{4e00}'..='\u{9fff}').contains(&char));
    let has_words = |text: &str| text.replace("{s}", "").contains(|char: char| char.is_ascii_lowercase());
    let is_wrong = |(name, english, chinese): &&(String, String, String)| {
        has_words(english) && !has_chinese(chinese) && !WITHOUT_CHINESE.contains(&name.as_str())
            || english.matches("{}").count() != chinese.matches("{}").count()
    };
    let wrong: Vec<_> = entries.iter().filter(is_wrong).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

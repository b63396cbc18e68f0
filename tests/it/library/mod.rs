//! The library interface, as `docs/reference/library.md` describes it.

/// The example of the first release, which must keep working unchanged.
#[expect(deprecated, reason = "it uses the released names")]
mod released;

#[test]
fn the_examples_in_the_manual_are_the_doctests() {
    let doc_lines = include_str!("../../../src/lib.rs").lines().filter_map(|line| line.strip_prefix("///"));
    let docs: String = doc_lines.map(|line| format!("{}\n", line.strip_prefix(' ').unwrap_or(line))).collect();
    let blocks = include_str!("../../../docs/reference/library.md").split("```rust\n").skip(1);
    let examples: Vec<&str> = blocks.filter_map(|block| Some(block.split_once("```")?.0)).collect();
    assert_eq!(examples.len(), 3);
    for example in examples {
        assert!(docs.contains(example), "this example is not a doctest in src/lib.rs:\n{example}");
    }
}

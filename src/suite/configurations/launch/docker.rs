//! The flags of `docker run`.

use super::Launch;
use super::container::UNKNOWN_VALUE;
use crate::accounting::{Part, Skipped};
use crate::durability::is_in_memory;
use crate::product::Product;
use crate::servers::Workload;
use crate::setting::Setting;
use crate::syntax::shell::Word;

/// Adds the container's image, network, files and volumes. `words` are those of the command up to the program.
pub fn add_flags(launch: &mut Launch, product: Product, words: &[Word]) {
    let image = words.iter().rposition(|word| is_image(&word.text, product)).unwrap_or(words.len() - 1);
    launch.image.clone_from(&words[image].text);
    if let Some((_program, wrapper)) = words[image + 1..].split_last() {
        launch.skipped.push(Skipped::command(wrapper, Part::Wrapper));
    }

    let mut name = "";
    let mut network = "bridge";
    for (word, next) in words.iter().zip(&words[1..]) {
        let (flag, value) = word.text.split_once('=').unwrap_or((&word.text, &next.text));
        let setting = Setting::new(word.place, flag, value);
        match flag {
            "--name" => name = value,
            "--net" | "--network" => network = value,
            "--env-file" => launch.environment_files.push(setting),
            "-e" | "--env" if !value.contains('=') => {
                launch.environment.push(Setting::new(word.place, value, UNKNOWN_VALUE))
            }
            "-v" | "--volume" | "--mount" | "--tmpfs" => add_volume(launch, product, &setting),
            "--entrypoint" if Product::of_image(value) == Some(product) => {}
            "--entrypoint" | "--volumes-from" => launch.skipped.push(Skipped::setting(&setting, Part::Other)),
            _ => {}
        }
    }

    // A named network is taken to be a bridge on one machine.
    launch.has_own_network = network != "host";
    if !["host", "bridge"].contains(&network) {
        let machines = vec![format!("Docker network {network}")];
        launch.workload = Workload::new(name, None).map(|workload| Workload { machines, ..workload });
    }
}

fn is_image(word: &str, product: Product) -> bool {
    word.contains(['/', ':'])
        && !word.starts_with(['/', '-'])
        && !word.contains('=')
        && !word.contains(":/")
        && Product::of_image(word) == Some(product)
}

fn add_volume(launch: &mut Launch, product: Product, flag: &Setting) {
    let field = |names: &[&str]| {
        let mut fields = flag.value.split(',').filter_map(|field| field.split_once('='));
        fields.find(|(name, _)| names.contains(name)).map_or("", |(_, value)| value)
    };
    let (source, target) = match flag.name.as_str() {
        "--mount" => (field(&["source", "src"]), field(&["target", "destination", "dst"])),
        "--tmpfs" => ("", flag.value.as_str()),
        _ => flag.value.split_once(':').unwrap_or(("", &flag.value)),
    };
    let target = target.split(':').next().unwrap_or_default();

    if flag.name == "--tmpfs" || field(&["type"]) == "tmpfs" || is_in_memory(source) {
        launch.memory_volumes.push(Setting::new(flag.place, &flag.name, target));
    } else if !source.is_empty() && (product.is_config_file(target) || product.is_config_folder(target)) {
        launch.config_paths.push(Setting::new(flag.place, &flag.name, source));
    } else {
        launch.skipped.push(Skipped::setting(flag, Part::Mount(target.to_owned())));
    }
}

//! Turns containers into launches, with the environment files, ConfigMaps and mounted files that they refer to.

use std::collections::{BTreeMap, BTreeSet};

use text::text;
use worker_api::import::{ImportError, InputFile, MAX_FILE_BYTES};

use super::command::Interpreter;
use super::{Kind, Launch, MAX_LAUNCHES, compose, kubernetes, script};
use crate::accounting::{Part, Skipped};
use crate::detect::{self, Document, MAX_SETTINGS, too_large, too_many_settings};
use crate::product::Product;
use crate::servers::Workload;
use crate::setting::{Place, Setting};
use crate::syntax::Source;
use crate::syntax::shell::{self, Word};
use crate::syntax::tree::{Node, Value};
use crate::{Reference, etcd, file_name, printable};

/// Stands for a value that is only known when the container starts.
pub const UNKNOWN_VALUE: &str = "$unknown";
/// The limit on the text that is read on behalf of containers, each of which may read the same file again.
const MAX_READ_BYTES: usize = 4 * MAX_FILE_BYTES;
/// The readers stop after this many containers, which is then an error.
pub const MAX_CONTAINERS: usize = 500;
/// More fields, volumes or containers than any real service or pod has. Each container repeats the work for them.
pub const MAX_FIELDS: usize = 100;

/// A container of any program, as its file describes it.
#[derive(Default)]
pub struct Container {
    pub place: Place,
    pub name: String,
    pub image: String,
    /// The entry point and its arguments. Empty for the image's own.
    pub command: Vec<Word>,
    /// In order of increasing precedence.
    pub environment: Vec<Variables>,
    pub mounts: Vec<Mount>,
    pub kind: Kind,
    pub is_stateful: bool,
    pub workload: Option<Workload>,
    pub missing: Vec<String>,
    pub unread: Vec<Setting>,
    pub skipped: Vec<Skipped>,
    pub memory_volumes: Vec<Setting>,
    pub owner: String,
    pub has_own_network: bool,
    /// Whether it runs to completion, so that it is no server.
    pub is_job: bool,
}

/// A source of a container's variables. The value of a `path` or a `map` is the name of the file or ConfigMap.
pub enum Variables {
    One(Setting),
    File {
        path: Setting,
    },
    /// Compose's `.env`, whose variables are expanded but not passed on.
    Substitutions,
    ConfigMap {
        map: Setting,
        prefix: String,
    },
    /// Only the names of its variables are read.
    Secret(Setting),
    ConfigMapKey {
        variable: Setting,
        map: String,
        key: String,
    },
}

#[derive(Clone)]
pub struct Mount {
    /// Its value is a path on the host, or the name of a ConfigMap.
    pub source: Setting,
    pub is_config_map: bool,
    /// The only key of the ConfigMap that is mounted, if any.
    pub key: String,
    /// The path in the container.
    pub target: String,
}

/// Looks up what containers refer to among the given files.
pub struct Resolver<'a> {
    files: &'a [InputFile],
    /// The `data` of each ConfigMap.
    config_maps: BTreeMap<String, Node>,
    /// The keys of each Secret.
    secrets: BTreeMap<String, Vec<String>>,
    /// The commands of the containers that are no servers, but have the means to change them.
    pub skipped: Vec<Skipped>,
    /// The indices of the files that containers read.
    pub read_files: BTreeSet<u32>,
    /// The files that the products' containers read, whether or not they were given.
    pub references: Vec<Reference>,
    read_bytes: usize,
}

/// The words of `command` or a similar field, which is a list or a line.
pub fn words(node: &Node) -> Vec<Word> {
    match &node.value {
        Value::Scalar(line) => {
            let commands = shell::commands(line, node.place).unwrap_or_else(|_| vec![shell::words(line, node.place)]);
            commands.into_iter().flatten().collect()
        }
        _ => node.items().iter().map(|item| Word { place: item.place, text: item.text().to_owned() }).collect(),
    }
}

/// The fields of a map other than `read`, as settings without values.
pub fn other_fields(node: &Node, read: &[&str]) -> Vec<Setting> {
    let others = node.entries().iter().filter(|(key, _)| !read.contains(&&**key));
    others.take(MAX_FIELDS).map(|(key, value)| Setting::new(value.place, key, "")).collect()
}

impl<'a> Resolver<'a> {
    /// `manifests` are those of all files.
    pub fn new(files: &'a [InputFile], manifests: &[Node]) -> Resolver<'a> {
        let config_maps = manifests.iter().flat_map(kubernetes::config_maps).collect();
        let secrets = manifests.iter().flat_map(kubernetes::secrets).collect();
        Resolver {
            files,
            config_maps,
            secrets,
            skipped: Vec::new(),
            read_files: BTreeSet::new(),
            references: Vec::new(),
            read_bytes: 0,
        }
    }

    /// The containers of a Compose file or a Kubernetes manifest that run one of the products.
    pub fn launches(&mut self, manifests: &[Node]) -> Result<Vec<Launch>, ImportError> {
        let mut launches = Vec::new();
        let containers = manifests.iter().flat_map(|root| match kubernetes::containers(root) {
            containers if containers.is_empty() && root.get("kind").is_none() => compose::containers(root),
            containers => containers,
        });
        for (container, number) in containers.zip(1..) {
            let place = container.place;
            launches.extend(self.launch(container)?);
            if launches.len() > MAX_LAUNCHES || number >= MAX_CONTAINERS {
                return Err(too_large(place, text!("the file has too many containers")));
            }
        }
        if launches.iter().map(Launch::size).sum::<usize>() > MAX_SETTINGS {
            return Err(too_many_settings(Place { file: launches[0].place.file, ..Place::default() }));
        }
        Ok(launches)
    }

    /// The files in ConfigMaps that are recognised by themselves.
    pub fn config_map_documents(&mut self) -> Vec<Document> {
        let mut documents = Vec::new();
        for (index, (key, node)) in self.config_maps.values().flat_map(Node::entries).enumerate() {
            let document = (index < MAX_LAUNCHES).then(|| detect::parse_source(key, &embedded(node), None).ok());
            match document.flatten().filter(|document| document.product.is_some()) {
                Some(document) => documents.push(document),
                None if key.contains("log") => {}
                None => self.skipped.push(Skipped::new(node.place, key, Part::Other)),
            }
        }
        documents
    }

    fn launch(&mut self, container: Container) -> Result<Option<Launch>, ImportError> {
        let first_reference = self.references.len();
        let (mut interpreter, mut found) = (Interpreter::default(), Launch::default());
        for variables in &container.environment {
            self.add_variables(variables, container.place, &mut interpreter, &mut found)?;
        }
        let image = interpreter.variables.expand(&container.image);
        let Some(mut launch) = run(&container, &image, interpreter)? else {
            if Product::of_image(&image).is_some() || container.command.iter().any(|word| names_admin_tool(&word.text))
            {
                self.skipped.extend(Interpreter::skip(&container.command));
            }
            // The files that are still missing may show that it is a server.
            if Product::named_in(&container.name).is_none() {
                self.references.truncate(first_reference);
            }
            return Ok(None);
        };
        (launch.image, launch.kind, launch.workload) = (image, container.kind, container.workload);
        launch.place = container.place;
        launch.followed = found.followed;
        launch.environment_files = found.environment_files;
        launch.missing = [container.missing, found.missing].concat();
        launch.owner = container.owner;
        launch.has_own_network = container.has_own_network;
        launch.memory_volumes = container.memory_volumes;
        launch.skipped.extend(container.skipped.into_iter().chain(found.skipped));
        launch.skipped.extend(container.unread.iter().map(|field| Skipped::setting(field, Part::Field)));
        launch.unread.extend(container.unread.into_iter().chain(found.unread));

        let paths = std::mem::take(&mut launch.config_paths);
        for mount in &container.mounts {
            self.count(launch.size(), mount.source.place)?;
            self.mount(mount, &paths, &mut launch)?;
        }
        // A file that the command names overrides the others in its folder.
        launch.documents.sort_by_key(|document| paths.iter().any(|path| file_name(&path.value) == document.name));
        if launch.documents.is_empty() && launch.missing.is_empty() && launch.config_paths.is_empty() {
            // These are part of the image, whose folders are usually empty.
            launch.config_paths = paths.into_iter().filter(|path| path.key != "config-dir").collect();
        } else if !launch.documents.is_empty() {
            let is_read =
                |path: &Setting| launch.documents.iter().any(|document| document.name == file_name(&path.value));
            let unread = paths.iter().filter(|path| path.key == "config-file" && !is_read(path));
            launch.skipped.extend(unread.map(|path| Skipped::setting(path, Part::Other)));
        }
        Ok(Some(launch))
    }

    fn add_variables(
        &mut self,
        variables: &Variables,
        place: Place,
        interpreter: &mut Interpreter,
        found: &mut Launch,
    ) -> Result<(), ImportError> {
        match variables {
            Variables::One(variable) => interpreter.assign(variable.place, &variable.name, &variable.value, true),
            Variables::Substitutions => {
                let path = Setting::new(Place { line: 0, ..place }, "", "./.env");
                for variable in self.read_variables(&path)?.unwrap_or_default() {
                    interpreter.assign(variable.place, &variable.name, &variable.value, false);
                }
            }
            Variables::File { path } => match self.read_variables(path)? {
                Some(variables) => {
                    variables.iter().for_each(|each| interpreter.assign(each.place, &each.name, &each.value, true));
                    found.followed.push(Setting { value: printable(file_name(&path.value)), ..path.clone() });
                }
                None => found.environment_files.push(path.clone()),
            },
            Variables::ConfigMap { map, prefix } => match self.config_maps.get(&map.value).cloned() {
                Some(data) => {
                    for (key, node) in data.entries() {
                        self.count(key.len() + prefix.len() + node.text().len(), map.place)?;
                        interpreter.assign(node.place, &format!("{prefix}{key}"), node.text(), true);
                    }
                    found.followed.push(labelled_config_map(map));
                }
                None => found.missing.push(labelled_config_map(map).value),
            },
            Variables::Secret(secret) => {
                let keys = self.secrets.get(&secret.value).cloned();
                self.count(keys.iter().flatten().map(String::len).sum(), secret.place)?;
                found.skipped.push(Skipped::setting(secret, keys.map_or(Part::Other, Part::Secret)));
                found.unread.push(secret.clone());
            }
            Variables::ConfigMapKey { variable, map, key } => {
                // A missing value matters only if the setting is simulated, and is reported then.
                let node = self.config_maps.get(map).and_then(|data| data.get(key)).cloned();
                let value = node.as_ref().map_or(UNKNOWN_VALUE, Node::text);
                self.count(value.len(), variable.place)?;
                interpreter.assign(variable.place, &variable.name, value, true);
            }
        }
        Ok(())
    }

    fn read_variables(&mut self, path: &Setting) -> Result<Option<Vec<Setting>>, ImportError> {
        self.references.push(Reference { is_exact: true, ..Reference::of(path, false) });
        self.find_file(&path.value).map(|file| script::variables(&self.read(file, path.place)?)).transpose()
    }

    /// Reads a mount if it holds configuration. `paths` are those that the command names.
    fn mount(&mut self, mount: &Mount, paths: &[Setting], launch: &mut Launch) -> Result<(), ImportError> {
        let Some(product) = launch.product else { return Ok(()) };
        let config_file = etcd::config_file(launch).map(|path| path.value);
        let named: Vec<&str> = paths.iter().map(|path| path.value.as_str()).chain(config_file.as_deref()).collect();
        let target = mount.target.trim_end_matches('/');
        let is_named_folder = |folder: &str| named.iter().any(|path| path.trim_end_matches('/') == folder);
        let is_folder = |folder: &str| product.is_config_folder(folder) || is_named_folder(folder);
        // Consul's files have no distinctive names.
        let is_read = |path: &str| {
            named.contains(&path) && file_name(path).contains('.')
                || product.is_config_file(path) && (product != Product::Consul || is_folder(parent(path)))
        };
        let has_files = is_folder(target) || named.iter().any(|path| parent(path) == target);
        let mut sources = Vec::new();
        if mount.is_config_map {
            // An init container or a start script often copies these files to their place.
            let is_copied =
                |key: &str| product.is_config_file(key) && (product != Product::Consul || target.contains("conf"));
            let is_wanted = |key: &str| match mount.key.as_str() {
                "" => is_read(&format!("{target}/{key}")) || is_copied(key),
                only => key == only && is_read(target),
            };
            let data = self.config_maps.get(&mount.source.value).cloned();
            for (key, node) in data.iter().flat_map(Node::entries) {
                self.count(if is_wanted(key) { node.text().len() } else { 0 }, mount.source.place)?;
                sources.extend(is_wanted(key).then(|| (key.to_string(), embedded(node))));
                if !is_wanted(key) && mount.key.is_empty() && has_files {
                    launch.skipped.push(Skipped::new(node.place, key, Part::Mount(format!("{target}/{key}"))));
                }
            }
            if !sources.is_empty() {
                launch.followed.push(labelled_config_map(&mount.source));
            } else if data.is_none() && (is_read(target) || mount.key.is_empty() && has_files) {
                launch.config_paths.push(labelled_config_map(&mount.source));
            }
        } else if is_read(target) {
            self.references.push(Reference { is_exact: true, ..Reference::of(&mount.source, false) });
            match self.find_file(&mount.source.value) {
                Some(file) => sources.push((file_name(target).to_owned(), self.read(file, mount.source.place)?)),
                None => launch.missing.push(printable(file_name(&mount.source.value))),
            }
        } else if has_files {
            self.references.push(Reference {
                is_exact: true,
                may_be_folder: true,
                ..Reference::of(&mount.source, false)
            });
            for (file, index) in self.files.iter().zip(0..) {
                let name = file_name(&file.name);
                if is_read(&format!("{target}/{name}")) && ends_with_path(parent(&file.name), &mount.source.value) {
                    sources.push((name.to_owned(), self.read(index, mount.source.place)?));
                }
            }
            if sources.is_empty() {
                launch.config_paths.push(mount.source.clone());
            }
        }
        if sources.is_empty() && !has_files && !is_read(target) {
            launch.skipped.push(Skipped::setting(&mount.source, Part::Mount(target.to_owned())));
        }
        if !mount.is_config_map && !sources.is_empty() {
            let value = printable(file_name(mount.source.value.trim_end_matches('/')));
            launch.followed.push(Setting { value, ..mount.source.clone() });
        }
        for (name, source) in sources {
            launch.documents.push(detect::parse_config(&name, &source, product)?);
        }
        Ok(())
    }

    /// The given file whose path ends like `path`, or else the last one with its name.
    fn find_file(&self, path: &str) -> Option<u32> {
        let by_path = self.files.iter().position(|file| ends_with_path(&file.name, path));
        let by_name = || self.files.iter().rposition(|file| file_name(&file.name) == file_name(path));
        by_path.or_else(by_name).map(|index| index as u32)
    }

    fn read(&mut self, file: u32, referrer: Place) -> Result<Source, ImportError> {
        let bytes = &self.files[file as usize].bytes;
        if bytes.len() > MAX_FILE_BYTES {
            return Err(too_large(Place { file, ..Place::default() }, text!("the file is larger than 1 MB")));
        }
        self.read_files.insert(file);
        self.count(bytes.len(), referrer)?;
        Ok(Source::decode(file, bytes))
    }

    fn count(&mut self, bytes: usize, place: Place) -> Result<(), ImportError> {
        // Even an empty text takes time.
        self.read_bytes += bytes + 100;
        if self.read_bytes > MAX_READ_BYTES {
            return Err(too_large(place, text!("the containers' files add up to more than 4 MB")));
        }
        Ok(())
    }
}

/// Runs the container's command. If it starts a product in several ways, the last one counts.
fn run(container: &Container, image: &str, mut interpreter: Interpreter) -> Result<Option<Launch>, ImportError> {
    if container.is_job {
        return Ok(None);
    }

    let mut words = container.command.clone();
    let by_image = Product::of_image(image);
    let by_settings = interpreter.server_product(&words);
    let first = words.first().map(|word| word.text.as_str());
    let is_agent = first == Some("agent") && words.iter().any(|word| word.text.starts_with("-bootstrap-expect"));
    let program = |text: &str| Word { place: container.place, text: text.to_owned() };
    // Without a program, the image's entry point runs.
    match by_image.or(by_settings).or(is_agent.then_some(Product::Consul)) {
        Some(Product::Consul) if first == Some("agent") => words.insert(0, program("consul")),
        Some(product) if first.is_none_or(|first| first.starts_with('-')) => interpreter.start(product, &[program("")]),
        _ => {}
    }
    match interpreter.run(&words, 0) {
        Err(error) if by_image.is_some() || interpreter.has_launches() => return Err(error),
        Err(_) => interpreter.pending.skipped.push(Skipped::command(&words, |_| Part::Other)),
        Ok(()) => {}
    }
    if !interpreter.has_launches() {
        // Charts start the server from a script. Other containers use the same image as a client.
        let Some(product) = by_image.filter(|_| container.is_stateful || by_settings == by_image) else {
            return Ok(None);
        };
        interpreter.start(product, &[program("script")]);
        interpreter.pending.skipped.push(Skipped::command(&words, |_| Part::Other));
    }
    let mut launches = interpreter.finish();
    let mut last = launches.pop();
    if let Some(last) = &mut last {
        if by_image.is_none() && last.program.is_empty() {
            last.skipped.push(Skipped::new(container.place, "entry point of the image", Part::Other));
        }
        for earlier in &mut launches {
            last.skipped.append(&mut earlier.skipped);
            last.skipped.push(Skipped::new(earlier.place, "command", Part::Other));
        }
        let earlier = launches.into_iter().flat_map(|launch| launch.flags);
        last.unread.extend(earlier.filter(|flag| last.flags.iter().all(|known| known.key != flag.key)));
    }
    Ok(last)
}

/// Whether a command may use a tool that can add or remove servers.
pub fn names_admin_tool(text: &str) -> bool {
    ["etcdctl", "etcdutl", "zkCli", "kubectl", "consul ", "/operator/raft", "/cluster/"]
        .iter()
        .any(|tool| text.contains(tool))
}

/// The setting that names a ConfigMap, with a value that says so.
fn labelled_config_map(map: &Setting) -> Setting {
    Setting { value: format!("ConfigMap {}", printable(&map.value)), ..map.clone() }
}

/// The text of a ConfigMap's entry.
fn embedded(node: &Node) -> Source {
    Source::embedded(node.place, node.text())
}

fn parent(path: &str) -> &str {
    path.rsplit_once(['/', '\\']).map_or("", |(parent, _)| parent)
}

/// Whether `path` ends with the named components of `end`.
fn ends_with_path(path: &str, end: &str) -> bool {
    let components = |path| str::rsplit(path, ['/', '\\']).filter(|part| !["", ".", ".."].contains(part));
    let count = components(end).count();
    count > 0 && components(path).take(count).eq(components(end))
}

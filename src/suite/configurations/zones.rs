//! The zones of an imported cluster, and how they are recognised in host names.

use std::fmt;

use text::{Text, text};

const MAX_ZONES: usize = 9;
/// The round-trip times of the presets "three zones" and "two regions".
const ZONE_RTT: &str = "2ms";
const REGION_RTT: &str = "70ms";

/// The words that are followed by a zone's number or letter, as in `az1` or `zone-b`.
/// In order of preference. Racks come last, because they can share a zone or a datacenter.
const ZONE_WORDS: [&str; 4] = ["az", "zone", "dc", "rack"];
/// The first words of the regions of AWS, Google Cloud and Alibaba Cloud.
const CONTINENTS: [&str; 16] = [
    "af",
    "ap",
    "ca",
    "cn",
    "eu",
    "il",
    "me",
    "mx",
    "sa",
    "us",
    "africa",
    "asia",
    "australia",
    "europe",
    "northamerica",
    "southamerica",
];
/// The prefixes of a region's second word: directions, and the cities of Alibaba Cloud.
const AREAS: &str = "central east north south west beijing chengdu fuzhou guangzhou hangzhou heyuan hongkong huhehaote \
    nanjing qingdao shanghai shenzhen wuhan wulanchabu zhangjiakou";

/// Displays as lines of a script.
pub struct Zones {
    /// Each zone's name and the numbers of its servers.
    zones: Vec<(String, Vec<usize>)>,
    /// A sentence that says where the zones came from.
    origin: Text,
}

impl Zones {
    /// `names` has the zone of each server, starting at n1. Zones beyond the limit of a script are left out.
    pub fn new(names: &[Option<String>], origin: Text) -> Zones {
        let mut zones: Vec<(String, Vec<usize>)> = Vec::new();
        for (name, server) in names.iter().zip(1..) {
            let Some(name) = name else { continue };
            match zones.iter_mut().find(|(known, _)| known == name) {
                Some((_, servers)) => servers.push(server),
                None => zones.push((name.clone(), vec![server])),
            }
        }
        zones.truncate(MAX_ZONES);
        Zones { zones, origin }
    }

    /// Whether the server with this number is in a zone.
    pub fn contains(&self, server: usize) -> bool {
        self.zones.iter().any(|(_, servers)| servers.contains(&server))
    }

    fn pairs(&self) -> impl Iterator<Item = (&str, &str, &'static str)> {
        self.zones.iter().enumerate().flat_map(|(index, (first, _))| {
            self.zones[index + 1..].iter().map(move |(second, _)| {
                let is_remote = region(first).zip(region(second)).is_some_and(|(first, second)| first != second);
                (first.as_str(), second.as_str(), if is_remote { REGION_RTT } else { ZONE_RTT })
            })
        })
    }

    /// `None` if there are no zones.
    pub fn assumption(&self) -> Option<Text> {
        let zone = |(name, servers): &(String, Vec<usize>)| Text::verbatim(format!("{name} ({})", nodes(servers)));
        let (origin, zones) = (&self.origin, Text::list(self.zones.iter().map(zone)));
        let latency = if self.pairs().any(|(.., rtt)| rtt == REGION_RTT) {
            text!("The round-trip time is taken to be 2 ms between zones and 70 ms between regions")
        } else {
            text!("The round-trip time between zones is taken to be 2 ms")
        };
        let sentences = [text!("{origin}: {zones}")].into_iter().chain((self.zones.len() > 1).then_some(latency));
        (!self.zones.is_empty()).then(|| Text::sentences(sentences))
    }
}

impl fmt::Display for Zones {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.zones.iter().try_for_each(|(name, servers)| writeln!(f, "zone {name} {}", nodes(servers)))?;
        self.pairs().try_for_each(|(first, second, rtt)| writeln!(f, "rtt {first} {second} {rtt}"))
    }
}

fn nodes(servers: &[usize]) -> String {
    servers.iter().map(|number| format!("n{number}")).collect::<Vec<_>>().join(" ")
}

/// The host of a URL or an address, without credentials and port.
pub fn host(address: &str) -> &str {
    let address = address.rsplit('@').next().unwrap_or(address);
    let address = address.split_once("://").map_or(address, |(_, rest)| rest);
    match address.strip_prefix('[') {
        Some(ipv6) => ipv6.split(']').next().unwrap_or(ipv6),
        None => address.split([':', '/', '?']).next().unwrap_or(address),
    }
}

/// Finds `us-east-1a`, `europe-west1-b`, `cn-hangzhou-h`, `az1` or `zone-b` in a host name.
pub fn zone_in_host(host: &str) -> Option<String> {
    let host = host.to_ascii_lowercase();
    let words: Vec<&str> = host.split(|char: char| !char.is_ascii_alphanumeric()).collect();
    let is_index = |word: &str| matches!(word.as_bytes(), [_] | [b'0'..=b'9', _]);
    let cloud = words.windows(3).map(|words| words.join("-")).find(|name| region(name).is_some());
    let labelled = |prefix: &str| {
        let is_zone = |word: &&&str| word.strip_prefix(prefix).is_some_and(is_index);
        let joined = words.iter().filter(|word| word.len() > 4 || word.contains(char::is_numeric)).find(is_zone);
        let separate = || words.windows(2).find(|pair| pair[0] == prefix && is_index(pair[1]));
        joined.map(|word| (*word).to_owned()).or_else(|| separate().map(|pair| pair.join("-")))
    };
    cloud.or_else(|| ZONE_WORDS.into_iter().find_map(labelled))
}

/// The region of a cloud provider's zone: its name without the last letter.
fn region(zone: &str) -> Option<&str> {
    let [continent, area, last] = zone.split('-').collect::<Vec<_>>()[..] else { return None };
    let is_last = matches!(last.as_bytes(), [b'a'..=b'z'] | [b'1'..=b'9', b'a'..=b'z']);
    let is_area = (4..=14).contains(&area.len()) && AREAS.split(' ').any(|known| area.starts_with(known));
    (CONTINENTS.contains(&continent) && is_area && is_last).then(|| &zone[..zone.len() - 1])
}

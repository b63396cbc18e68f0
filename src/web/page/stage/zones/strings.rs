//! The labels of zones and of the zone editor.

use crate::strings::Strings;

pub struct ZoneStrings {
    pub zone: &'static str,
    pub zones: &'static str,
    pub presets: &'static str,
    pub one_rack: &'static str,
    pub three_zones: &'static str,
    pub two_regions: &'static str,
    pub three_continents: &'static str,
    pub no_zones_note: &'static str,
    pub add_zone: &'static str,
    pub remove_zone: &'static str,
    pub remove_all: &'static str,
    pub zone_name: &'static str,
    pub round_trips: &'static str,
    pub rtt_between: &'static str,
    pub rtt_within: &'static str,
    pub rtt_to: &'static str,
    pub default_rtt: &'static str,
    pub placement: &'static str,
    pub zone_of: &'static str,
    pub no_zone: &'static str,
    pub new_cluster_note: &'static str,
    pub start: &'static str,
}

pub fn for_language(common: &Strings) -> &'static ZoneStrings {
    if common.is_translated() { &ZH } else { &EN }
}

static EN: ZoneStrings = ZoneStrings {
    zone: "Zone {}",
    zones: "Zones",
    presets: "Common topologies",
    one_rack: "One rack",
    three_zones: "Three zones",
    two_regions: "Two regions",
    three_continents: "Three continents",
    no_zones_note: "No zones: every link has the same latency.",
    add_zone: "Add zone",
    remove_zone: "Remove zone {}",
    remove_all: "Remove all zones",
    zone_name: "Name of zone {}",
    round_trips: "Round-trip times (RTT)",
    rtt_between: "RTT between {} and {}",
    rtt_within: "RTT within the zone",
    rtt_to: "RTT to {}",
    default_rtt: "default",
    placement: "Zone of each node",
    zone_of: "Zone of {}",
    no_zone: "none",
    new_cluster_note: "Choose the size and the topology. You can change both later under Options.",
    start: "Start",
};

static ZH: ZoneStrings = ZoneStrings {
    zone: "可用区 {}",
    zones: "可用区",
    presets: "常见拓扑",
    one_rack: "同一机架",
    three_zones: "三个可用区",
    two_regions: "两个地域",
    three_continents: "三大洲",
    no_zones_note: "未划分可用区：所有链路的延迟相同。",
    add_zone: "添加可用区",
    remove_zone: "删除可用区 {}",
    remove_all: "删除所有可用区",
    zone_name: "可用区 {} 的名称",
    round_trips: "往返时延（RTT）",
    rtt_between: "{} 与 {} 之间的 RTT",
    rtt_within: "区内 RTT",
    rtt_to: "到 {} 的 RTT",
    default_rtt: "默认值",
    placement: "各节点所在的可用区",
    zone_of: "{} 所在的可用区",
    no_zone: "无",
    new_cluster_note: "选择集群规模和拓扑，之后可随时在“选项”中修改。",
    start: "开始",
};

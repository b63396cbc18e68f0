//! The labels of zones and of the zone editor.

use ui_strings::string_table;

string_table! {
    pub struct ZoneStrings {
        zone(1): "Zone {}", "可用区 {}";
        zones: "Zones", "可用区";
        presets: "Common topologies", "常见拓扑";
        one_rack: "One rack", "同一机架";
        three_zones: "Three zones", "三个可用区";
        two_regions: "Two regions", "两个地域";
        three_continents: "Three continents", "三大洲";
        no_zones_note: "No zones: every link has the same latency.", "未划分可用区：所有链路的延迟相同。";
        add_zone: "Add zone", "添加可用区";
        remove_zone(1): "Remove zone {}", "删除可用区 {}";
        remove_all: "Remove all zones", "删除所有可用区";
        zone_name(1): "Name of zone {}", "可用区 {} 的名称";
        round_trips: "Round-trip times (RTT)", "往返时延（RTT）";
        rtt_between(2): "RTT between {} and {}", "{} 与 {} 之间的 RTT";
        rtt_within: "RTT within the zone", "区内 RTT";
        rtt_to(1): "RTT to {}", "到 {} 的 RTT";
        default_rtt: "default", "默认值";
        placement: "Zone of each node", "各节点所在的可用区";
        zone_of(1): "Zone of {}", "{} 所在的可用区";
        no_zone: "none", "无";
        new_cluster_note:
            "Choose the size and the topology. You can change both later under Options.",
            "选择集群规模和拓扑，之后可随时在“选项”中修改。";
        start: "Start", "开始";
    }
}

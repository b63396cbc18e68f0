//! The Cluster dialog: adds and removes nodes, and sets the latency and loss of the whole network.

use ui_strings::{Strings, fill, string_table};
use worker_api::controls::{ClusterControls, NetworkFaults, Procedure};
use yew::{Callback, Html, html};

use super::OverlayProps;
use crate::model::intent::Intent;
use crate::ui::panels::experiments::{ExperimentStrings, experiment_buttons};
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::stepped_slider::{latency_slider, loss_slider};

/// A larger cluster offers to remove only its last servers.
const MAX_REMOVE_BUTTONS: usize = 13;

string_table! {
    struct ClusterStrings {
        servers(1): "Servers: {}", "服务器：{}";
        add_server: "Add a server", "添加服务器";
        remove: "Remove", "移除";
        remove_node(1): "Remove {}", "移除 {}";
        keeps_running: "A membership change, while the cluster keeps running.", "在线成员变更，集群持续运行。";
        restarts:
            "The run restarts with the new size and replays your actions: this model has no membership change.",
            "此模型不支持成员变更：将以新的规模重新运行，并重放你的操作。";
        is_fixed: "The number of servers is fixed here.", "此处的服务器数量是固定的。";
        clients(1): "Clients: {}", "客户端：{}";
        add_client: "Add a client", "添加客户端";
        network: "Whole network", "整个网络";
        too_large: "In a cluster this large, set latency and loss under Options.", "集群较大，请在“选项”中设置延迟和丢包。";
    }
}

pub fn cluster_panel(OverlayProps { strings, view, is_side_by_side, on_intent, .. }: &OverlayProps) -> Html {
    let Some(view) = view else { return Html::default() };
    let own = ClusterStrings::of(strings);
    let controls = &view.controls;

    // The dialog grows upwards, so the experiments come first: they go when a slider adds a fault.
    html! {
        <>
            if !is_side_by_side {
                if !controls.experiments.is_empty() {
                    <h3>{ ExperimentStrings::of(strings).title }</h3>
                    <div class="cluster-buttons">{ experiment_buttons(&controls.experiments, on_intent) }</div>
                }
                { server_section(own, controls, on_intent) }
                if let Some(count) = controls.client_count {
                    <div class="cluster-size">
                        <h3>{ fill(own.clients, &[&count]) }</h3>
                        { add_button(own.add_client, Procedure::AddClient, on_intent) }
                    </div>
                }
            }
            if let Some(faults) = controls.network {
                { network_section(strings, faults, on_intent) }
            } else if view.frame.nodes.len() > 1 {
                <p>{ own.too_large }</p>
            }
        </>
    }
}

fn server_section(own: &ClusterStrings, controls: &ClusterControls, on_intent: &Callback<Intent>) -> Html {
    let servers = &controls.servers;
    let heading = html! { <h3>{ fill(own.servers, &[&servers.len()]) }</h3> };
    let Some(change) = &controls.server_change else { return html! { <>{ heading }<p>{ own.is_fixed }</p></> } };

    let removable_count = if change.restarts { 1 } else { MAX_REMOVE_BUTTONS };
    let remove_buttons = servers.iter().skip(servers.len().saturating_sub(removable_count)).map(|name| {
        html! {
            <button
                key={name.as_str()}
                class="button-outlined"
                aria-label={fill(own.remove_node, &[name])}
                onclick={Intent::Perform(Procedure::RemoveServer(name.clone())).on_click(on_intent)}
            >
                { name }
            </button>
        }
    });
    html! {
        <>
            <div class="cluster-size">{ heading }{ add_button(own.add_server, Procedure::AddServer, on_intent) }</div>
            if servers.len() > 1 {
                <div class="cluster-buttons"><span>{ own.remove }</span>{ for remove_buttons }</div>
            }
            <p>{ if change.restarts { own.restarts } else { own.keeps_running } }</p>
        </>
    }
}

fn add_button(label: &'static str, procedure: Procedure, on_intent: &Callback<Intent>) -> Html {
    let onclick = Intent::Perform(procedure).on_click(on_intent);
    html! { <button class="button-outlined" {onclick}>{ icon(Icon::Plus) }{ label }</button> }
}

fn network_section(strings: &Strings, faults: NetworkFaults, on_intent: &Callback<Intent>) -> Html {
    let set_latency = on_intent.reform(|millis| Intent::RunCommand(format!("slow all -> all {millis}ms")));
    let set_loss = on_intent.reform(|percent| Intent::RunCommand(format!("lose all -> all {percent}%")));
    html! {
        <>
            <h3>{ ClusterStrings::of(strings).network }</h3>
            { latency_slider(strings, faults.extra_delay, set_latency) }
            { loss_slider(strings, faults.loss_percent, set_loss) }
        </>
    }
}

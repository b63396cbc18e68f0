//! The lead of the CAP comparison: a picture of the partition, and one store for each way to handle it.

use ui_strings::{Strings, fill, string_table};
use worker_api::cap::Measure;
use worker_api::comparison::StoreReport;
use yew::{Html, classes, html};

use super::cap_chart::ChartRow;
use super::url::pack_run;
use crate::platform::fragment::WITHOUT_DETAILS;
use crate::ui::widgets::icons::{Icon, icon};

string_table! {
    struct SummaryStrings {
        picture: "Three servers and two clients are cut off from two servers, one of which is the leader, and two other clients",
            "三台服务器和两个客户端，与另外两台服务器（含 Leader）和两个客户端之间的网络断开";
        sides[2]: ["Majority side", "Minority side"], ["多数派一侧", "少数派一侧"];
        choices[3]:
            ["Stays consistent: the minority stops", "Stays available: the sides disagree", "Fails over and loses writes"],
            ["保持一致：少数派停止服务", "保持可用：两侧数据不一致", "故障切换并丢失写入"];
        writes: "writes ok", "写入成功";
        reads: "reads ok", "读取成功";
        lost(1): "Acknowledged writes lost: {}", "丢失的已确认写入：{}";
        stale(1): "Stale reads: {}", "读到旧值：{}";
        watch: "Watch this run", "查看这次运行";
    }
}

/// Whether a run is an example of each of `SummaryStrings::choices`.
const IS_EXAMPLE: [fn(&StoreReport) -> bool; 3] = [
    |run| {
        run.is_linearizable_by_design && run.failover_time.is_some() && run.lost_writes.0 == 0 && !minority_writes(run)
    },
    |run| minority_writes(run) && run.lost_writes.0 == 0 && run.distinct_replicas > 1,
    |run| run.lost_writes.0 > 0,
];

/// Whether most writes on the minority side succeed.
fn minority_writes(run: &StoreReport) -> bool {
    let (ok, all) = run.sides[1].writes;
    2 * ok > all
}

/// Each example is chosen by its first run, as the one with the most successful writes on the majority side.
pub fn cap_summary(strings: &Strings, rows: &[ChartRow<'_>], is_first_seed_done: bool) -> Html {
    let own = SummaryStrings::of(strings);
    let card = |(choice, is_example): (&'static str, fn(&StoreReport) -> bool)| {
        let examples = rows.iter().filter(|row| is_first_seed_done && is_example(&row.runs[0]));
        let best = examples.max_by_key(|row| Measure::MajorityWrites.spread(&row.runs[..1]).min);
        html! { <li><h3>{ choice }</h3>{ best.map(|row| store(own, row)) }</li> }
    };
    html! {
        <>
            { picture(own) }
            <ol class="cap-stores">{ for own.choices.into_iter().zip(IS_EXAMPLE).map(card) }</ol>
        </>
    }
}

fn store(own: &SummaryStrings, row: &ChartRow<'_>) -> Html {
    let runs = row.runs;
    let bar = |label: &'static str, measure: Measure| {
        let style = format!("width:{}%", measure.spread(runs).min.unwrap_or_default());
        html! { <p class="cap-bar"><span>{ label }</span><b>{ measure.format(runs, "") }</b><i><i {style}></i></i></p> }
    };
    let measures =
        [[Measure::MajorityWrites, Measure::MajorityReads], [Measure::MinorityWrites, Measure::MinorityReads]];
    let side = |(name, [writes, reads]): (&'static str, [Measure; 2])| {
        html! { <div><h4>{ name }</h4>{ bar(own.writes, writes) }{ bar(own.reads, reads) }</div> }
    };
    let has_lost = Measure::LostWrites.spread(runs).max > Some(0);
    let shown = if has_lost { Measure::LostWrites } else { Measure::MinorityWrites };
    let worst = &runs[shown.spread(runs).worst_run];
    html! {
        <>
            <p class="cap-store">{ row.title.as_str() }<small>{ row.mode.as_str() }</small></p>
            <div class="cap-sides">{ for own.sides.into_iter().zip(measures).map(side) }</div>
            <p>{ fill(own.stale, &[&Measure::StaleReads.format(runs, "")]) }</p>
            <p class={classes!(has_lost.then_some("cap-harm"))}>
                if has_lost { { icon(Icon::Violation) } }
                { fill(own.lost, &[&Measure::LostWrites.format(runs, "")]) }
            </p>
            <a
                class="button-outlined"
                href={format!("{WITHOUT_DETAILS}#{}", pack_run(&worst.script, shown.position(worst)))}
            >
                { icon(Icon::Play) }
                { own.watch }
            </a>
        </>
    }
}

/// The centres of the servers and of the clients, in a picture 640 by 190 units in size.
const SERVERS: [(u32, u32); 5] = [(230, 45), (230, 125), (160, 85), (420, 45), (420, 125)];
const CLIENTS: [(u32, u32); 4] = [(60, 55), (60, 115), (560, 45), (560, 125)];
const LINKS: &str = "M230 45V125L160 85ZM160 85 60 55M160 85 60 115M420 45V125M420 45H560M420 125H560";
const CUT_LINKS: &str = "M230 45H308M342 45H420M230 125H308M342 125H420";
const CROWN: &str = "M411 52l-1-12 6 5 4-8 4 8 6-5-1 12z";

fn picture(own: &SummaryStrings) -> Html {
    html! {
        <svg class="cap-picture" viewBox="0 0 640 190" role="img" aria-label={own.picture}>
            <path d={LINKS} />
            <path class="cap-cut" d={CUT_LINKS} />
            <path class="cap-wall" d="M325 12V158" />
            { for SERVERS.map(|(x, y)| html! { <circle cx={x.to_string()} cy={y.to_string()} r="21" /> }) }
            { for CLIENTS.map(|(x, y)| html! {
                <rect x={(x - 17).to_string()} y={(y - 12).to_string()} width="34" height="24" rx="6" />
            }) }
            <path class="cap-crown" d={CROWN} />
            <text x="160" y="180">{ own.sides[0] }</text>
            <text x="490" y="180">{ own.sides[1] }</text>
        </svg>
    }
}

//! A minimal system with an orderly shutdown, a start flag and a constraint between its options.

use describe::{
    Availability, ClusterView, Controls, Epoch, Fill, FuzzHints, HistoryChecking, LegendLine, MessageView,
    ModelCheckHints, NodeView, Panels, Shape, Translation,
};
use sim::{
    BootInfo, Context, Event, InvalidSetting, NodeId, NodeKind, OptionSpec, Property, PropertyResult, Protocol,
    ProtocolTypes, Roster, Route, Settings, Span, World,
};
use text::Text;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Daemon;

impl ProtocolTypes for Daemon {
    type Message = ();
    type Timer = ();
    type Record = ();
    type Input = String;
    type Output = ();
    type Operation = u64;
    type Response = u64;
    const MESSAGES: &'static [&'static str] = &["Ping"];

    fn message_kind((): &()) -> u8 {
        0
    }

    fn route((): &()) -> Route {
        Route::Stream(0)
    }

    fn timer_name((): &()) -> String {
        "drain".to_owned()
    }
}

impl Protocol for Daemon {
    const NAME: &'static str = "daemon";
    const TITLE: &'static str = "Daemon";
    const SUMMARY: &'static str = "Three servers that take a second to shut down.";
    const SAMPLE_INPUT: &'static str = "n1 noop";
    const WORKLOADS: &'static [(&'static str, &'static str)] = &[("idle", "No requests")];

    type Role = ();
    type Config = ();

    /// The first event of the process, if it was an input, and otherwise `plain`.
    type Node = Option<String>;
    type Stable = ();
    type Ghost = ();

    const OPTIONS: &'static [OptionSpec] =
        &[OptionSpec::span("heartbeat", "100ms", "Heartbeat"), OptionSpec::span("timeout", "200ms", "Timeout")];

    /// Two copies of one invariant. The second has a wrong input digest, for the audit to find.
    const PROPERTIES: &'static [Property<Daemon>] = &[
        Property::always("right_digest", "Never violated", holds_while_n1_is_up)
            .with_inputs(|world| holds_while_n1_is_up(world).digest()),
        Property::always("wrong_digest", "Never violated", holds_while_n1_is_up).with_inputs(|_| 0),
    ];

    fn validate(settings: &Settings) -> Result<(), InvalidSetting> {
        if settings.span("timeout") > settings.span("heartbeat") {
            return Ok(());
        }
        Err(InvalidSetting { option: "timeout", reason: Text::verbatim("must exceed the heartbeat") })
    }

    fn configure(_settings: &Settings) {}

    fn roster((): &()) -> Roster<()> {
        let mut roster = Roster::default();
        for _ in 0..3 {
            roster.add(NodeKind::Server, ());
        }
        roster
    }

    fn boot(info: BootInfo<'_, Self>, (): &(), ctx: &mut Context<'_, Self>) -> Option<String> {
        info.roster.ids().for_each(|peer| ctx.connect(peer, 0));
        None
    }

    fn step(first: &mut Option<String>, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        match &event {
            Event::Input(input) if input == "SIGTERM" => ctx.set_timer((), Span::seconds(1)),
            Event::Timer(()) => ctx.exit(),
            _ => {}
        }
        first.get_or_insert(if let Event::Input(input) = event { input } else { "plain".to_owned() });
    }

    fn replay((): &mut (), (): &()) {}

    fn parse_input(text: &str) -> Result<String, Text> {
        Ok(text.to_owned())
    }

    fn parse_start_flags(text: &str) -> Result<String, Text> {
        text.starts_with("--peers ").then(|| text.to_owned()).ok_or_else(|| Text::verbatim("unknown flag"))
    }

    fn stop_input() -> Option<String> {
        Some("SIGTERM".to_owned())
    }
}

fn holds_while_n1_is_up(world: &World<Daemon>) -> PropertyResult {
    if world.host(NodeId(0)).is_up() { PropertyResult::Holds } else { PropertyResult::Vacuous }
}

impl ClusterView for Daemon {
    const ROLES: &'static [&'static str] = &[];

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        NodeView { label: Text::verbatim(world.node(id).cloned().flatten().unwrap_or_default()), ..NodeView::default() }
    }

    fn message_view(_world: &World<Self>, _from: NodeId, (): &()) -> MessageView {
        MessageView { label: String::new(), shape: Shape::Routine, fill: Fill::Request, epoch: None, rows: Vec::new() }
    }

    fn legend() -> Vec<LegendLine> {
        Vec::new()
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        world.roster().ids().find(|id| world.node(*id).is_some()).map(|id| (id, None))
    }
}

impl Panels for Daemon {}

impl Availability for Daemon {}

impl Controls for Daemon {
    const SCENARIOS: &'static [(&'static str, &'static str)] = &[];
    const START_FLAGS: &'static [(&'static str, &'static str)] = &[("restart n1 --peers n1 n2", "Sets the peers")];
}

impl Translation for Daemon {}

impl FuzzHints for Daemon {
    const FUZZ_STOP: bool = true;
    const FUZZ_FORGET: bool = true;
}

impl ModelCheckHints for Daemon {}

impl HistoryChecking for Daemon {}

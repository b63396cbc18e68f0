//! Composition: a parent protocol runs a child inside its nodes and wraps the child's types in its own.

use super::protocol::ProtocolTypes;

/// Converts between a child protocol's types and its parent's. Implement it with [`embed!`](crate::embed!), and run the
/// child with [`Context::embed`](crate::Context::embed).
///
/// Every protocol embeds itself, so that code written for a child's parents also works for the child alone.
pub trait Embeds<C: ProtocolTypes>: ProtocolTypes {
    /// The offset added to the child's file numbers.
    const FILE_BASE: u8 = 0;
    /// The offset added to the child's channel numbers.
    const CHANNEL_BASE: u8 = 0;

    fn wrap_message(child: C::Message) -> Self::Message;
    fn wrap_timer(child: C::Timer) -> Self::Timer;
    fn wrap_record(child: C::Record) -> Self::Record;
    fn wrap_operation(child: C::Operation) -> Self::Operation;
    fn wrap_response(child: C::Response) -> Self::Response;

    fn as_message(parent: &Self::Message) -> Option<&C::Message>;
    fn as_timer(parent: &Self::Timer) -> Option<&C::Timer>;
    fn as_record(parent: &Self::Record) -> Option<&C::Record>;
}

/// A parent that accepts its child's inputs.
pub trait EmbedsInput<C: ProtocolTypes>: ProtocolTypes {
    fn wrap_input(child: C::Input) -> Self::Input;
    fn as_input(parent: &Self::Input) -> Option<&C::Input>;
}

/// A parent that passes its child's outputs on to the trace and the ghost state.
pub trait EmbedsOutput<C: ProtocolTypes>: ProtocolTypes {
    fn wrap_output(child: C::Output) -> Self::Output;
    fn as_output(parent: &Self::Output) -> Option<&C::Output>;
}

/// Implements [`Embeds`] and, if their keys are given, [`EmbedsInput`] and [`EmbedsOutput`].
///
/// ```text
/// embed! {
///     impl Embeds<Services> for Etcd {
///         file_base: 2,       // optional
///         channel_base: 3,    // optional
///         message: Message::Service,
///         timer: Timer::Service,
///         record: never,
///         operation: Operation::Service,
///         response: Outcome::Service,
///         input: Input::Service,      // optional
///         output: Output::Service,    // optional
///     }
/// }
/// ```
///
/// Each value is the parent's tuple variant that holds the child's type, or one of these words:
///
/// - `same`: the parent uses the child's type.
/// - `never`: the child's type is uninhabited.
/// - `unused`: the child never produces a value of this type; wrapping one panics.
#[macro_export]
macro_rules! embed {
    (impl Embeds<$child:ty> for $parent:ty {
        $(file_base: $file_base:expr,)?
        $(channel_base: $channel_base:expr,)?
        message: $($message:ident)::+,
        timer: $($timer:ident)::+,
        record: $($record:ident)::+,
        operation: $($operation:ident)::+,
        response: $($response:ident)::+,
        $(input: $($input:ident)::+,)?
        $(output: $($output:ident)::+,)?
    }) => {
        impl $crate::Embeds<$child> for $parent {
            $(const FILE_BASE: u8 = $file_base;)?
            $(const CHANNEL_BASE: u8 = $channel_base;)?
            $crate::embed!(@both wrap_message, as_message, $child, Message, $($message)::+);
            $crate::embed!(@both wrap_timer, as_timer, $child, Timer, $($timer)::+);
            $crate::embed!(@both wrap_record, as_record, $child, Record, $($record)::+);
            $crate::embed!(@wrap wrap_operation, $child, Operation, $($operation)::+);
            $crate::embed!(@wrap wrap_response, $child, Response, $($response)::+);
        }
        $(impl $crate::EmbedsInput<$child> for $parent {
            $crate::embed!(@both wrap_input, as_input, $child, Input, $($input)::+);
        })?
        $(impl $crate::EmbedsOutput<$child> for $parent {
            $crate::embed!(@both wrap_output, as_output, $child, Output, $($output)::+);
        })?
    };

    (@both $wrap:ident, $unwrap:ident, $child:ty, $type:ident, $($how:tt)+) => {
        $crate::embed!(@wrap $wrap, $child, $type, $($how)+);
        fn $unwrap(_parent: &Self::$type) -> Option<&<$child as $crate::ProtocolTypes>::$type> {
            $crate::embed!(@as_child _parent, $($how)+)
        }
    };
    (@wrap $wrap:ident, $child:ty, $type:ident, $($how:tt)+) => {
        fn $wrap(_child: <$child as $crate::ProtocolTypes>::$type) -> Self::$type {
            $crate::embed!(@to_parent _child, $($how)+)
        }
    };

    (@to_parent $value:ident, same) => { $value };
    (@to_parent $value:ident, never) => { match $value {} };
    (@to_parent $value:ident, unused) => { unreachable!("the embedded protocol never produces this type") };
    (@to_parent $value:ident, $($variant:ident)::+) => { $($variant)::+($value) };

    (@as_child $value:ident, same) => { Some($value) };
    (@as_child $value:ident, never) => { None };
    (@as_child $value:ident, unused) => { None };
    (@as_child $value:ident, $($variant:ident)::+) => {
        match $value {
            $($variant)::+(child) => Some(child),
            #[allow(unreachable_patterns, reason = "the parent may have no other variant")]
            _ => None,
        }
    };
}

impl<P: ProtocolTypes> Embeds<P> for P {
    embed!(@both wrap_message, as_message, P, Message, same);
    embed!(@both wrap_timer, as_timer, P, Timer, same);
    embed!(@both wrap_record, as_record, P, Record, same);
    embed!(@wrap wrap_operation, P, Operation, same);
    embed!(@wrap wrap_response, P, Response, same);
}

impl<P: ProtocolTypes> EmbedsInput<P> for P {
    embed!(@both wrap_input, as_input, P, Input, same);
}

impl<P: ProtocolTypes> EmbedsOutput<P> for P {
    embed!(@both wrap_output, as_output, P, Output, same);
}

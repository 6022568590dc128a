/// The pure state machines that coordinate consumer groups and transactions, and the types that both share.
///
/// Nothing in this module reads a clock, a file or a random number, or starts a thread. Time, ids and topics arrive
/// with the events, so the same code runs in a broker, in a replay and in a simulator. Begin with [Decision].
@NullMarked
package io.weirlog.coordinator;

import org.jspecify.annotations.NullMarked;

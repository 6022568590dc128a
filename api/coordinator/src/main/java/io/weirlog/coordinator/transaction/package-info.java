/// Transactions: a pure state machine over the records of one partition of `__transactions`. Nothing in here reads a
/// clock, a file, a random number or another thread: time, new producer ids and topics come in with the events, so the
/// same code runs behind a broker, in a replay and in a simulation.
@NullMarked
package io.weirlog.coordinator.transaction;

import org.jspecify.annotations.NullMarked;

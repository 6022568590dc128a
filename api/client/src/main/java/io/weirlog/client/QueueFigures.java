package io.weirlog.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// The numbers of a queue's jobs in each state.
///
/// @param ready jobs that can be taken; an upper bound with gaps or transactions, as unscanned offsets count as jobs
/// @param leased jobs held by workers
/// @param waiting jobs that wait for a retry, or for an earlier job with their key
/// @param delayed jobs that are not due yet; empty if that is not known
/// @param dying jobs that wait to be copied to the dead topic
/// @param deadLetters jobs in the dead topic that [Queues#kick] has not made ready again
/// @param done jobs finished since the queue was created
/// @param dead jobs that were buried or have used all attempts, since the queue was created
/// @param gone jobs removed unfinished, since the queue was created; see [QueueStatus#goneBy]
/// @param oldestAge the age of the oldest unfinished job; empty if there is none
public record QueueFigures(
        long ready,
        long leased,
        long waiting,
        OptionalLong delayed,
        long dying,
        long deadLetters,
        long done,
        long dead,
        long gone,
        Optional<Duration> oldestAge) {
    /// Returns the jobs that are neither done, dead nor gone, including the delayed ones.
    public long unfinished() {
        return ready + leased + waiting + dying + delayed.orElse(0);
    }
}

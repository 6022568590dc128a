package io.weirlog.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// The numbers of a queue's jobs in each state.
///
/// @param ready can be taken. With gaps or transactions it is an upper bound: offsets not yet scanned count as jobs
/// @param leased are held by workers
/// @param waiting wait for a retry, or for an earlier job with their key
/// @param delayed are not due yet; empty if that is not known
/// @param dying wait to be copied to the dead topic
/// @param deadLetters are in the dead topic and were not kicked
/// @param done were finished, since the queue was created
/// @param dead were buried or have used all attempts, since the queue was created
/// @param gone were removed unfinished, since the queue was created; see [QueueStatus#goneBy]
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

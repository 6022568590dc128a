package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.QueueReply;
import java.util.List;

/// The effects of an event. The rules of [Decision] apply to its records and replies.
///
/// @param demands to be sent at once: they need not wait for the records
public record QueueResult(
        List<List<QueueRecord>> parts, List<Decision.Reply<QueueReply>> replies, List<Demand> demands) {}

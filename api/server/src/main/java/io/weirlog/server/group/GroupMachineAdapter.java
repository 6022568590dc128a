package io.weirlog.server.group;

import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.coordinator.CoordinatorEvent;
import io.weirlog.server.coordinator.CoordinatorMachine;
import io.weirlog.server.coordinator.Decision;
import io.weirlog.server.coordinator.KeyedRecord;
import io.weirlog.server.coordinator.Moment;
import io.weirlog.server.group.core.ClassicRequest;
import io.weirlog.server.group.core.GroupEvent;
import io.weirlog.server.group.core.GroupMachine;
import io.weirlog.server.group.core.GroupReply;
import io.weirlog.server.group.core.GroupRequest;
import io.weirlog.server.group.core.Outcome;
import io.weirlog.server.group.core.RefusalReason;
import io.weirlog.server.group.core.Topics;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [GroupMachine] as its coordinator runs it: with encoded records.
final class GroupMachineAdapter implements CoordinatorMachine<GroupRequest, GroupReply> {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMachineAdapter.class);
    private static final long LOG_INTERVAL_MILLIS = 60_000;

    private final GroupMachine machine;
    private final Supplier<Topics> topics;
    private long quietUntilMillis = Long.MIN_VALUE;

    /// @param topics the newest that this broker knows, made once for all machines
    GroupMachineAdapter(GroupMachine machine, Supplier<Topics> topics) {
        this.machine = machine;
        this.topics = topics;
    }

    @Override
    public void replay(KeyedRecord record) throws MalformedRecordException {
        machine.replay(GroupRecordCodec.decode(record.key(), record.value()));
    }

    @Override
    public Decision<GroupReply> step(CoordinatorEvent<GroupRequest> event) {
        var isHeartbeat = event instanceof CoordinatorEvent.Requested<GroupRequest> requested
                && requested.request().bare() instanceof GroupRequest.Classic(ClassicRequest.Heartbeat _);
        var outcome = machine.step(groupEvent(event));
        logLimit(outcome, event.now());
        return decision(outcome, isHeartbeat);
    }

    /// Most answers of Kafka's protocol have no message, so only the log can name the limit and the user.
    private void logLimit(Outcome outcome, Moment now) {
        if (now.monotonicMillis() < quietUntilMillis) {
            return;
        }
        for (var answer : outcome.answers()) {
            var limit = limit(answer.reply());
            if (limit.isPresent()) {
                LOG.warn("a request about a group is refused: {}", limit.get().message());
                quietUntilMillis = now.monotonicMillis() + LOG_INTERVAL_MILLIS;
                return;
            }
        }
    }

    private static Optional<GroupReply.Refused> limit(GroupReply reply) {
        if (reply instanceof GroupReply.PartitionResults(var results)) {
            return results.stream()
                    .flatMap(result -> result.flatMap(GroupMachineAdapter::limit).stream())
                    .findFirst();
        }
        return reply instanceof GroupReply.Refused refused && refused.reason() == RefusalReason.LIMIT_REACHED
                ? Optional.of(refused)
                : Optional.empty();
    }

    /// Members of classic groups are in no record, and one that names a generation was told of it once that was
    /// committed. So the answer that it is a member, or has to join again, waits for no record.
    private static boolean restsOnRecords(GroupReply reply) {
        return !(reply instanceof GroupReply.Done
                || (reply instanceof GroupReply.Refused refused && refused.reason() == RefusalReason.REBALANCING));
    }

    private GroupEvent groupEvent(CoordinatorEvent<GroupRequest> event) {
        var now = event.now();
        return switch (event) {
            case CoordinatorEvent.Loaded<GroupRequest> _ -> new GroupEvent.Loaded(now);
            case CoordinatorEvent.TopicsChanged<GroupRequest> _ -> new GroupEvent.TopicsChanged(now, topics.get());
            case CoordinatorEvent.Tick<GroupRequest> _ -> new GroupEvent.Tick(now);
            case CoordinatorEvent.Requested<GroupRequest>(var _, var number, var request) ->
                new GroupEvent.Requested(now, number, request);
        };
    }

    private static Decision<GroupReply> decision(Outcome outcome, boolean toHeartbeat) {
        return new Decision<>(
                outcome.parts().stream()
                        .map(part -> part.stream().map(GroupRecordCodec::encode).toList())
                        .toList(),
                outcome.answers().stream()
                        .map(answer -> new Decision.Reply<>(
                                answer.ticket(), answer.reply(), !toHeartbeat || restsOnRecords(answer.reply())))
                        .toList());
    }

    @Override
    public OptionalLong nextTickMillis() {
        return machine.nextTickMillis();
    }

    @Override
    public OptionalLong metadataIndexNeeded() {
        return machine.metadataIndexNeeded();
    }
}

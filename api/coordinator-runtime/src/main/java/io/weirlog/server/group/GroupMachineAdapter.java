package io.weirlog.server.group;

import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.ExpiryPause;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.SiteView;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.GroupError;
import io.weirlog.coordinator.group.GroupEvent;
import io.weirlog.coordinator.group.GroupMachine;
import io.weirlog.coordinator.group.GroupRecord;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.coordinator.group.GroupResult;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.coordinator.CoordinatorEvent;
import io.weirlog.server.coordinator.CoordinatorMachine;
import io.weirlog.server.coordinator.FollowedTopics;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adapts a [GroupMachine] to its coordinator, and encodes and decodes its records.
final class GroupMachineAdapter implements CoordinatorMachine<GroupRequest, GroupReply> {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMachineAdapter.class);
    private static final long LOG_INTERVAL_MILLIS = 60_000;

    private final GroupMachine machine;
    private final Supplier<Topics> topics;
    private final Supplier<SiteView> site;
    /// The tombstones of silences that are not committed, each with the value of `records` after it.
    private final LinkedHashMap<GroupRecord.SilenceRemoved, Long> endedSilences = new LinkedHashMap<>();

    private Supplier<Backlog> backlog = () -> new Backlog(0, false);
    /// How many records this machine has produced.
    private long records;

    private Optional<Topics> told = Optional.empty();
    private long quietUntilMillis = Long.MIN_VALUE;

    /// @param topics supplies this broker's newest topics, built once for all machines
    GroupMachineAdapter(GroupMachine machine, Supplier<Topics> topics, Supplier<SiteView> site) {
        this.site = site;
        this.machine = machine;
        this.topics = topics;
    }

    @Override
    public void inherit(ExpiryPause pause) {
        machine.inherit(pause);
    }

    @Override
    public void follow(Supplier<Backlog> ofLog) {
        backlog = ofLog;
    }

    @Override
    public void replay(KeyedRecord record) throws MalformedRecordException {
        machine.replay(GroupRecordCodec.decode(record.key(), record.value()));
    }

    @Override
    public Decision<GroupReply> step(CoordinatorEvent<GroupRequest> event) {
        var behind = backlog.get();
        machine.commitsAreLate(behind.isLate());
        machine.follow(site.get());
        var outcome = machine.step(groupEvent(event));
        logLimit(outcome, event.now());
        outcome.forgotten().forEach(GroupMachineAdapter::log);
        noteEndedSilences(outcome, records - behind.records());
        // G4: heartbeats wait for the end of a stored silence, or the next coordinator could continue that silence.
        var mayOvertake = event instanceof CoordinatorEvent.Requested<GroupRequest> requested
                && requested.request().bare() instanceof GroupRequest.Classic(ClassicRequest.Heartbeat beat)
                && !endedSilences.containsKey(new GroupRecord.SilenceRemoved(
                        beat.group(), beat.member().member()));
        return decision(outcome, mayOvertake);
    }

    @Override
    public boolean isShort(GroupRequest request) {
        return machine.isShort(request);
    }

    @Override
    public boolean lagsBehind(MetadataImage image, GroupRequest request) {
        return Stream.concat(GroupKind.fetched(request), GroupKind.restored(request))
                .anyMatch(partition -> FollowedTopics.misses(told.orElse(Topics.NONE), image, partition));
    }

    /// @param committed how many of this machine's records are committed
    private void noteEndedSilences(GroupResult outcome, long committed) {
        while (!endedSilences.isEmpty() && endedSilences.firstEntry().getValue() <= committed) {
            endedSilences.pollFirstEntry();
        }
        for (var part : outcome.parts()) {
            for (var record : part) {
                records++;
                if (record instanceof GroupRecord.SilenceRemoved ended) {
                    endedSilences.putLast(ended, records);
                }
            }
        }
    }

    private static void log(GroupResult.Forgotten forgotten) {
        LOG.warn(
                "group '{}' of user '{}', last used at {}, loses {} offsets, because {}",
                forgotten.group(),
                forgotten.user(),
                Instant.ofEpochMilli(forgotten.unusedSinceMillis()),
                forgotten.offsets(),
                switch (forgotten.cause()) {
                    case RETENTION -> "they are older than offsets.retention.minutes";
                    case MEMORY -> "its user's share of coordinator.memory.bytes is full";
                    case GIVEN_WAY -> "other groups need the memory; it will read from the start";
                });
    }

    /// Most answers of Kafka's protocol have no message, so only the log can name the limit and the user.
    private void logLimit(GroupResult outcome, Moment now) {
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
            for (var result : results) {
                var limit = result.flatMap(GroupMachineAdapter::limit);
                if (limit.isPresent()) {
                    return limit;
                }
            }
        }
        return reply instanceof GroupReply.Refused refused && refused.reason() == GroupError.LIMIT_REACHED
                ? Optional.of(refused)
                : Optional.empty();
    }

    /// Returns whether the reply to a classic heartbeat must wait for a commit. A member learns its generation
    /// and its assignment only after they are committed. So neither a success nor a request to rejoin has to wait.
    private static boolean restsOnRecords(GroupReply reply) {
        return !(reply instanceof GroupReply.Done
                || (reply instanceof GroupReply.Refused refused && refused.reason() == GroupError.REBALANCING));
    }

    private GroupEvent groupEvent(CoordinatorEvent<GroupRequest> event) {
        var now = event.now();
        return switch (event) {
            case CoordinatorEvent.Loaded<GroupRequest> _ -> new GroupEvent.Loaded(now);
            case CoordinatorEvent.TopicsChanged<GroupRequest> _ -> {
                told = Optional.of(topics.get());
                yield new GroupEvent.TopicsChanged(now, told.get());
            }
            case CoordinatorEvent.Tick<GroupRequest> _ -> new GroupEvent.Tick(now);
            case CoordinatorEvent.Requested<GroupRequest>(var _, var number, var request) ->
                new GroupEvent.Requested(now, number, request);
        };
    }

    private static Decision<GroupReply> decision(GroupResult outcome, boolean toHeartbeat) {
        var parts = new ArrayList<List<KeyedRecord>>(outcome.parts().size());
        for (var part : outcome.parts()) {
            var encoded = new ArrayList<KeyedRecord>(part.size());
            for (var record : part) {
                encoded.add(GroupRecordCodec.encode(record));
            }
            parts.add(encoded);
        }
        var replies =
                new ArrayList<Decision.Reply<GroupReply>>(outcome.answers().size());
        for (var answer : outcome.answers()) {
            replies.add(new Decision.Reply<>(
                    answer.requestNumber(), answer.reply(), !toHeartbeat || restsOnRecords(answer.reply())));
        }
        return new Decision<>(parts, replies);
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

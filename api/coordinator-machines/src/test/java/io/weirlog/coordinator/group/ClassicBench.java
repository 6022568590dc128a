package io.weirlog.coordinator.group;

import static io.weirlog.coordinator.group.GroupBench.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.ClassicReply.State;
import io.weirlog.coordinator.group.ClassicRequest.IdSource;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One machine with a classic group, and what its members ask.
final class ClassicBench {
    static final int SESSION_MILLIS = 10_000;
    static final int REBALANCE_MILLIS = 30_000;

    final GroupBench machine;
    private final Map<RequestNumber, List<GroupReply>> answers = new HashMap<>();

    ClassicBench(GroupConfig config) {
        machine = new GroupBench(config, 4);
    }

    /// A request, and what it is answered with, sooner or later.
    final class Call {
        private final RequestNumber requestNumber;

        private Call(RequestNumber requestNumber) {
            this.requestNumber = requestNumber;
        }

        boolean waits() {
            return replies().isEmpty();
        }

        private List<GroupReply> replies() {
            machine.late.forEach(answer -> answers.computeIfAbsent(answer.requestNumber(), _ -> new ArrayList<>())
                    .add(answer.reply()));
            machine.late.clear();
            return answers.getOrDefault(requestNumber, List.of());
        }

        GroupReply reply() {
            assertEquals(1, replies().size(), "answers");
            return replies().getFirst();
        }

        private <T extends ClassicReply> T reply(Class<T> kind) {
            return assertInstanceOf(
                    kind, assertInstanceOf(GroupReply.Classic.class, reply()).reply());
        }

        ClassicReply.Joined joined() {
            return reply(ClassicReply.Joined.class);
        }

        String assignment() {
            return text(reply(ClassicReply.Synced.class).assignment());
        }

        MemberId idToConfirm() {
            return reply(ClassicReply.ConfirmId.class).member();
        }

        GroupError refused() {
            return assertInstanceOf(GroupReply.Refused.class, reply()).reason();
        }

        void done() {
            assertInstanceOf(GroupReply.Done.class, reply());
        }

        /// Why each was refused; empty for those that were not.
        List<Optional<GroupError>> results() {
            var results = reply() instanceof GroupReply.PartitionResults(var each)
                    ? each
                    : reply(ClassicReply.Left.class).results();
            return results.stream()
                    .map(refused -> refused.map(GroupReply.Refused::reason))
                    .toList();
        }
    }

    static OpaqueBytes bytes(String text) {
        var bytes = new byte[text.length()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) text.charAt(i);
        }
        return OpaqueBytes.of(bytes);
    }

    static String text(OpaqueBytes bytes) {
        var text = new StringBuilder();
        for (var one : bytes.toArray()) {
            text.append((char) one);
        }
        return text.toString();
    }

    /// A consumer of these topics that knows one protocol, `range`, and says its topics as metadata.
    static ClassicMetadata reads(String... topics) {
        return knows(Optional.empty(), Set.of(topics), "range");
    }

    static ClassicMetadata named(String instance, String... topics) {
        return knows(Optional.of(new InstanceId(instance)), Set.of(topics), "range");
    }

    static ClassicMetadata knows(Optional<InstanceId> instance, Set<String> topics, String... protocols) {
        var all = Stream.of(protocols)
                .map(name -> new ClassicMetadata.Protocol(name, bytes(String.join(",", topics))))
                .toList();
        return new ClassicMetadata(
                instance, "app", "/10.0.0.1", SESSION_MILLIS, REBALANCE_MILLIS, "consumer", all, topics);
    }

    Call ask(ClassicRequest request) {
        machine.ask(new GroupRequest.Classic(request));
        return new Call(machine.requestNumber());
    }

    Call join(String member, IdSource source, ClassicMetadata metadata) {
        return ask(new ClassicRequest.Join(GROUP, new MemberId(member), source, metadata, "", true));
    }

    /// Joins for the first time, under a new id.
    Call join(String member, ClassicMetadata metadata) {
        return join(member, IdSource.DRAWN, metadata);
    }

    Call joinAgain(String member, ClassicMetadata metadata) {
        return join(member, IdSource.CLIENT, metadata);
    }

    static ClassicRequest.Ref ref(String member, int generation) {
        return new ClassicRequest.Ref(new MemberId(member), generation, Optional.empty());
    }

    Call sync(String member, int generation) {
        return sync(member, generation, Map.of());
    }

    /// @param assignments from the leader
    Call sync(String member, int generation, Map<String, String> assignments) {
        var all = new TreeMap<MemberId, OpaqueBytes>();
        assignments.forEach((id, assignment) -> all.put(new MemberId(id), bytes(assignment)));
        return ask(new ClassicRequest.Sync(GROUP, ref(member, generation), Optional.empty(), Optional.empty(), all));
    }

    Call beat(String member, int generation) {
        return ask(new ClassicRequest.Heartbeat(GROUP, ref(member, generation)));
    }

    Call leave(String... members) {
        return ask(new ClassicRequest.Leave(
                GROUP,
                Stream.of(members)
                        .map(member -> new ClassicRequest.Leaver(
                                Optional.of(new MemberId(member)), Optional.empty(), "the consumer is being closed"))
                        .toList()));
    }

    Call commit(Optional<ClassicRequest.Ref> by, int partition, long offset) {
        var commit = new GroupRequest.OffsetCommit(GroupBench.orders(partition), offset, OptionalInt.empty(), "");
        return ask(new ClassicRequest.Commit(GROUP, by, List.of(commit), Optional.empty()));
    }

    /// Time passes, in which these members send heartbeats.
    void pass(long millis, int generation, String... members) {
        for (long left = millis; left > 0; left -= 3_000) {
            machine.pass(Math.min(left, 3_000));
            for (var member : members) {
                beat(member, generation);
            }
        }
    }

    /// A stable group of these members, the first of which leads. Each is assigned its own name.
    ///
    /// @return its generation
    int stable(Function<String, ClassicMetadata> metadata, String... members) {
        var joins = Stream.of(members)
                .map(member -> join(member, metadata.apply(member)))
                .toList();
        machine.pass(3_000);
        var generation = joins.getFirst().joined().generation();
        var own = Stream.of(members).collect(Collectors.toMap(member -> member, member -> member));
        for (var member : members) {
            sync(member, generation, member.equals(members[0]) ? own : Map.of());
        }
        assertEquals(State.STABLE, state());
        return generation;
    }

    int stable(String... members) {
        return stable(_ -> reads("orders"), members);
    }

    State state() {
        return summary()
                .flatMap(GroupReply.GroupSummary::classic)
                .map(ClassicReply.Summary::state)
                .orElse(State.EMPTY);
    }

    /// Empty if there is no such group.
    Optional<GroupReply.GroupSummary> summary() {
        return machine.ask(GroupReply.Listed.class, new GroupRequest.ListGroups("", 1)).groups().stream()
                .findFirst();
    }

    /// A consumer of `orders` with a subscription in Kafka's form, which holds these partitions while it joins.
    static ClassicMetadata consumer(
            Optional<InstanceId> instance, int sessionMillis, int rebalanceMillis, Collection<TopicPartition> owned) {
        var name = bytes("orders").toArray();
        var bytes = ByteBuffer.allocate(34 + 4 * owned.size());
        bytes.putShort((short) 1)
                .putInt(1)
                .putShort((short) name.length)
                .put(name)
                .putInt(-1);
        bytes.putInt(1).putShort((short) name.length).put(name).putInt(owned.size());
        owned.forEach(partition -> bytes.putInt(partition.partition()));
        var protocol = new ClassicMetadata.Protocol("range", OpaqueBytes.of(bytes.array()));
        return new ClassicMetadata(
                instance, "app", "", sessionMillis, rebalanceMillis, "consumer", List.of(protocol), Set.of("orders"));
    }
}

package io.weirlog.server.coordinator;

import com.google.protobuf.ByteString;
import io.weirlog.coordinator.Decision;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.Moment;
import io.weirlog.coordinator.RequestNumber;
import io.weirlog.memory.Holder;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Counters with names: the smallest kind of coordinators that uses all that the runtime does.
///
/// @param topic where they lie
public record Counters(CoordinatorTopic topic) implements CoordinatorKind<Counters.Request, Counters.Reply> {
    public sealed interface Request {}

    /// Refused if `amount` is negative.
    public record Add(String name, long amount) implements Request {}

    /// As [Add], but it is not refused while commits are stuck.
    public record Force(String name, long amount) implements Request {}

    /// @param waitMillis after which the answer is made
    public record Read(String name, long waitMillis) implements Request {}

    /// Does the work in its step, as a large assignment would, and then adds to a counter of its own.
    public record Slow(Runnable work) implements Request {}

    public sealed interface Reply {}

    public record Total(long value) implements Reply {}

    public record Refused(String why) implements Reply {}

    public record NotYet(String why) implements Reply {}

    @Override
    public Holder holder() {
        return Holder.GROUPS;
    }

    @Override
    public long memoryBytes() {
        return 1 << 20;
    }

    @Override
    public Subject subject() {
        return new Subject("counter", "counters", "counter");
    }

    @Override
    public CoordinatorMachine<Request, Reply> newMachine(MemoryBudget memory) {
        return new Machine();
    }

    @Override
    public Reply loading(Duration since, String why) {
        return new NotYet(why);
    }

    @Override
    public Reply busy(int requestsMax) {
        return new NotYet(requestsMax + " requests are under way");
    }

    @Override
    public boolean needsCommit(Request request) {
        return request instanceof Add;
    }

    @Override
    public boolean isUrgent(Request request) {
        return request instanceof Add;
    }

    @Override
    public Reply cannotCommit() {
        return new NotYet("too few replicas are in sync");
    }

    @Override
    public Optional<Problem> refusal(Reply reply, String id) {
        return switch (reply) {
            case Total _ -> Optional.empty();
            case Refused(var why) -> Optional.of(ServerProblems.invalidRequest(why));
            case NotYet(var why) -> Optional.of(ServerProblems.overloaded(why));
        };
    }

    private static final class Machine implements CoordinatorMachine<Request, Reply> {
        private final Map<String, Long> totals = new HashMap<>();
        /// Who is to be told, by when.
        private final TreeMap<Long, List<Reader>> readers = new TreeMap<>();

        private record Reader(RequestNumber number, String name) {}

        @Override
        public void replay(KeyedRecord record) throws MalformedRecordException {
            var value = record.value().orElseThrow(() -> new MalformedRecordException("counters are never removed"));
            totals.put(record.key().toStringUtf8(), Long.parseLong(value.toStringUtf8()));
        }

        @Override
        public Decision<Reply> step(CoordinatorEvent<Request> event) {
            return switch (event) {
                case CoordinatorEvent.Loaded<Request> _, CoordinatorEvent.TopicsChanged<Request> _ ->
                    new Decision<>(List.of(), List.of());
                case CoordinatorEvent.Tick<Request>(var now) -> new Decision<>(List.of(), due(now));
                case CoordinatorEvent.Requested<Request>(var now, var number, var request) ->
                    switch (request) {
                        case Add(var name, var amount) -> add(name, amount, number);
                        case Force(var name, var amount) -> add(name, amount, number);
                        case Slow(var work) -> {
                            work.run();
                            yield add("slow", 1, number);
                        }
                        case Read(var name, var waitMillis) -> {
                            readers.computeIfAbsent(now.monotonicMillis() + waitMillis, _ -> new ArrayList<>())
                                    .add(new Reader(number, name));
                            yield new Decision<>(List.of(), due(now));
                        }
                    };
            };
        }

        @Override
        public boolean isShort(Request request) {
            return request instanceof Add || request instanceof Force;
        }

        private Decision<Reply> add(String name, long amount, RequestNumber number) {
            if (amount < 0) {
                return new Decision<>(
                        List.of(), List.of(new Decision.Reply<>(number, new Refused("counters only go up"))));
            }
            var total = totals.merge(name, amount, Long::sum);
            var record = new KeyedRecord(
                    ByteString.copyFromUtf8(name), Optional.of(ByteString.copyFromUtf8(Long.toString(total))));
            return new Decision<>(List.of(List.of(record)), List.of(new Decision.Reply<>(number, new Total(total))));
        }

        private List<Decision.Reply<Reply>> due(Moment now) {
            var replies = new ArrayList<Decision.Reply<Reply>>();
            while (!readers.isEmpty() && readers.firstKey() <= now.monotonicMillis()) {
                readers.pollFirstEntry()
                        .getValue()
                        .forEach(reader -> replies.add(new Decision.Reply<>(
                                reader.number(), new Total(totals.getOrDefault(reader.name(), 0L)))));
            }
            return replies;
        }

        @Override
        public OptionalLong nextTickMillis() {
            return readers.isEmpty() ? OptionalLong.empty() : OptionalLong.of(readers.firstKey());
        }
    }
}

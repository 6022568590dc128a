package io.weirlog.metadata.core;

import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// Collects the decisions on the items of one command. Each item sees the changes of the earlier ones, and a rejected
/// item does not affect the others.
final class Batch {
    private final long index;
    private final List<MetadataEvent> events = new ArrayList<>();
    private final List<ItemResult> results = new ArrayList<>();
    private MetadataState state;
    private boolean mayPass;

    Batch(MetadataState state) {
        this.state = state;
        this.index = state.index();
    }

    /// Applies `rule` to each item, or rejects the whole command if it has more than `itemsMax`.
    static <T> Decision decide(
            MetadataState state,
            List<T> items,
            String noun,
            int itemsMax,
            BiFunction<MetadataState, T, Decision> rule) {
        if (items.size() > itemsMax) {
            return Decision.reject(
                    RejectReason.LIMIT_EXCEEDED,
                    "%s %s in one command, at most %s are allowed".formatted(items.size(), noun, itemsMax));
        }
        var batch = new Batch(state);
        items.forEach(item -> batch.add(rule.apply(batch.state(), item)));
        return batch.decision();
    }

    /// Returns the state after the items added so far.
    MetadataState state() {
        return state;
    }

    void add(Decision item) {
        for (var event : item.events()) {
            state = state.evolve(event);
            events.add(event);
        }
        results.add(
                item.reply() instanceof MetadataReply.Rejected(var reason, var message)
                        ? new ItemResult.Refused(reason, message)
                        : new ItemResult.Accepted());
        mayPass |= item.mayPass();
    }

    Decision decision() {
        return new Decision(events, new MetadataReply.Batch(results, index), mayPass && events.isEmpty());
    }
}

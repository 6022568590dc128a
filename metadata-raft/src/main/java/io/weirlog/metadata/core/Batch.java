package io.weirlog.metadata.core;

import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import java.util.ArrayList;
import java.util.List;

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

package io.weirlog.replication.partition;

import io.weirlog.replication.partition.IsrController.Change;
import io.weirlog.replication.partition.IsrController.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Batches in-sync set proposals to the controller. Proposals that arrive while a request is in flight share the next.
///
/// Each partition has at most one proposal in flight, which bounds the queue.
public final class IsrProposals {
    private final IsrController controller;
    /// Held briefly, by shards and by the threads that complete requests.
    private final ReentrantLock lock = new ReentrantLock();

    private final List<Waiting> waiting = new ArrayList<>();
    private boolean underWay;

    private record Waiting(Change change, Consumer<Result> answer) {}

    public IsrProposals(IsrController controller) {
        this.controller = controller;
    }

    /// @param answer called on any thread
    void propose(Change change, Consumer<Result> answer) {
        lock.lock();
        try {
            waiting.add(new Waiting(change, answer));
            if (underWay) {
                return;
            }
            underWay = true;
        } finally {
            lock.unlock();
        }
        send();
    }

    private void send() {
        var batch = take();
        if (batch.isEmpty()) {
            return;
        }
        var _ = controller.alter(batch.stream().map(Waiting::change).toList()).handle((outcomes, failure) -> {
            for (var i = 0; i < batch.size(); i++) {
                var known = failure == null && i < outcomes.size();
                batch.get(i).answer().accept(known ? outcomes.get(i) : new Result.Unknown());
            }
            send();
            return outcomes;
        });
    }

    private List<Waiting> take() {
        lock.lock();
        try {
            var batch = waiting.stream()
                    .limit(IsrController.CHANGES_MAX)
                    .takeWhile(one -> one.change()
                            .onBehalfOf()
                            .equals(waiting.getFirst().change().onBehalfOf()))
                    .toList();
            waiting.subList(0, batch.size()).clear();
            underWay = !batch.isEmpty();
            return batch;
        } finally {
            lock.unlock();
        }
    }

    /// Returns the controller, for requests that are not batched.
    IsrController controller() {
        return controller;
    }
}

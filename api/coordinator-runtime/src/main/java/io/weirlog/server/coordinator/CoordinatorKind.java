package io.weirlog.server.coordinator;

import io.weirlog.coordinator.MemoryBudget;
import io.weirlog.coordinator.MemoryShares;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.v1.Problem;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The behaviour that is specific to one kind of coordinator, such as groups or transactions.
///
/// @param <Q> the request type
/// @param <R> the reply type, which includes refusals
public interface CoordinatorKind<Q, R> {
    /// Returns the internal topic that stores this kind's records. Each kind has its own.
    CoordinatorTopic topic();

    Subject subject();

    /// Creates an empty state machine.
    CoordinatorMachine<Q, R> newMachine(MemoryBudget memory);

    /// The heap for all machines of this kind on one broker.
    long memoryBytes();

    /// The name under which the machines' state is charged to the node's heap.
    Holder holder();

    /// Describes how close a machine is to its first refusal, which is that of a user who has the budget alone.
    default HeapAccount.OwnLimit ownLimit(long usedBytes, long budgetBytes) {
        return new HeapAccount.OwnLimit(usedBytes, MemoryShares.share(budgetBytes), "coordinator.memory.bytes");
    }

    /// Returns the refusal of a coordinator that is not ready yet.
    ///
    /// @param since how long it has been unready
    /// @param why what it waits for
    R loading(Duration since, String why);

    /// Returns the refusal of a coordinator that already has `requestsMax` requests in flight.
    R busy(int requestsMax);

    /// Whether the request is refused while nothing can be committed. Others are carried out, and their answers wait.
    boolean needsCommit(Q request);

    /// Returns whether the request is exempt from the limit on requests in flight, because those requests wait for it.
    /// Urgent requests must be few.
    default boolean isUrgent(Q request) {
        return false;
    }

    /// Returns whether a machine may see the request only once a controller has confirmed this broker's metadata.
    default boolean needsNewestMetadata(MetadataImage image, Q request) {
        return false;
    }

    /// Whether the event's records wait while an append is in flight, and share the next one. That saves much processor
    /// time where decisions are many and small, and delays an answer by at most one commit.
    default boolean sharesAppends(CoordinatorEvent<Q> event) {
        return false;
    }

    /// Returns the retriable refusal for a request that needs a commit while nothing can be committed.
    R cannotCommit();

    /// Returns the error for the client if the reply is a refusal, otherwise empty.
    ///
    /// @param id the id that the client gave, such as a group id
    Optional<Problem> refusal(R reply, String id);

    /// Prepares data that all machines share. Called for each metadata change, before any machine sees it.
    ///
    /// @param topicsChanged false if topics, their partition counts, the trash and the feature level are unchanged
    default void follow(MetadataImage image, boolean topicsChanged) {}

    /// Called once when a coordinator becomes ready, so that the kind can start carrying out the machine's decisions.
    /// It runs in the coordinator's turn and must not block.
    ///
    /// @param coordinator sends a request to this instance, which answers `NotCoordinator` once it has ended
    default void began(Function<Q, CompletableFuture<Answer<R>>> coordinator) {}

    /// The names that messages use for the coordinated entities.
    ///
    /// @param one such as `group`
    /// @param many such as `groups`
    /// @param idKey the key of the entity's id in a problem's metadata, such as `group_id`
    record Subject(String one, String many, String idKey) {}
}

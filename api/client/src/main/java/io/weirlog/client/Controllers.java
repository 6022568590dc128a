package io.weirlog.client;

import io.weirlog.common.BrokerId;
import io.weirlog.v1.AddControllerRequest;
import io.weirlog.v1.Controller;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.DescribeQuorumResponse;
import io.weirlog.v1.ExportMetadataRequest;
import io.weirlog.v1.HashMetadataRequest;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.RemoveControllerRequest;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Administers the controllers. Every call blocks until it completes or times out. Calls are idempotent, so they can be
/// repeated after a failure. Thread-safe.
public final class Controllers {
    /// The timeout of a quorum change is long, because a new controller must fetch the whole log or a snapshot.
    private static final Duration CHANGE_MAX = Duration.ofSeconds(90);

    private final UnaryCalls calls;
    private final Duration timeout;

    Controllers(UnaryCalls calls) {
        this.calls = calls;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// @throws WeirlogException `METADATA_UNAVAILABLE`
    public ControllersDescription describe() {
        return description(quorum());
    }

    /// Returns the controllers that do not answer the active one, or are far behind. Empty if none is active.
    ///
    /// @throws WeirlogException `METADATA_UNAVAILABLE`
    public List<BrokerId> outOfSync() {
        return quorum().getControllersList().stream()
                .filter(controller -> controller.hasInSync() && !controller.getInSync())
                .map(controller -> new BrokerId(controller.getNodeId()))
                .toList();
    }

    private DescribeQuorumResponse quorum() {
        return calls.call(
                QuorumServiceGrpc.getDescribeQuorumMethod(), DescribeQuorumRequest.getDefaultInstance(), timeout);
    }

    /// Adds a node as a voter. The node must already be running and waiting to join.
    ///
    /// @param address where the other controllers will reach it, "host:port"; it cannot be changed later
    /// @return the voters after the change
    /// @throws WeirlogException `QUORUM_CHANGE_REFUSED`, `METADATA_UNAVAILABLE`
    public List<BrokerId> add(BrokerId node, String address) {
        var request = AddControllerRequest.newBuilder()
                .setNodeId(node.value())
                .setAddress(address)
                .build();
        return FromProto.brokerIds(calls.call(QuorumServiceGrpc.getAddControllerMethod(), request, CHANGE_MAX)
                .getVoterNodeIdsList());
    }

    /// Removes a voter, whether or not the node is running. The call's own retries leave a node alone that has joined
    /// again. A new call removes it again.
    ///
    /// @return the voters after the change; they include the node if it has already joined again
    /// @throws WeirlogException `QUORUM_CHANGE_REFUSED`, `METADATA_UNAVAILABLE`
    public List<BrokerId> remove(BrokerId node) {
        var activeOnly = DescribeQuorumRequest.newBuilder().setActiveOnly(true).build();
        var seen = calls.call(QuorumServiceGrpc.getDescribeQuorumMethod(), activeOnly, CHANGE_MAX);
        var request =
                RemoveControllerRequest.newBuilder().setNodeId(node.value()).setSeenCommitEnd(seen.getCommitEnd());
        return FromProto.brokerIds(
                calls.call(QuorumServiceGrpc.getRemoveControllerMethod(), request.build(), CHANGE_MAX)
                        .getVoterNodeIdsList());
    }

    /// @param index the index of the last log entry that the hash includes
    public record MetadataHash(BrokerId node, long index, String hash) {}

    /// Returns the hash of the responding node's current metadata.
    public MetadataHash hash() {
        var answer = calls.call(
                QuorumServiceGrpc.getHashMetadataMethod(), HashMetadataRequest.getDefaultInstance(), timeout);
        return new MetadataHash(new BrokerId(answer.getNodeId()), answer.getMetadataIndex(), answer.getHash());
    }

    /// Exports the responding node's current metadata.
    ///
    /// @return a metadata snapshot, as `docs/internals/formats.md` describes it
    /// @throws WeirlogException `METADATA_UNAVAILABLE`
    public byte[] export() {
        var data = new ByteArrayOutputStream();
        calls.stream(
                QuorumServiceGrpc.getExportMetadataMethod(),
                ExportMetadataRequest.getDefaultInstance(),
                CHANGE_MAX,
                piece -> data.writeBytes(piece.getData().toByteArray()));
        return data.toByteArray();
    }

    private static ControllersDescription description(DescribeQuorumResponse answer) {
        return new ControllersDescription(
                answer.hasActiveNodeId() ? Optional.of(new BrokerId(answer.getActiveNodeId())) : Optional.empty(),
                answer.getTerm(),
                answer.getLogEnd(),
                answer.getCommitEnd(),
                answer.getControllersList().stream()
                        .map(Controllers::controller)
                        .toList());
    }

    private static ControllerDescription controller(Controller controller) {
        Optional<ControllerDescription.Progress> progress = Optional.empty();
        if (controller.hasProgress()) {
            var given = controller.getProgress();
            progress = Optional.of(new ControllerDescription.Progress(
                    given.getMatchEnd(), given.getLagEntries(), FromProto.duration(given.getSinceLastContact())));
        }
        return new ControllerDescription(
                new BrokerId(controller.getNodeId()), controller.getAddress(), controller.getJoining(), progress);
    }
}

package io.weirlog.client;

import io.grpc.MethodDescriptor;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.EmptyTrashRequest;
import io.weirlog.v1.EmptyTrashResponse;
import io.weirlog.v1.ListTrashRequest;
import io.weirlog.v1.ListTrashResponse;
import io.weirlog.v1.RestoreProgress;
import io.weirlog.v1.RestoreTrashRequest;
import io.weirlog.v1.TrashServiceGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// Lists, restores and erases the deleted topics and records that the brokers still keep. `trash.proto` describes the
/// fields of the results. Every call blocks, and throws a [WeirlogException] if it fails. Thread-safe.
public final class Trash {
    static final int FEATURE_LEVEL = 5;

    private final UnaryCalls calls;
    private final Duration requestTimeout;

    Trash(UnaryCalls calls) {
        this.calls = calls;
        this.requestTimeout = calls.connections().config().requestTimeout();
    }

    public ListTrashResponse list() {
        return list("");
    }

    /// @param topic a topic's name or id
    public ListTrashResponse list(String topic) {
        var request = ListTrashRequest.newBuilder().setTopic(topic);
        return patiently(TrashServiceGrpc.getListTrashMethod(), request.build());
    }

    /// Returns what [#restore] would do, and changes nothing.
    public RestoreReport plan(TrashRestore restore, Duration timeout) {
        return run(request(restore).setValidateOnly(true).build(), timeout, progress -> {});
    }

    /// Copies an entry into a new topic: check [RestoreReport#problems]. Repeat the call to resume a failed restore.
    public RestoreReport restore(TrashRestore restore, Duration timeout, Consumer<RestoreProgress> progress) {
        return run(request(restore).build(), timeout, progress);
    }

    /// Returns the entries that emptying would erase, of one topic or of all.
    public EmptyTrashResponse planEmptying(Optional<String> topic) {
        var request = EmptyTrashRequest.newBuilder().setValidateOnly(true);
        topic.ifPresentOrElse(request::setTopic, () -> request.setAll(true));
        return empty(request);
    }

    /// Erases the entry with this id, or all entries with this name.
    public EmptyTrashResponse empty(String topic) {
        return empty(EmptyTrashRequest.newBuilder().setTopic(topic));
    }

    /// Erases all entries whose topics the caller may delete.
    public EmptyTrashResponse emptyAll() {
        return empty(EmptyTrashRequest.newBuilder().setAll(true));
    }

    private EmptyTrashResponse empty(EmptyTrashRequest.Builder request) {
        return patiently(TrashServiceGrpc.getEmptyTrashMethod(), request.build());
    }

    /// The broker may wait for an absent one for longer than an attempt lasts, so a responsive one gets the whole
    /// timeout.
    private <Q, R> R patiently(MethodDescriptor<Q, R> method, Q request) {
        calls.call(
                ClusterServiceGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.getDefaultInstance(),
                requestTimeout);
        return calls.callAt(calls.connections().any(), method, request, requestTimeout);
    }

    private static RestoreTrashRequest.Builder request(TrashRestore restore) {
        return RestoreTrashRequest.newBuilder()
                .setTopic(restore.topic())
                .setNewName(restore.newName().orElse(""))
                .setWithoutOffsets(!restore.offsets())
                .putAllConfigs(restore.configs())
                .setAcceptLoss(restore.acceptLoss())
                .setKeepSourceConfigs(restore.keepSourceConfigs());
    }

    private RestoreReport run(RestoreTrashRequest request, Duration timeout, Consumer<RestoreProgress> progress) {
        return Backups.report(calls, TrashServiceGrpc.getRestoreTrashMethod(), request, timeout, progress);
    }
}

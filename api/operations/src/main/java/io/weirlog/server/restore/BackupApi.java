package io.weirlog.server.restore;

import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.status.UploadFlushes;
import io.weirlog.v1.AdoptBackupRequest;
import io.weirlog.v1.AdoptBackupResponse;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FlushArchiveResponse;
import io.weirlog.v1.ListBackupsRequest;
import io.weirlog.v1.ListBackupsResponse;
import io.weirlog.v1.ReleaseBackupRequest;
import io.weirlog.v1.ReleaseBackupResponse;
import io.weirlog.v1.RestoreRequest;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.ResumeArchiveRequest;
import io.weirlog.v1.ResumeArchiveResponse;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Implements `weirlog.v1.BackupService`.
public final class BackupApi {
    private static final long TURN_WAIT_SECONDS = 10;

    private final Optional<BackupContext> context;
    private final Executor executor;

    /// Only one restore or adoption runs at a time, because each holds another cluster's metadata in the heap.
    private final Semaphore turn = new Semaphore(1, true);

    /// @param context absent without an archive
    /// @param executor runs blocking tasks
    public BackupApi(Optional<BackupContext> context, Executor executor) {
        this.context = context;
        this.executor = executor;
    }

    public ServerServiceDefinition definition(UploadFlushes flushes) {
        return new ServiceBuilder(BackupServiceGrpc.getServiceDescriptor())
                .async(BackupServiceGrpc.getFlushArchiveMethod(), request -> flush(request.getTopic(), flushes))
                .async(BackupServiceGrpc.getResumeArchiveMethod(), this::resume)
                .async(BackupServiceGrpc.getReleaseBackupMethod(), this::release)
                .async(BackupServiceGrpc.getListBackupsMethod(), request -> later(() -> list(request)))
                .add(BackupServiceGrpc.getRestoreMethod(), ServerCalls.asyncServerStreamingCall(this::restore))
                .async(BackupServiceGrpc.getAdoptBackupMethod(), this::adopt)
                .build();
    }

    private BackupContext context() {
        return context.orElseThrow(() -> RestoreProblems.refused("this broker has no archive: set archive.url"));
    }

    private ListBackupsResponse list(ListBackupsRequest request) throws IOException {
        var own = context().own();
        var response = ListBackupsResponse.newBuilder();
        for (var backup : BackupFolder.all(own.store())) {
            var keys = backup.checkpoints();
            if (!keys.isEmpty()) {
                response.addBackupsBuilder()
                        .setName(backup.name())
                        .setOwn(backup.equals(own))
                        .addAllUsedBy(backup.users())
                        .setSuccessor(backup.successor().orElse(""))
                        .setCheckpointTime(ProtoTimes.timestamp(keys.getLast().time()));
            }
        }
        for (var topic : RestoredTopics.deleted(context().newestImage())) {
            response.addDeletedTopicsBuilder()
                    .setName(topic.name())
                    .setId(topic.id().toString())
                    .setPartitions(topic.partitions().size())
                    .setSizeBytes(BackupTopics.sizeBytes(topic));
        }
        if (request.hasCheckpointsOf()) {
            response.addAllCheckpoints(CheckpointList.of(context().find(request.getCheckpointsOf())));
        }
        return response.setFeatureLevel(context().image().state().featureLevel())
                .build();
    }

    private CompletableFuture<FlushArchiveResponse> flush(String topic, UploadFlushes flushes) {
        var flush = new ArchiveFlush(context(), flushes);
        var call = Context.current();
        return later(() -> flush.topics(topic)).thenCompose(topics -> {
            CompletableFuture<Optional<Checkpoint>> begun = flush.hasDelays()
                    ? inTurn(() -> Optional.of(flush.write(Optional.empty(), call)))
                    : CompletableFuture.completedFuture(Optional.empty());
            return begun.thenCompose(first -> later(() -> flush.upload(topics, call))
                    .thenCompose(unflushed -> inTurn(() -> flush.checkpoint(topics, first, unflushed, call))));
        });
    }

    private void restore(RestoreRequest request, StreamObserver<RestoreResponse> responses) {
        var call = Context.current();
        // With a handler, a message to a cancelled call is dropped instead of throwing.
        ((ServerCallStreamObserver<RestoreResponse>) responses).setOnCancelHandler(() -> {});
        var _ = inTurn(() -> {
                    new RestoreRun(
                                    context(),
                                    new ClusterCalls(context(), call::isCancelled),
                                    Optional.ofNullable(call.getDeadline()),
                                    responses::onNext)
                            .run(request);
                    return request;
                })
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        responses.onCompleted();
                    } else {
                        responses.onError(Problems.toStatus(RestoreProblems.of(failure)));
                    }
                });
    }

    private CompletableFuture<AdoptBackupResponse> adopt(AdoptBackupRequest request) {
        var calls = new ClusterCalls(context(), Context.current()::isCancelled);
        return inTurn(() -> new Adoption(context(), context().find(request.getBackup())).run(request, calls));
    }

    private CompletableFuture<ReleaseBackupResponse> release(ReleaseBackupRequest request) {
        return inTurn(() -> new Adoption(context(), context().find(request.getBackup())).release(request.getUser()));
    }

    private CompletableFuture<ResumeArchiveResponse> resume(ResumeArchiveRequest request) {
        var calls = new ClusterCalls(context(), Context.current()::isCancelled);
        return inTurn(() -> new Resumption(context(), calls).run(request));
    }

    private <T> CompletableFuture<T> inTurn(Callable<T> work) {
        return later(() -> {
            if (!turn.tryAcquire(TURN_WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new ProblemException(ServerProblems.retryable(Problems.problem(
                        Status.Code.RESOURCE_EXHAUSTED,
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "this broker is busy with another restore")));
            }
            try {
                return work.call();
            } finally {
                turn.release();
            }
        });
    }

    private <T> CompletableFuture<T> later(Callable<T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.call();
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                        throw new ProblemException(ServerProblems.shuttingDown());
                    } catch (Exception e) {
                        throw new ProblemException(RestoreProblems.of(e));
                    }
                },
                executor);
    }
}

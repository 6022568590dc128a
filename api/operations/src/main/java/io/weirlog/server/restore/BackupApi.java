package io.weirlog.server.restore;

import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.backup.ArchiveFlush;
import io.weirlog.server.backup.BackupContext;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.BackupTopics;
import io.weirlog.server.backup.Checkpoint;
import io.weirlog.server.backup.CheckpointList;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.status.UploadFlushes;
import io.weirlog.v1.AdoptBackupRequest;
import io.weirlog.v1.AdoptBackupResponse;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.FlushArchiveResponse;
import io.weirlog.v1.ListBackupsRequest;
import io.weirlog.v1.ListBackupsResponse;
import io.weirlog.v1.ReleaseBackupRequest;
import io.weirlog.v1.ReleaseBackupResponse;
import io.weirlog.v1.RestoreRequest;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.ResumeArchiveRequest;
import io.weirlog.v1.ResumeArchiveResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Implements `weirlog.v1.BackupService`.
public final class BackupApi {
    private final Optional<BackupContext> context;

    /// Only one restore or adoption runs at a time, because each holds another cluster's metadata in the heap.
    private final BlockingWork work;

    /// @param context absent without an archive
    /// @param executor runs blocking tasks
    public BackupApi(Optional<BackupContext> context, Executor executor) {
        this.context = context;
        this.work = new BlockingWork(executor, 1);
    }

    public ServerServiceDefinition definition(UploadFlushes flushes) {
        return new ServiceBuilder(BackupServiceGrpc.getServiceDescriptor())
                .async(BackupServiceGrpc.getFlushArchiveMethod(), request -> flush(request.getTopic(), flushes))
                .async(BackupServiceGrpc.getResumeArchiveMethod(), this::resume)
                .async(BackupServiceGrpc.getReleaseBackupMethod(), this::release)
                .async(BackupServiceGrpc.getListBackupsMethod(), request -> work.later(() -> list(request)))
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
        return work.later(() -> flush.topics(topic)).thenCompose(topics -> {
            CompletableFuture<Optional<Checkpoint>> begun = flush.hasDelays()
                    ? work.inTurn(() -> Optional.of(flush.write(Optional.empty(), call)))
                    : CompletableFuture.completedFuture(Optional.empty());
            return begun.thenCompose(first -> work.later(() -> flush.upload(topics, call))
                    .thenCompose(unflushed -> work.inTurn(() -> flush.checkpoint(topics, first, unflushed, call))));
        });
    }

    private void restore(RestoreRequest request, StreamObserver<RestoreResponse> responses) {
        var call = Context.current();
        var plain = request.toBuilder()
                .putAllConfigs(TopicConfigs.plain(request.getConfigsMap()))
                .build();
        work.stream(
                responses,
                () -> new RestoreRun(
                                context(),
                                new ClusterCalls(context(), call::isCancelled),
                                Optional.ofNullable(call.getDeadline()),
                                responses::onNext)
                        .run(plain));
    }

    private CompletableFuture<AdoptBackupResponse> adopt(AdoptBackupRequest request) {
        var calls = new ClusterCalls(context(), Context.current()::isCancelled);
        return work.inTurn(() -> new Adoption(context(), context().find(request.getBackup())).run(request, calls));
    }

    private CompletableFuture<ReleaseBackupResponse> release(ReleaseBackupRequest request) {
        return work.inTurn(
                () -> new Adoption(context(), context().find(request.getBackup())).release(request.getUser()));
    }

    private CompletableFuture<ResumeArchiveResponse> resume(ResumeArchiveRequest request) {
        var calls = new ClusterCalls(context(), Context.current()::isCancelled);
        return work.inTurn(() -> new Resumption(context(), calls).run(request));
    }
}

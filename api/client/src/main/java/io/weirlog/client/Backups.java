package io.weirlog.client;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.v1.AdoptBackupRequest;
import io.weirlog.v1.AdoptBackupResponse;
import io.weirlog.v1.BackupCheckpoint;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FlushArchiveRequest;
import io.weirlog.v1.FlushArchiveResponse;
import io.weirlog.v1.ListBackupsRequest;
import io.weirlog.v1.ListBackupsResponse;
import io.weirlog.v1.ReleaseBackupRequest;
import io.weirlog.v1.ReleaseBackupResponse;
import io.weirlog.v1.RepairArchiveRequest;
import io.weirlog.v1.RepairArchiveResponse;
import io.weirlog.v1.RestoreOverview;
import io.weirlog.v1.RestoreProgress;
import io.weirlog.v1.RestoreRequest;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.RestoredTopic;
import io.weirlog.v1.ResumeArchiveRequest;
import io.weirlog.v1.ResumeArchiveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Restores topics and clusters from the archive. Every call blocks, and throws a [WeirlogException] if it fails.
/// Thread-safe.
public final class Backups {
    private static final int SETTINGS_LEVEL = 4;

    private final UnaryCalls calls;
    private final Duration requestTimeout;

    Backups(UnaryCalls calls) {
        this.calls = calls;
        this.requestTimeout = calls.connections().config().requestTimeout();
    }

    /// Makes the brokers compare a topic's archive with the store and repair it, and returns their progress at once.
    /// Repeat the call with the answer's request id until it is done.
    public RepairArchiveResponse repair(RepairArchiveRequest request) {
        return calls.call(ClusterServiceGrpc.getRepairArchiveMethod(), request, requestTimeout);
    }

    /// Returns the backups in the store, and this cluster's deleted topics that can be restored.
    public ListBackupsResponse list() {
        return calls.call(
                BackupServiceGrpc.getListBackupsMethod(), ListBackupsRequest.getDefaultInstance(), requestTimeout);
    }

    /// Uploads the present records of one archived topic or of all, and writes a checkpoint. The result names the
    /// partitions that could not be completed.
    public FlushArchiveResponse flush(Optional<String> topic, Duration timeout) {
        var request = FlushArchiveRequest.newBuilder().setTopic(topic.orElse(""));
        // The flush spends its whole timeout on one broker, so find a responsive one first.
        calls.call(
                ClusterServiceGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.getDefaultInstance(),
                requestTimeout);
        return calls.callAt(
                calls.connections().any(), BackupServiceGrpc.getFlushArchiveMethod(), request.build(), timeout);
    }

    /// Returns the checkpoints of a backup, or of this cluster, oldest first.
    public List<BackupCheckpoint> checkpoints(Optional<String> backup) {
        var request = ListBackupsRequest.newBuilder().setCheckpointsOf(backup.orElse(""));
        var response = calls.call(BackupServiceGrpc.getListBackupsMethod(), request.build(), requestTimeout);
        if (response.getFeatureLevel() == 0) {
            throw unsupported("listing checkpoints needs a broker of version 0.4.0 or later");
        }
        return response.getCheckpointsList();
    }

    /// Returns what [#restore] would do. It lists the objects of each partition, and changes nothing.
    public RestoreReport plan(RestoreOptions options, Duration timeout) {
        return plan(options, RestoreSettings.DEFAULT, timeout);
    }

    public RestoreReport plan(RestoreOptions options, RestoreSettings settings, Duration timeout) {
        return run(request(options, settings).setValidateOnly(true).build(), timeout, progress -> {});
    }

    /// Restores as much as possible: check [RestoreReport#problems]. Repeat the call to resume a failed restore.
    public RestoreReport restore(RestoreOptions options, Duration timeout, Consumer<RestoreProgress> progress) {
        return restore(options, RestoreSettings.DEFAULT, timeout, progress);
    }

    public RestoreReport restore(
            RestoreOptions options, RestoreSettings settings, Duration timeout, Consumer<RestoreProgress> progress) {
        return run(request(options, settings).build(), timeout, progress);
    }

    /// Returns the topics that [#adopt] would lose, and throws the errors that [#adopt] would throw.
    public AdoptBackupResponse planAdoption(String backup, boolean force) {
        return adoption(backup, force, true);
    }

    /// Confirms that the backup's cluster is gone. This cluster then deletes the objects that it does not use.
    ///
    /// @param force adopts even if that cluster seems to run, or a restore still needs the backup
    public AdoptBackupResponse adopt(String backup, boolean force) {
        return adoption(backup, force, false);
    }

    /// Confirms that the cluster of the backup `user`, which has restored from `backup`, is gone.
    public ReleaseBackupResponse release(String backup, String user) {
        var request = ReleaseBackupRequest.newBuilder().setBackup(backup).setUser(user);
        return calls.call(BackupServiceGrpc.getReleaseBackupMethod(), request.build(), requestTimeout);
    }

    /// Returns what [#resume] would do, and changes nothing.
    public ResumeArchiveResponse planResumption(boolean takeNewerHeads, Duration timeout) {
        var request = ResumeArchiveRequest.newBuilder()
                .setTakeNewerHeads(takeNewerHeads)
                .setValidateOnly(true);
        return calls.call(BackupServiceGrpc.getResumeArchiveMethod(), request.build(), timeout);
    }

    /// Moves the archive to a new folder, if a restored cluster or a diverged copy has taken over the current one.
    ///
    /// The client repeats the request after a lost answer, which finishes an interrupted move. The result describes
    /// only the last attempt, so use [Recoveries#describe] to learn whether a recovery is open.
    ///
    /// @param takeNewerHeads whether to open a recovery and continue after the records that the copy has archived
    public ResumeArchiveResponse resume(boolean takeNewerHeads, Duration timeout) {
        var request = ResumeArchiveRequest.newBuilder().setTakeNewerHeads(takeNewerHeads);
        return calls.call(BackupServiceGrpc.getResumeArchiveMethod(), request.build(), timeout);
    }

    private AdoptBackupResponse adoption(String backup, boolean force, boolean validateOnly) {
        var request = AdoptBackupRequest.newBuilder()
                .setBackup(backup)
                .setForce(force)
                .setValidateOnly(validateOnly);
        return calls.call(BackupServiceGrpc.getAdoptBackupMethod(), request.build(), requestTimeout);
    }

    static WeirlogException unsupported(String message) {
        return WeirlogException.local(
                Status.Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_INVALID_REQUEST, message);
    }

    private RestoreRequest.Builder request(RestoreOptions options, RestoreSettings settings) {
        // An older broker would ignore the settings, and restore something else.
        if (!settings.equals(RestoreSettings.DEFAULT) && list().getFeatureLevel() < SETTINGS_LEVEL) {
            throw unsupported("this restore needs feature level " + SETTINGS_LEVEL
                    + ": raise the level with: weirlog cluster upgrade");
        }
        var request = RestoreRequest.newBuilder();
        settings.time().ifPresent(time -> request.setAt(ToProto.timestamp(time)));
        return request.putAllConfigs(settings.configs())
                .setAcceptLoss(settings.acceptLoss())
                .setSkipReading(settings.skipReading())
                .setTakeNewerHeads(settings.newerHeads())
                .setWithoutSchemas(settings.withoutSchemas())
                .setBackup(options.backup().orElse(""))
                .setTopic(options.topic().orElse(""))
                .setNewName(options.newName().orElse(""))
                .setWithoutOffsets(!options.offsets());
    }

    private RestoreReport run(RestoreRequest request, Duration timeout, Consumer<RestoreProgress> progress) {
        return report(calls, BackupServiceGrpc.getRestoreMethod(), request, timeout, progress);
    }

    /// Runs a restore, and collects its responses.
    static <Q> RestoreReport report(
            UnaryCalls calls,
            MethodDescriptor<Q, RestoreResponse> method,
            Q request,
            Duration timeout,
            Consumer<RestoreProgress> progress) {
        var overview = RestoreOverview.newBuilder();
        var topics = new ArrayList<RestoredTopic>();
        var notes = new ArrayList<String>();
        var failures = new ArrayList<String>();
        // Closing the context cancels the restore if the progress listener throws.
        try (var context = Context.current().withCancellation()) {
            context.run(() -> calls.stream(method, request, timeout, response -> {
                switch (response.getResponseCase()) {
                    case OVERVIEW -> overview.mergeFrom(response.getOverview());
                    case PROGRESS -> progress.accept(response.getProgress());
                    case TOPIC -> topics.add(response.getTopic());
                    case NOTE -> notes.add(response.getNote());
                    case FAILURE -> failures.add(response.getFailure());
                    case RESPONSE_NOT_SET -> {}
                }
            }));
        }
        return new RestoreReport(overview.build(), topics, notes, failures);
    }
}

package io.weirlog.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.weirlog.cli.Console;
import io.weirlog.server.fixture.Loopback;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.DescribeRecoveryResponse;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.ResumeArchiveResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The broker's answers are canned: first the plan, then the answer to the client's last attempt.
@Timeout(60)
class ArchiveResumeTest {
    private static final ResumeArchiveResponse PLAN = ResumeArchiveResponse.newBuilder()
            .setNeeded(true)
            .setFormerFolder("old")
            .build();
    private static final ResumeArchiveResponse MOVED =
            PLAN.toBuilder().setFolder("new").build();
    private static final ResumeArchiveResponse MOVED_BEFORE =
            ResumeArchiveResponse.newBuilder().setFormerFolder("new").build();
    private static final String UPLOADS = "this cluster uploads to new now; the backup old stays as it is";
    private static final String OPEN = "note: a recovery is open: see `weirlog recovery status`";

    @Test
    void aRetryAfterTheMoveReportsTheMoveAndTheRecovery() throws IOException {
        var note = "note: an earlier request has moved the cluster, so the heads that it took are not counted here";
        assertEquals(List.of(UPLOADS, note, OPEN), run(() -> true, PLAN, MOVED_BEFORE));
    }

    @Test
    void aRetryAfterTheHeadsWereTakenReportsTheRecovery() throws IOException {
        assertEquals(List.of(UPLOADS, OPEN), run(() -> true, PLAN, MOVED));
        assertEquals(List.of(UPLOADS), run(() -> false, PLAN, MOVED));
    }

    @Test
    void aRepeatedCommandReportsTheRecovery() throws IOException {
        assertEquals(List.of("this cluster owns the folder new: nothing changes", OPEN), run(() -> true, MOVED_BEFORE));
    }

    @Test
    void theMoveIsReportedWithoutTheStatus() throws IOException {
        BooleanSupplier refused = () -> {
            throw Status.PERMISSION_DENIED.asRuntimeException();
        };
        assertEquals(List.of(UPLOADS), run(refused, PLAN, MOVED));
    }

    private static List<String> run(BooleanSupplier isOpen, ResumeArchiveResponse... answers) throws IOException {
        var next = new AtomicInteger();
        var backups = new ServiceBuilder(BackupServiceGrpc.getServiceDescriptor())
                .unary(BackupServiceGrpc.getResumeArchiveMethod(), _ -> answers[next.getAndIncrement()]);
        var recoveries = new ServiceBuilder(RecoveryServiceGrpc.getServiceDescriptor())
                .unary(
                        RecoveryServiceGrpc.getDescribeRecoveryMethod(),
                        _ -> DescribeRecoveryResponse.newBuilder()
                                .setOpen(isOpen.getAsBoolean())
                                .build());
        var broker = Loopback.serve(backups.build(), recoveries.build());
        try {
            return Console.run("archive", "resume", "--newer-heads", "--yes", "-b", "127.0.0.1:" + broker.getPort())
                    .succeeded()
                    .lines();
        } finally {
            broker.shutdownNow();
        }
    }
}

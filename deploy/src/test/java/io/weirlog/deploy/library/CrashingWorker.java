package io.weirlog.deploy.library;

import io.weirlog.client.JobResult;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WorkerOptions;

/// `CrashingWorker ADDRESS QUEUE` prints each job of a queue. The job "poison" ends the process at once. The broker
/// chooses how far it leases ahead in a queue whose name ends in "-fast".
final class CrashingWorker {
    /// The exit code after SIGKILL.
    static final int KILLED = 137;

    private CrashingWorker() {}

    public static void main(String[] arguments) {
        try (var client = WeirlogClient.connect(arguments[0])) {
            var options = WorkerOptions.builder(arguments[1]);
            var worker =
                    client.worker((arguments[1].endsWith("-fast") ? options : options.prefetch(16)).build(), job -> {
                        if (job.text().equals("poison")) {
                            System.out.println("killed in attempt " + job.attempt());
                            Runtime.getRuntime().halt(KILLED);
                        }
                        System.out.println("finished " + job.text());
                        return JobResult.done();
                    });
            worker.ended().join();
        }
    }
}

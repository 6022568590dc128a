package io.weirlog.client;

/// Processes the jobs of a [Worker], on as many threads as its concurrency.
@FunctionalInterface
public interface JobHandler {
    /// @throws Exception to retry the job, with the exception as the reason
    JobResult handle(Job job) throws Exception;
}

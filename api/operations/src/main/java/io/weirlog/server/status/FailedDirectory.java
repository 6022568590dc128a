package io.weirlog.server.status;

/// A data directory that is out of service, or that keeps replicas offline.
public record FailedDirectory(String path, String reason, boolean journalNotReplayed) {
    public String text() {
        return path + ": " + reason;
    }
}

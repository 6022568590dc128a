package io.weirlog.coordinator.schemas;

/// Names one version of a subject.
public record VersionKey(String subject, int version) implements Comparable<VersionKey> {
    /// Sorts before all versions of the subject.
    public static VersionKey before(String subject) {
        return new VersionKey(subject, 0);
    }

    /// No version of the subject sorts after this key.
    static VersionKey last(String subject) {
        return new VersionKey(subject, Integer.MAX_VALUE);
    }

    @Override
    public int compareTo(VersionKey that) {
        int bySubject = subject.compareTo(that.subject);
        return bySubject != 0 ? bySubject : Integer.compare(version, that.version);
    }

    @Override
    public String toString() {
        return "version " + version + " of the subject '" + subject + "'";
    }
}

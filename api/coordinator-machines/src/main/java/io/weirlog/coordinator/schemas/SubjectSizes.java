package io.weirlog.coordinator.schemas;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/// The bytes that each subject takes in the registry. A shared schema counts for each of its subjects, because each
/// one keeps it.
public final class SubjectSizes {
    private final NavigableMap<String, Size> sizes;

    /// @param versionBytes the subject's versions with their schemas
    /// @param otherBytes its settings, and the deleted ids that count for it
    public record Size(long versionBytes, long otherBytes) {
        static final Size NONE = new Size(0, 0);

        long bytes() {
            return versionBytes + otherBytes;
        }
    }

    /// @param empty holds the sizes. A concurrent map lets other threads read them while the machine runs
    public SubjectSizes(NavigableMap<String, Size> empty) {
        this.sizes = empty;
    }

    void add(String subject, long versionBytes, long otherBytes) {
        var former = of(subject);
        var size = new Size(former.versionBytes() + versionBytes, former.otherBytes() + otherBytes);
        if (size.equals(Size.NONE)) {
            sizes.remove(subject);
        } else {
            sizes.put(subject, size);
        }
    }

    Size of(String subject) {
        return sizes.getOrDefault(subject, Size.NONE);
    }

    public long ofPrefix(String prefix) {
        return sizes.tailMap(prefix, true).entrySet().stream()
                .takeWhile(subject -> subject.getKey().startsWith(prefix))
                .mapToLong(subject -> subject.getValue().bytes())
                .sum();
    }

    /// Returns the largest subjects with their bytes, the largest first.
    public List<Map.Entry<String, Long>> largest(int count) {
        return sizes.entrySet().stream()
                .map(subject -> Map.entry(subject.getKey(), subject.getValue().bytes()))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(count)
                .toList();
    }
}

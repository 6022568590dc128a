package io.weirlog.cli.migrate;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The groups that were moved with a topic. It keeps a short hash of each name, because the topic's configs have little
/// room, and a name can be long.
record MovedGroups(Set<String> hashes) {
    /// Their hashes leave a quarter of the room of a topic with one partition to its other configs.
    static final int COUNT_MAX = 1_000;

    /// With 36 bits, another name matches one of [#COUNT_MAX] with a chance of 1 in 68 million.
    private static final int HASH_CHARS = 6;

    static MovedGroups of(Collection<String> names) {
        return new MovedGroups(names.stream().map(MovedGroups::hash).collect(Collectors.toSet()));
    }

    static MovedGroups parse(String text) {
        return new MovedGroups(
                Set.copyOf(Splitter.fixedLength(HASH_CHARS).omitEmptyStrings().splitToList(text)));
    }

    /// Returns empty if the groups are too many to store.
    Optional<String> text() {
        return hashes.size() > COUNT_MAX ? Optional.empty() : Optional.of(String.join("", new TreeSet<>(hashes)));
    }

    boolean contains(String name) {
        return hashes.contains(hash(name));
    }

    MovedGroups with(String name) {
        var more = new TreeSet<>(hashes);
        more.add(hash(name));
        return new MovedGroups(more);
    }

    private static String hash(String name) {
        var bytes = Hashing.sha256().hashString(name, StandardCharsets.UTF_8).asBytes();
        return Base64.getUrlEncoder().encodeToString(bytes).substring(0, HASH_CHARS);
    }
}

package io.weirlog.mirror.state;

import com.google.common.collect.Maps;
import io.weirlog.storage.v1.MirrorEntry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Entries to write or to remove, in order. Not thread-safe.
public final class Changes {
    private final Map<String, Optional<MirrorEntry>> byKey = new LinkedHashMap<>();

    public <T> Changes put(Kind<T> kind, T value) {
        return put(kind, "", value);
    }

    public <T> Changes put(Kind<T> kind, String name, T value) {
        byKey.put(
                kind.key(name),
                Optional.of(kind.writer().apply(MirrorEntry.newBuilder(), value).build()));
        return this;
    }

    public Changes remove(Kind<?> kind, String name) {
        byKey.put(kind.key(name), Optional.empty());
        return this;
    }

    public Changes removeAll(Kind<?> kind, MirrorState state) {
        state.all(kind).keySet().forEach(name -> remove(kind, name));
        return this;
    }

    /// Makes these the only entries of their kind, and writes only the differences.
    public <T> Changes replaceAll(Kind<T> kind, Map<String, T> wanted, MirrorState state) {
        var difference = Maps.difference(wanted, state.all(kind));
        difference.entriesOnlyOnRight().keySet().forEach(name -> remove(kind, name));
        difference.entriesOnlyOnLeft().forEach((name, value) -> put(kind, name, value));
        difference.entriesDiffering().forEach((name, values) -> put(kind, name, values.leftValue()));
        return this;
    }

    public boolean isEmpty() {
        return byKey.isEmpty();
    }

    Map<String, Optional<MirrorEntry>> byKey() {
        return byKey;
    }
}

package io.weirlog.server.schema;

import io.weirlog.common.Fork;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import java.util.List;
import java.util.Optional;

/// Empties a broker's cache when `__schemas` resumes with a log that may lack acknowledged records. Otherwise the
/// broker would serve lost schemas, and accept new records that name them.
public final class SchemaLosses implements MetadataListener {
    private final SchemaCache cache;
    private Optional<Lineage> known = Optional.empty();

    /// A log loses no committed record while this value stays.
    private record Lineage(TopicId topic, LeaderEpoch cleanSince, long skippedIndexes, List<Fork> cuts) {}

    public SchemaLosses(SchemaCache cache) {
        this.cache = cache;
    }

    @Override
    public void onSnapshot(MetadataImage image) {
        SchemaKind.TOPIC.in(image).ifPresent(topic -> {
            var partition = topic.partitions().getFirst();
            // The partition's first change records this epoch, even if that change loses nothing.
            var cleanSince = partition.cleanSince().orElse(partition.leaderEpoch());
            var now = Optional.of(new Lineage(
                    topic.id(),
                    cleanSince,
                    image.history().skipped(),
                    partition.lineage().cuts()));
            if (partition.leader().isPresent() && !now.equals(known)) {
                known = now;
                cache.clear();
            }
        });
    }

    @Override
    public void onEvents(MetadataImage image, List<MetadataEvent> events) {
        onSnapshot(image);
    }
}

package io.weirlog.mirror.state;

import io.weirlog.storage.v1.CheckpointReader;
import io.weirlog.storage.v1.MirrorCheckpoint;
import io.weirlog.storage.v1.MirrorCommits;
import io.weirlog.storage.v1.MirrorDelays;
import io.weirlog.storage.v1.MirrorEnds;
import io.weirlog.storage.v1.MirrorEntry;
import io.weirlog.storage.v1.MirrorHandover;
import io.weirlog.storage.v1.MirrorParcels;
import io.weirlog.storage.v1.MirrorPause;
import io.weirlog.storage.v1.MirrorProcess;
import io.weirlog.storage.v1.MirrorRole;
import io.weirlog.storage.v1.MirrorSchemas;
import io.weirlog.storage.v1.MirrorStaged;
import io.weirlog.storage.v1.MirroredTopic;
import java.util.function.BiFunction;
import java.util.function.Function;

/// A kind of entry. Its keys are `prefix/NAME`, and a kind with only one entry has the empty name.
public record Kind<T>(
        String prefix,
        Function<MirrorEntry, T> reader,
        BiFunction<MirrorEntry.Builder, T, MirrorEntry.Builder> writer) {

    public static final Kind<MirrorRole> ROLE = new Kind<>("role", MirrorEntry::getRole, MirrorEntry.Builder::setRole);
    public static final Kind<MirrorProcess> PROCESS =
            new Kind<>("process", MirrorEntry::getProcess, MirrorEntry.Builder::setProcess);
    public static final Kind<MirrorCheckpoint> CHECKPOINT =
            new Kind<>("checkpoint", MirrorEntry::getCheckpoint, MirrorEntry.Builder::setCheckpoint);
    public static final Kind<MirroredTopic> TOPIC =
            new Kind<>("topic", MirrorEntry::getTopic, MirrorEntry.Builder::setTopic);

    /// The ends of each topic in the last checkpoint that has included it.
    public static final Kind<MirrorEnds> ENDS = new Kind<>("ends", MirrorEntry::getEnds, MirrorEntry.Builder::setEnds);

    /// The ends of each topic at its last promotion. A demotion keeps them.
    public static final Kind<MirrorEnds> FORK = new Kind<>("fork", MirrorEntry::getEnds, MirrorEntry.Builder::setEnds);

    /// The ends of each topic before the gap of its last promotion, if that has left one.
    public static final Kind<MirrorEnds> GAP = new Kind<>("gap", MirrorEntry::getEnds, MirrorEntry.Builder::setEnds);

    /// The entries of [#TOPIC] that have own configs, with only those and the source's. A demotion keeps them, because
    /// the other site's mirror follows until its promotion.
    public static final Kind<MirroredTopic> OPTIONS =
            new Kind<>("options", MirrorEntry::getTopic, MirrorEntry.Builder::setTopic);

    /// The source's topics that `--skip-topic` leaves out. Each has only its id.
    public static final Kind<MirrorEnds> SKIPPED =
            new Kind<>("skipped", MirrorEntry::getEnds, MirrorEntry.Builder::setEnds);

    /// By the id of a topic that this cluster has deleted as a primary, the id of its copy in the source's trash.
    public static final Kind<MirrorEnds> TRASHED =
            new Kind<>("trashed", MirrorEntry::getEnds, MirrorEntry.Builder::setEnds);

    /// The source's queues, with the ids of this cluster's topics.
    public static final Kind<CheckpointReader> QUEUE =
            new Kind<>("queue", MirrorEntry::getQueue, MirrorEntry.Builder::setQueue);

    /// The source's groups that take part in transactions, with the ids of this cluster's topics.
    public static final Kind<CheckpointReader> GROUP =
            new Kind<>("group", MirrorEntry::getQueue, MirrorEntry.Builder::setQueue);

    /// The transactions of the last checkpoint, by the ids of the source's topics.
    public static final Kind<MirrorCommits> COMMITS =
            new Kind<>("commits", MirrorEntry::getCommits, MirrorEntry.Builder::setCommits);

    /// The offsets before which the promotion has aborted no transaction, for the topics in which it has aborted some.
    public static final Kind<MirrorEnds> ABORTED =
            new Kind<>("aborted", MirrorEntry::getEnds, MirrorEntry.Builder::setEnds);

    /// See [Staging].
    static final Kind<MirrorStaged> STAGED =
            new Kind<>("staged", MirrorEntry::getStaged, MirrorEntry.Builder::setStaged);

    public static final Kind<MirrorPause> PAUSE =
            new Kind<>("pause", MirrorEntry::getPause, MirrorEntry.Builder::setPause);
    public static final Kind<MirrorDelays> DELAYS =
            new Kind<>("delays", MirrorEntry::getDelays, MirrorEntry.Builder::setDelays);

    /// A [MirrorState] has these entries without their parcels, which [StateLog#parcels] reads.
    public static final Kind<MirrorParcels> PARCELS =
            new Kind<>("parcels", MirrorEntry::getParcels, MirrorEntry.Builder::setParcels);

    /// The ids of the parcels that the last failover has taken over, in entries like those of [#PARCELS].
    public static final Kind<MirrorParcels> TAKEN =
            new Kind<>("taken", MirrorEntry::getParcels, MirrorEntry.Builder::setParcels);

    /// How far a failback has come with each topic of the former primary.
    public static final Kind<MirrorHandover> HANDOVER =
            new Kind<>("handover", MirrorEntry::getHandover, MirrorEntry.Builder::setHandover);

    /// The source's registry at the last checkpoint.
    public static final Kind<MirrorSchemas> SCHEMAS =
            new Kind<>("schemas", MirrorEntry::getSchemas, MirrorEntry.Builder::setSchemas);

    /// This cluster's registry before its demotion.
    public static final Kind<MirrorSchemas> OWN_SCHEMAS =
            new Kind<>("own-schemas", MirrorEntry::getSchemas, MirrorEntry.Builder::setSchemas);

    String key(String name) {
        return prefix + "/" + name;
    }
}

package io.weirlog.mirror.readers;

import io.weirlog.mirror.core.CopiedTopic;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.backup.PackedReader;
import java.util.List;

/// Copies the positions of groups and queues. Its methods block.
public final class Readers {
    private Readers() {}

    /// Returns all groups and queues, or fails. A queue that only the source's demotion has paused counts as running.
    /// In a demoted source, it awaits the offsets of transactions that are ending.
    public static List<PackedReader> survey(Site source, MirrorState sourceState) {
        throw new UnsupportedOperationException();
    }

    /// Commits the groups' offsets in these topics, and stores the queues.
    ///
    /// @return the groups that were skipped, because they have members in the target
    public static List<String> store(Site target, StateLog log, List<PackedReader> readers, List<CopiedTopic> topics) {
        throw new UnsupportedOperationException();
    }
}

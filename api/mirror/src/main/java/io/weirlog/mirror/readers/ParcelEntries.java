package io.weirlog.mirror.readers;

import io.weirlog.common.ShellCommand;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.storage.v1.CopiedParcel;
import io.weirlog.storage.v1.MirrorDelays;
import io.weirlog.storage.v1.MirrorParcels;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/// The entries in which the state keeps the source's parcels.
///
/// ```
/// parcels/STEP/NUMBER   parcels from one step. The newest entry of a step grows until it is full
/// parcels/kept/NUMBER   parcels that a promotion has failed to put
/// delays/               how far the steps are read
/// delays/settled        the scan of the last checkpoint. The parcels before its cursors have left their steps
/// delays/topics         the topics of the parcels, for [ErasedParcels]
/// delays/put            how far the promotion has put the parcels
/// ```
///
/// The heap has an index of the entries, without their parcels. Entries get larger as they get more, so that the index
/// is full only with 10 to 20 GiB of parcels.
final class ParcelEntries {
    static final String SETTLED = "settled";
    static final String PUT = "put";

    /// This many entries are read at a time.
    static final int READS_MAX = 16;

    private static final int INDEX_BYTES_MAX = 8 << 20;
    private static final int INDEX_BYTES_PER_ENTRY = 256;
    private static final int ENTRY_BYTES_MIN = 16 << 10;
    private static final int ENTRIES_PER_DOUBLING = 2_048;
    private static final int DOUBLINGS_MAX = 6;

    private ParcelEntries() {}

    static MirrorDelays delays(MirrorState state, String name) {
        return state.get(Kind.DELAYS, name).orElse(MirrorDelays.getDefaultInstance());
    }

    /// @param number rises with each entry
    static String name(int step, long number) {
        return String.format(Locale.ROOT, "%02d/%019d", step, number);
    }

    static String keptName(long number) {
        return String.format(Locale.ROOT, "kept/%019d", number);
    }

    /// Returns the offset before which the entry's parcels had left their step at that scan.
    static long cursor(MirrorParcels entry, MirrorDelays scan) {
        int step = entry.getStep();
        return entry.hasSeries() && step < scan.getSeriesCount() && scan.getSeries(step) == entry.getSeries()
                ? scan.getSteps(step).getCursor()
                : 0;
    }

    /// Reads the parcels that were still in their step at that scan. It blocks.
    static List<CopiedParcel> waiting(StateLog log, String name, MirrorParcels entry, MirrorDelays scan) {
        long cursor = cursor(entry, scan);
        return entry.getEnd() <= cursor
                ? List.of()
                : log.parcels(name).stream()
                        .filter(one -> one.getOffset() >= cursor)
                        .toList();
    }

    /// Fails if the index is full. The scan that has filled it may have added some more entries.
    static void requireRoom(MirrorState state) {
        if (state.count(Kind.PARCELS) >= INDEX_BYTES_MAX / INDEX_BYTES_PER_ENTRY) {
            throw RestoreProblems.refused(
                    "the standby has no room for more delayed jobs. Leave some of their topics out"
                            + " with --skip-topic, and then run in the standby `"
                            + ShellCommand.format("weirlog topic delete %s", MirrorState.TOPIC)
                            + "` and `weirlog mirror demote`");
        }
    }

    /// Returns the entries for these parcels.
    static List<MirrorParcels.Builder> split(MirrorState state, int step, List<CopiedParcel> parcels) {
        return chunks(parcels, CopiedParcel::getSerializedSize, bytesMax(state)).stream()
                .map(some -> entry(step, some).setFull(isFull(state, some)))
                .toList();
    }

    static boolean isFull(MirrorState state, List<CopiedParcel> parcels) {
        return parcels.stream().mapToLong(CopiedParcel::getSerializedSize).sum() >= bytesMax(state);
    }

    private static int bytesMax(MirrorState state) {
        return ENTRY_BYTES_MIN << Math.min(state.count(Kind.PARCELS) / ENTRIES_PER_DOUBLING, DOUBLINGS_MAX);
    }

    /// @param parcels at least one
    static MirrorParcels.Builder entry(int step, List<CopiedParcel> parcels) {
        var offsets = parcels.stream().mapToLong(CopiedParcel::getOffset).summaryStatistics();
        return MirrorParcels.newBuilder()
                .setStep(step)
                .setStart(offsets.getMin())
                .setEnd(offsets.getMax() + 1)
                .setRecordCount(parcels.stream()
                        .mapToLong(one -> one.getParcel().getRecordCount())
                        .sum())
                .addAllParcels(parcels);
    }

    /// Splits a list into parts that keep a limit, except for single items that exceed it.
    static <T> List<List<T>> chunks(List<T> items, ToLongFunction<T> bytes, long bytesMax) {
        var chunks = new ArrayList<List<T>>();
        for (int from = 0, to; from < items.size(); from = to) {
            long sum = bytes.applyAsLong(items.get(from));
            for (to = from + 1; to < items.size(); to++) {
                sum += bytes.applyAsLong(items.get(to));
                if (sum > bytesMax) {
                    break;
                }
            }
            chunks.add(items.subList(from, to));
        }
        return chunks;
    }
}

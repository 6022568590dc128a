package io.weirlog.mirror.readers;

import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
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
/// parcels/STEP/NUMBER   about 16 KiB of parcels from one step. The newest entry of a step grows until it is full
/// delays/               how far the steps are read
/// delays/settled        the scan of the last checkpoint. The parcels before its cursors have left their steps
/// delays/put            how far the promotion has put the parcels
/// ```
final class ParcelEntries {
    static final String SETTLED = "settled";
    static final String PUT = "put";

    /// This many entries are read at a time.
    static final int READS_MAX = 16;

    private static final int ENTRY_BYTES = 16 << 10;

    private ParcelEntries() {}

    static MirrorDelays delays(MirrorState state, String name) {
        return state.get(Kind.DELAYS, name).orElse(MirrorDelays.getDefaultInstance());
    }

    /// @param number rises with each entry
    static String name(int step, long number) {
        return String.format(Locale.ROOT, "%02d/%019d", step, number);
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

    static List<List<CopiedParcel>> split(List<CopiedParcel> parcels) {
        return chunks(parcels, CopiedParcel::getSerializedSize, ENTRY_BYTES);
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
                .setFull(parcels.stream()
                                .mapToLong(CopiedParcel::getSerializedSize)
                                .sum()
                        >= ENTRY_BYTES)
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

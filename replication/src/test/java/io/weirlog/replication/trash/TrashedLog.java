package io.weirlog.replication.trash;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CompactionMemory;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.LogConfig;
import io.weirlog.log.LogHints;
import io.weirlog.log.OwnerThread;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.memory.HeapAccount;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordReader;
import io.weirlog.record.TransactionMarker;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.execution.ReplicationClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// One log with a trash, on the caller's thread. Each record has its offset in its value.
final class TrashedLog implements ReplicationClock {
    static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);
    static final PartitionIdentity IDENTITY = new PartitionIdentity("orders", ID);
    static final LeaderEpoch EPOCH = new LeaderEpoch(3);
    static final long DAY = 24 * 60 * 60 * 1000;
    static final Path ROOT = Path.of("/data");
    static final TrashPolicy.Live UNLIMITED = new TrashPolicy.Live(OptionalLong.empty(), OptionalLong.empty(), false);
    static final TrashPolicy.Deleted DELETED = new TrashPolicy.Deleted(_ -> EPOCH);

    private static final Pattern VALUE = Pattern.compile("<record (\\d+)>");

    final Storage storage;
    final Path root;
    final Trash trash;
    final TrashUpkeep upkeep;
    final Holdings holdings;
    final HeapAccount account = new HeapAccount(128 << 20, 100, Runnable::run);
    final LogConfig.Builder config = LogConfig.builder().segmentIndexBytes(1024);
    long nowMillis = System.currentTimeMillis();
    boolean leads = true;
    private final Map<Long, Integer> sequences = new HashMap<>();
    private @Nullable PartitionLog log;

    TrashedLog(Storage storage, Path root, Path... more) throws IOException {
        this.storage = storage;
        this.root = root;
        var roots = new ArrayList<>(List.of(root));
        roots.addAll(List.of(more));
        var directories = DataDirectories.scan(
                storage, roots.stream().map(DataDirectory::of).toList(), AbsentDirectories.NONE);
        storage.syncDirectory(root.resolve("..").normalize());
        this.trash = new Trash(storage, directories, this);
        this.upkeep = new TrashUpkeep(trash, root);
        this.holdings = new Holdings(trash, _ -> Optional.ofNullable(log));
        follow(UNLIMITED, 0);
    }

    /// Returns a log of 30 records, in batches of two and segments of ten.
    static TrashedLog ofThreeSegments(Storage storage) throws IOException {
        var created = new TrashedLog(storage, ROOT).open();
        created.fill(3);
        return created;
    }

    /// Returns a topic without limits of retention.
    static TrashPolicy.Live live(
            boolean byQueue, TrashPolicy.Configs configs, boolean isRepartition, Map<Integer, ArchiveHead> heads) {
        return new TrashPolicy.Live(
                OptionalLong.empty(), OptionalLong.empty(), byQueue, configs, false, isRepartition, heads);
    }

    static List<Long> offsets(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    void fill(int segments) throws IOException {
        for (var segment = 0; segment < segments; segment++) {
            log().roll();
            for (var batch = 0; batch < 5; batch++) {
                append(nowMillis, -1);
            }
        }
        log().sync();
    }

    @Override
    public long nanoTime() {
        return nowMillis * 1_000_000;
    }

    @Override
    public long wallMillis() {
        return nowMillis;
    }

    void follow(TrashPolicy.Topic topic, long erasedBefore) {
        trash.follow(new TrashPolicy(DAY, false, Map.of(ID, new Offset(erasedBefore)), Set.of(), _ -> topic));
    }

    TrashedLog open() throws IOException {
        return open(root);
    }

    /// Files that leave the log stay for ever, as with a long `file.delete.delay.ms`.
    TrashedLog open(Path folder) throws IOException {
        var directory = folder.resolve(IDENTITY.directoryName());
        DelayedTasks never = (_, _) -> {};
        var hints = LogHints.NONE.withTrash(trash.of(ID, directory, () -> leads));
        log = PartitionLog.open(new EvictingStorage(storage, trash), directory, IDENTITY, config.build(), never, hints);
        log.beginEpoch(EPOCH);
        return this;
    }

    PartitionLog log() {
        return Optional.ofNullable(log).orElseThrow();
    }

    /// Appends two records.
    ///
    /// @param producer negative outside a transaction
    void append(long timestampMillis, long producer) throws IOException {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        if (producer >= 0) {
            builder.producer(producer, (short) 0, sequences.merge(producer, 2, Integer::sum) - 2);
            builder.transactional();
        }
        for (var i = 0; i < 2; i++) {
            var value = "<record " + (log().logEndOffset().value() + i) + ">";
            builder.append(timestampMillis, null, value.getBytes(ISO_8859_1), List.of());
        }
        log().append(List.of(builder.build()), EPOCH, nowMillis);
    }

    void end(long producer, TransactionMarker.Outcome outcome) throws IOException {
        var marker = new TransactionMarker(producer, (short) 0, outcome, 0);
        log().append(List.of(marker.encode(nowMillis)), EPOCH, nowMillis);
    }

    void compactAt(long millis) throws IOException, InterruptedException {
        var memory = new CompactionMemory(1 << 16, 0.5, 1, 1);
        log().compaction().clean(OwnerThread.Step::run, memory, _ -> {}, log().logEndOffset(), millis);
    }

    void deleteBefore(long offset) throws IOException {
        log().deleteRecordsBefore(new Offset(offset));
    }

    /// Deletes the log, which the trash keeps if the policy says that its topic is deleted.
    void deleteLog() throws IOException {
        var end = log().logEndOffset();
        var isDurable = log().syncedOffset().equals(end);
        var replica = new Trash.Replica(end, Optional.of(EPOCH), OptionalLong.of(end.value()), isDurable);
        log().deleteUnless(directory -> trash.keep(directory, IDENTITY, replica));
        log = null;
    }

    /// Does what the broker does in the background once the metadata have erased records.
    void erase(long before) throws IOException, InterruptedException {
        upkeep.expire();
        for (var run = 0; run < 2 && log != null; run++) {
            log.erasure().run(new Offset(before), OwnerThread.Step::run, _ -> true);
        }
        upkeep.erasures(account.work(), _ -> true).forEach(Runnable::run);
        upkeep.expire();
    }

    /// Returns the held ranges, such as `0-10`.
    List<String> held() {
        return ranges().stream().map(range -> range.start() + "-" + range.end()).toList();
    }

    List<Holdings.Range> ranges() {
        return holdings.of(ID).map(Holdings.Holding::ranges).orElse(List.of());
    }

    /// Reads all held ranges, a batch at a time, and returns the offsets that the records' values name.
    List<Long> read() throws Exception {
        var offsets = new ArrayList<Long>();
        for (var range : ranges()) {
            for (var at = range.start(); at < range.end(); ) {
                var read = holdings.read(ID, at, range.end(), 1, OptionalLong.empty());
                for (var batch : read.batches()) {
                    var records = RecordReader.open(RecordBatch.of(batch), 1 << 20);
                    var named = namedIn(batch).iterator();
                    while (records.next()) {
                        var offset = named.next();
                        if (records.offset() >= at && records.offset() < range.end()) {
                            offsets.add(offset);
                        }
                    }
                }
                at = read.nextOffset();
            }
        }
        return offsets;
    }

    private static List<Long> namedIn(ByteBuffer bytes) {
        return VALUE.matcher(ISO_8859_1.decode(bytes.duplicate()))
                .results()
                .map(match -> Long.valueOf(match.group(1)))
                .toList();
    }

    /// Searches all files of the disk for records, and returns their offsets.
    List<Long> onDisk() throws IOException {
        var offsets = new ArrayList<Long>();
        search((FaultyStorage) storage, root, offsets);
        return offsets.stream().distinct().sorted().toList();
    }

    private static void search(FaultyStorage disk, Path directory, List<Long> offsets) throws IOException {
        var files = disk.files(directory);
        for (var name : disk.list(directory)) {
            var entry = directory.resolve(name);
            if (files.contains(entry)) {
                offsets.addAll(namedIn(ByteBuffer.wrap(disk.content(entry))));
            } else {
                search(disk, entry, offsets);
            }
        }
    }
}

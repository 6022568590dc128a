package io.weirlog.server.partition;

import com.google.protobuf.ByteString;
import io.weirlog.log.BatchCheckResult.WrongRecord;
import io.weirlog.record.RecordReader;
import io.weirlog.v1.Record;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Collects the schema ids that the records of one batch name. A key or a value names one with the byte 0 and four
/// bytes, the highest first. Tombstones are left out, so that every key can be deleted.
///
/// One thread adds the records. Others may read the result afterwards.
public final class NamedSchemas {
    static final int IDS_MAX = 1_000;
    private static final int PREFIX_BYTES = 5;

    private final @Nullable Field keys;
    private final @Nullable Field values;
    private int index;
    private @Nullable WrongRecord malformed;

    /// The subjects in which a topic's records must have their ids. At least one is present.
    public record Demand(Optional<String> keySubject, Optional<String> valueSubject) {
        static Optional<Demand> of(String topic, boolean keys, boolean values) {
            return keys || values
                    ? Optional.of(new Demand(
                            keys ? Optional.of(topic + "-key") : Optional.empty(),
                            values ? Optional.of(topic + "-value") : Optional.empty()))
                    : Optional.empty();
        }
    }

    NamedSchemas(Demand demand) {
        keys = demand.keySubject().map(subject -> new Field("key", subject)).orElse(null);
        values = demand.valueSubject()
                .map(subject -> new Field("value", subject))
                .orElse(null);
    }

    /// Adds the reader's current record.
    void add(RecordReader record) {
        if (record.hasValue() && malformed == null) {
            if (keys != null && record.hasKey()) {
                keys.read(record, record.keyPosition(), record.keyBytes());
            }
            if (values != null) {
                values.read(record, record.valuePosition(), record.valueBytes());
            }
        }
        index++;
    }

    public NamedSchemas addAll(List<Record> records) {
        for (var record : records) {
            if (record.hasValue() && malformed == null) {
                if (keys != null && record.hasKey()) {
                    keys.read(record.getKey());
                }
                if (values != null) {
                    values.read(record.getValue());
                }
            }
            index++;
        }
        return this;
    }

    /// Returns the first record that is wrong whatever the registry holds.
    Optional<WrongRecord> malformed() {
        return Optional.ofNullable(malformed);
    }

    /// Returns the fields that name any id.
    List<Field> fields() {
        var fields = new ArrayList<Field>(2);
        if (keys != null && keys.count > 0) {
            fields.add(keys);
        }
        if (values != null && values.count > 0) {
            fields.add(values);
        }
        return fields;
    }

    /// The distinct ids of the keys, or those of the values.
    final class Field {
        private final String name;
        private final String subject;
        /// Ascending.
        private int[] ids = new int[1];
        /// The index of the first record with each id.
        private int[] firsts = new int[1];

        private int count;
        private int latest;

        private Field(String name, String subject) {
            this.name = name;
            this.subject = subject;
        }

        private void read(RecordReader record, int position, int bytes) {
            var unpacked = record.unpacked();
            if (bytes >= PREFIX_BYTES && unpacked.get(position) == 0) {
                note(unpacked.getInt(position + 1));
            } else {
                lacksId();
            }
        }

        private void read(ByteString bytes) {
            if (bytes.size() >= PREFIX_BYTES && bytes.byteAt(0) == 0) {
                int id = 0;
                for (int at = 1; at < PREFIX_BYTES; at++) {
                    id = (id << Byte.SIZE) | Byte.toUnsignedInt(bytes.byteAt(at));
                }
                note(id);
            } else {
                lacksId();
            }
        }

        private void note(int id) {
            if (id != latest || count == 0) {
                latest = id;
                int found = Arrays.binarySearch(ids, 0, count, id);
                if (found < 0) {
                    insert(-found - 1, id);
                }
            }
        }

        private void insert(int at, int id) {
            if (count == IDS_MAX) {
                malformed = wrong(index, "exceeds the limit of " + IDS_MAX + " different schema ids in one batch");
                return;
            }
            if (count == ids.length) {
                ids = Arrays.copyOf(ids, 2 * count);
                firsts = Arrays.copyOf(firsts, 2 * count);
            }
            System.arraycopy(ids, at, ids, at + 1, count - at);
            System.arraycopy(firsts, at, firsts, at + 1, count - at);
            ids[at] = id;
            firsts[at] = index;
            count++;
        }

        private void lacksId() {
            malformed = wrong(index, "does not begin with the byte 0 and a schema id of 4 bytes");
        }

        private WrongRecord wrong(int record, String what) {
            return new WrongRecord(
                    record, "the " + name + " of record " + record + " " + what + " (" + name + ".schema.required)");
        }

        String subject() {
            return subject;
        }

        int[] ids() {
            return Arrays.copyOf(ids, count);
        }

        /// Adds the first record of each id that is not registered.
        void findWrong(IntPredicate registered, List<WrongRecord> found) {
            for (int i = 0; i < count; i++) {
                if (!registered.test(ids[i])) {
                    found.add(wrong(
                            firsts[i],
                            "has the schema id " + ids[i] + ", which is not registered for '" + subject + "'"));
                }
            }
        }
    }
}

package io.weirlog.metadata.ratis;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Crc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/// A file of the Raft log, read without a running Raft. Integers are big-endian:
///
/// ```
/// +----------+--------+--------------+---------+--------+-----+--------------------+
/// | RaftLog1 | length | LogEntryProto| CRC-32C | length | ... | zeros: preallocated|
/// | 8 bytes  | varint |              | 4 bytes |        |     |                    |
/// +----------+--------+--------------+---------+--------+-----+--------------------+
///            |<- what the CRC covers>|
/// ```
///
/// @param entries the intact entries before any damage, in index order
/// @param end the position after the last of them
/// @param damage the bytes from `end` on, if they are neither an entry nor zeros
public record RaftLogFile(Path file, List<Entry> entries, long end, Optional<Damage> damage) {
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CRC_BYTES = Integer.BYTES;
    private static final int VARINT_BYTES_MAX = 5;

    /// The protobuf tag of the term, with which every entry begins. Checking it first saves checksums over garbage.
    private static final byte TAG_OF_TERM = 0x08;

    public RaftLogFile {
        entries = List.copyOf(entries);
    }

    public sealed interface Entry {
        long index();

        long term();

        /// @param bytes a command, encoded; read-only
        record Command(long index, long term, ByteBuffer bytes) implements Entry {}

        /// @param voters the voters from this entry on
        /// @param leaving the old voter set, which also votes while the change is in progress (joint consensus)
        /// @param addresses where each of the voters is reached
        record Voters(
                long index, long term, List<BrokerId> voters, List<BrokerId> leaving, Map<BrokerId, String> addresses)
                implements Entry {
            /// Leaving voters are still needed for a majority.
            public boolean isSole() {
                return voters.size() == 1 && leaving.isEmpty();
            }
        }

        /// @param commitEnd one past an entry that was committed when this one was written
        record CommitNote(long index, long term, long commitEnd) implements Entry {}
    }

    /// @param bytes the length from `position` to the last byte that is not zero
    /// @param entriesBehind the number of intact entries after the damage; if there are any, it is not a torn write
    /// @param isUnfinished whether the bytes are the beginning of one entry, and end before its checksum begins
    public record Damage(long position, long bytes, String problem, int entriesBehind, boolean isUnfinished) {}

    /// Whether this is the open segment, to which Ratis appends.
    public boolean isOpen() {
        return String.valueOf(file.getFileName()).startsWith(RaftLogNames.OPEN);
    }

    /// Returns the index of a segment's first entry, parsed from its file name.
    public static long firstIndex(Path file) {
        return RaftLogNames.firstIndexOf(String.valueOf(file.getFileName()));
    }

    public static RaftLogFile read(Path file) throws IOException {
        byte[] data = Files.readAllBytes(file);
        int used = lengthWithoutZeros(data);
        if (used == 0) {
            return new RaftLogFile(file, List.of(), 0, Optional.empty());
        }
        if (!Arrays.equals(Arrays.copyOf(data, HEADER.length), HEADER)) {
            return new RaftLogFile(
                    file, List.of(), 0, Optional.of(new Damage(0, used, "no header of a log file", 0, false)));
        }
        var entries = new ArrayList<Entry>();
        var bytes = ByteBuffer.wrap(data).position(HEADER.length);
        while (bytes.position() < used) {
            int position = bytes.position();
            var entry = next(data, bytes);
            if (entry == null) {
                var damage = new Damage(
                        position,
                        used - position,
                        "entry %s is not whole".formatted(nextIndex(file, entries)),
                        entriesBehind(data, position + 1, used),
                        isUnfinished(data, position, used));
                return new RaftLogFile(file, entries, position, Optional.of(damage));
            }
            entries.add(entry);
        }
        return new RaftLogFile(file, entries, bytes.position(), Optional.empty());
    }

    /// Ratis takes an entry whose length reaches beyond the open segment for a torn one, and drops all from there on.
    ///
    /// @param current Ratis' directory of the log, which need not exist
    static void requireNoEntriesBehindDamage(Path current) throws IOException {
        if (!Files.isDirectory(current)) {
            return;
        }
        try (var files = Files.newDirectoryStream(current, RaftLogNames.OPEN + "*")) {
            for (var file : files) {
                var damage = RaftLogNames.isName(String.valueOf(file.getFileName()))
                        ? read(file).damage().filter(found -> found.entriesBehind() > 0)
                        : Optional.<Damage>empty();
                if (damage.isPresent()) {
                    throw new DamagedStateException(file + ": " + damage.get().problem(), null);
                }
            }
        }
    }

    private static long nextIndex(Path file, List<Entry> entries) {
        return entries.isEmpty() ? firstIndex(file) : entries.getLast().index() + 1;
    }

    private static int lengthWithoutZeros(byte[] bytes) {
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == 0) {
            length--;
        }
        return length;
    }

    /// Reads the next entry, or returns null if it is invalid. A CRC may end in zeros, so the last entry may extend
    /// beyond the file's last non-zero byte.
    private static @Nullable Entry next(byte[] data, ByteBuffer bytes) {
        int start = bytes.position();
        int length = 0;
        int shift = 0;
        while (true) {
            if (!bytes.hasRemaining() || shift == 7 * VARINT_BYTES_MAX) {
                return null;
            }
            byte piece = bytes.get();
            length |= (piece & 0x7f) << shift;
            shift += 7;
            if (piece >= 0) {
                break;
            }
        }
        int body = bytes.position();
        if (length <= 0 || length > bytes.remaining() - CRC_BYTES || bytes.get(body) != TAG_OF_TERM) {
            return null;
        }
        if (Crc.of(data, start, body + length) != bytes.getInt(body + length)) {
            return null;
        }
        bytes.position(body + length + CRC_BYTES);
        try {
            return entry(LogEntryProto.parser().parseFrom(data, body, length));
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static boolean isUnfinished(byte[] data, int start, int used) {
        long length = 0;
        int body = start;
        for (byte piece = -1; piece < 0 && body < used; body++) {
            if (body - start == VARINT_BYTES_MAX) {
                return false;
            }
            piece = data[body];
            length |= (long) (piece & 0x7f) << (7 * (body - start));
        }
        return body + length >= used
                && (body == used || data[body] == TAG_OF_TERM)
                && !hasWrongLength(data, start, used);
    }

    /// A whole entry looks unfinished if damage has made its length too large. Its checksum then fits the length that
    /// the last used byte implies. The checksum may end in zeros.
    private static boolean hasWrongLength(byte[] data, int start, int used) {
        for (int end = used; end <= Math.min(used + CRC_BYTES, data.length); end++) {
            var entry = Arrays.copyOfRange(data, start, end);
            for (int width = 1; width <= VARINT_BYTES_MAX && width + CRC_BYTES < entry.length; width++) {
                int length = entry.length - width - CRC_BYTES;
                for (int piece = 0; piece < width; piece++) {
                    entry[piece] = (byte) (((length >>> (7 * piece)) & 0x7f) | (piece < width - 1 ? 0x80 : 0));
                }
                if (next(entry, ByteBuffer.wrap(entry)) != null) {
                    return true;
                }
            }
        }
        return false;
    }

    private static int entriesBehind(byte[] data, int from, int to) {
        var bytes = ByteBuffer.wrap(data);
        int found = 0;
        int position = from;
        while (position < to) {
            bytes.position(position);
            boolean whole = next(data, bytes) != null;
            found += whole ? 1 : 0;
            position = whole ? bytes.position() : position + 1;
        }
        return found;
    }

    private static Entry entry(LogEntryProto entry) {
        return switch (entry.getLogEntryBodyCase()) {
            case STATEMACHINELOGENTRY ->
                new Entry.Command(
                        entry.getIndex(),
                        entry.getTerm(),
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            case CONFIGURATIONENTRY -> {
                var configuration = entry.getConfigurationEntry();
                yield new Entry.Voters(
                        entry.getIndex(),
                        entry.getTerm(),
                        ids(configuration.getPeersList()),
                        ids(configuration.getOldPeersList()),
                        configuration.getPeersList().stream()
                                .collect(Collectors.toMap(RaftLogFile::id, RaftPeerProto::getAddress)));
            }
            case METADATAENTRY ->
                new Entry.CommitNote(
                        entry.getIndex(),
                        entry.getTerm(),
                        entry.getMetadataEntry().getCommitIndex() + 1);
            case LOGENTRYBODY_NOT_SET -> new Entry.CommitNote(entry.getIndex(), entry.getTerm(), 0);
        };
    }

    private static List<BrokerId> ids(List<RaftPeerProto> peers) {
        return peers.stream().map(RaftLogFile::id).sorted().toList();
    }

    private static BrokerId id(RaftPeerProto peer) {
        return new BrokerId(Integer.parseInt(peer.getId().toStringUtf8()));
    }

    /// Appends the single-voter configuration `sole`, and then `command` if present. A crash leaves both or neither.
    ///
    /// @param current Ratis' directory of the log
    /// @param last the file of the last entry, if it is still written to; otherwise a new one begins
    /// @param sole the entry, which names one voter
    public static void appendSoleVoter(
            Path current, Optional<RaftLogFile> last, Entry.Voters sole, Optional<byte[]> command) throws IOException {
        long index = sole.index();
        var voters = RaftConfigurationProto.newBuilder();
        sole.addresses()
                .forEach((voter, address) -> voters.addPeers(RaftPeerProto.newBuilder()
                        .setId(ByteString.copyFromUtf8(voter.toString()))
                        .setAddress(address)));
        var content = new ByteArrayOutputStream();
        if (last.isPresent() && last.get().end() > 0) {
            content.write(
                    Files.readAllBytes(last.get().file()), 0, (int) last.get().end());
        } else {
            content.writeBytes(HEADER);
        }
        var entry = LogEntryProto.newBuilder().setTerm(sole.term());
        frame(entry.setIndex(index).setConfigurationEntry(voters).build(), content);
        if (command.isPresent()) {
            var body = StateMachineLogEntryProto.newBuilder()
                    .setClientId(ClientId.randomId().toByteString())
                    .setLogData(ByteString.copyFrom(command.get()));
            frame(entry.setIndex(index + 1).setStateMachineLogEntry(body).build(), content);
        }
        var file = last.map(RaftLogFile::file).orElseGet(() -> current.resolve(RaftLogNames.OPEN + index));
        FormerWrites.write(file, content.toByteArray());
    }

    private static void frame(LogEntryProto entry, ByteArrayOutputStream content) throws IOException {
        var framed = new ByteArrayOutputStream();
        entry.writeDelimitedTo(framed);
        int crc = Crc.of(framed.toByteArray(), 0, framed.size());
        framed.writeTo(content);
        content.writeBytes(ByteBuffer.allocate(CRC_BYTES).putInt(crc).array());
    }

    /// Returns the voters in Ratis' configuration file, which outlasts purged log entries. Empty if the file is
    /// missing.
    public static Optional<Entry.Voters> keptVoters(Path directory) throws IOException {
        var file = directory.resolve("raft-meta.conf");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        return entry(LogEntryProto.parseFrom(Files.readAllBytes(file))) instanceof Entry.Voters voters
                ? Optional.of(voters)
                : Optional.empty();
    }
}

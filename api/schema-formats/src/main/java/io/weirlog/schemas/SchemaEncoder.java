package io.weirlog.schemas;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Encodes keys or values from JSON, and frames them as the registry's serializers do. One thread uses it.
///
/// ```
/// 0 | the schema's id: 4 bytes, big-endian | payload
/// ```
public final class SchemaEncoder {
    public static final byte MAGIC = 0;
    public static final int PREFIX_BYTES = 1 + Integer.BYTES;

    private final int id;
    private final ParsedSchema schema;
    private final Optional<String> message;
    private final boolean skipsPatterns;
    /// A leniency is added when the first record needs it, so that this record gets a note.
    private final Set<Leniency> allowed = EnumSet.noneOf(Leniency.class);

    /// @param doubts explains each leniency that no earlier record has needed
    public record Encoded(ByteBuffer bytes, Map<Leniency, String> doubts) {}

    /// @param message the name of a Protobuf message, by default the file's first
    public SchemaEncoder(int id, ParsedSchema schema, Optional<String> message, boolean skipsPatterns) {
        this.id = id;
        this.schema = schema;
        this.message = message;
        this.skipsPatterns = skipsPatterns;
    }

    /// @param column empty if one cell is the whole key or value
    public Set<CellKind> cellKinds(Optional<String> column) {
        return schema.cellKinds(column, message);
    }

    public Encoded encode(String json) throws SchemaException {
        try {
            var payload = schema.encode(json, message, allowed);
            var bytes = ByteBuffer.allocate(PREFIX_BYTES + payload.length);
            return new Encoded(bytes.put(MAGIC).putInt(id).put(payload).flip(), new EnumMap<>(Leniency.class));
        } catch (SchemaException e) {
            var leniency = e.remedy()
                    .filter(one -> !allowed.contains(one) && (skipsPatterns || one != Leniency.SKIP_PATTERNS))
                    .orElseThrow(() -> e);
            var done = switch (leniency) {
                case ROUND_FRACTIONS -> "Such fractions are rounded";
                case SKIP_PATTERNS -> "Such patterns are skipped";
            };
            allowed.add(leniency);
            var encoded = encode(json);
            encoded.doubts.put(leniency, e.getMessage() + ". " + done);
            return encoded;
        }
    }
}

package io.weirlog.coordinator.schemas;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/// Identifies schemas by their content.
final class Fingerprints {
    private static final int GUID_BYTES = 16;

    private Fingerprints() {}

    /// Covers the ids of the references too, because a version that was permanently deleted can get another schema.
    /// The order of the references has no effect. The layout can never change.
    static ByteString of(Definition schema, List<Integer> referenceIds) {
        var digest = sha256();
        add(digest, schema.type().name());
        add(digest, schema.text());
        IntStream.range(0, referenceIds.size())
                .boxed()
                .sorted(Comparator.comparing(i -> schema.references().get(i).name()))
                .forEachOrdered(i -> {
                    add(digest, schema.references().get(i).name());
                    add(digest, schema.references().get(i).target().subject());
                    add(digest, schema.references().get(i).target().version());
                    add(digest, referenceIds.get(i));
                });
        schema.metadata().filter(metadata -> !metadata.isEmpty()).ifPresent(metadata -> add(digest, metadata));
        return ByteString.copyFrom(digest.digest());
    }

    /// Begins with a number that is no string's length, so no reference has the same bytes.
    private static void add(MessageDigest digest, Metadata metadata) {
        add(digest, -1);
        add(digest, metadata.properties().size());
        metadata.properties().forEach((name, value) -> {
            add(digest, name);
            add(digest, value);
        });
        metadata.tags().forEach((path, names) -> {
            add(digest, path);
            add(digest, names.size());
            names.forEach(name -> add(digest, name));
        });
    }

    static String guid(ByteString fingerprint) {
        var bytes = fingerprint.asReadOnlyByteBuffer();
        return new UUID(bytes.getLong(), bytes.getLong()).toString();
    }

    /// Returns the bytes with which the fingerprint of that GUID begins.
    static ByteString prefix(String guid) {
        var digits = guid.replace("-", "");
        if (digits.length() != 2 * GUID_BYTES || !digits.chars().allMatch(HexFormat::isHexDigit)) {
            throw SchemaRefusal.unknownSchema("GUID, which is no UUID");
        }
        return ByteString.copyFrom(HexFormat.of().parseHex(digits));
    }

    private static void add(MessageDigest digest, String text) {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        add(digest, bytes.length);
        digest.update(bytes);
    }

    private static void add(MessageDigest digest, int number) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}

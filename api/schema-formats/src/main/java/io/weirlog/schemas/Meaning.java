package io.weirlog.schemas;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;

/// The digests of a schema with its references, which stay the same however a client prints it. They are never stored,
/// so any release may change them.
///
/// @param content all declarations, with their documentation and options
/// @param textIndexes the positions of Protobuf's messages for a client that counts those of the text
/// @param descriptorIndexes their positions for a client that counts the entries of maps too
public record Meaning(String content, String textIndexes, String descriptorIndexes) {
    /// Returns the meaning of a schema whose records have no message indexes.
    public static Meaning of(SchemaFormat format, List<String> parts) {
        return new Meaning(format + digest(parts), "", "");
    }

    public static String digest(List<String> parts) {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            for (var part : parts) {
                var bytes = part.getBytes(StandardCharsets.UTF_8);
                digest.update((bytes.length + ":").getBytes(StandardCharsets.UTF_8));
                digest.update(bytes);
            }
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}

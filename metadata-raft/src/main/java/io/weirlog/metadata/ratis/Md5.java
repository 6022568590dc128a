package io.weirlog.metadata.ratis;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.apache.ratis.io.MD5Hash;

/// Computes the MD5 with which Ratis verifies a transferred snapshot. The snapshot file also has its own checksum.
final class Md5 {
    private Md5() {}

    static MD5Hash of(byte[] bytes) {
        try {
            return MD5Hash.newInstance(MessageDigest.getInstance("MD5").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has MD5", e);
        }
    }
}

package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.SecretBytes;
import io.weirlog.metadata.core.MetadataLimits;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TokenEvictionTest {
    private static final Instant NOW = Instant.parse("2026-12-24T18:00:00Z");

    private static AccessToken token(int number, long secondsLeft) {
        var hash = ByteBuffer.allocate(AccessToken.HASH_BYTES).putInt(number).array();
        return new AccessToken("ci", SecretBytes.of(hash), NOW.plusSeconds(secondsLeft), "");
    }

    private static AccessImage with(AccessImage image, AccessToken token) {
        return image.evolve(new AccessEvent.TokenCreated(token));
    }

    @Test
    void theTokenThatExpiredFirstGoesOnceRoomIsScarce() {
        var oldest = token(1, -2);
        var image = with(with(AccessImage.EMPTY, token(0, 0)), oldest);
        assertEquals(Optional.empty(), TokenEviction.inTheWay(image, NOW));
        for (int number = 2; number < MetadataLimits.TOKENS_MAX; number++) {
            image = with(image, token(number, 1));
        }
        assertEquals(Optional.of(oldest), TokenEviction.inTheWay(image, NOW));
        var withoutExpired = image.evolve(new AccessEvent.TokenRevoked(oldest.id()))
                .evolve(new AccessEvent.TokenRevoked(token(0, 0).id()));
        assertEquals(Optional.empty(), TokenEviction.inTheWay(withoutExpired, NOW));
    }
}

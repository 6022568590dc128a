package io.weirlog.metadata.image;

import io.weirlog.common.BrokerId;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;

/// A node setting that was changed at run time. The metadata store it as text, and do not know the keys.
///
/// @param node empty for the whole cluster
/// @param expiryMillis the expiry time in epoch milliseconds; empty for a permanent value. A key can have one value of
///     each kind, so that the permanent one applies again when the temporary one expires
public record SettingImage(Optional<BrokerId> node, String key, String value, OptionalLong expiryMillis) {
    /// The order in the metadata. Of two values for one key, the later one overrides the earlier one.
    public static final Comparator<SettingImage> ORDER = Comparator.<SettingImage, Boolean>comparing(
                    one -> one.node.isPresent())
            .thenComparing(one -> one.node.map(BrokerId::value).orElse(0))
            .thenComparing(SettingImage::key)
            .thenComparing(SettingImage::isTemporary);

    public boolean isTemporary() {
        return expiryMillis.isPresent();
    }

    public boolean isExpired(long nowMillis) {
        return isTemporary() && expiryMillis.getAsLong() <= nowMillis;
    }

    public boolean appliesTo(BrokerId id) {
        return node.map(id::equals).orElse(true);
    }
}

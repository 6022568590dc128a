package io.weirlog.log;

/// The memory and the hash key for one cleaning's offset map.
///
/// @param bytes the map's maximum size; keys that do not fit are left to the next cleaning
/// @param loadFactor the share of slots that may be used; a higher one makes lookups slower
/// @param secret0 half of the 128-bit hash key, which producers must not know
/// @param secret1 the other half
public record CompactionMemory(long bytes, double loadFactor, long secret0, long secret1) {
    OffsetMap mapFor(long keysExpected) {
        return new OffsetMap(bytes, loadFactor, keysExpected, new KeyDigest(secret0, secret1));
    }
}

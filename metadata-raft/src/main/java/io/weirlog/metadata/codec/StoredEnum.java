package io.weirlog.metadata.codec;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// Maps an enum to its protobuf counterpart, whose constants have the same names with a prefix.
final class StoredEnum<E extends Enum<E>, S extends Enum<S>> {
    private final Class<E> type;
    private final Map<E, S> toStored;
    private final Map<S, E> fromStored;

    StoredEnum(Class<E> type, Class<S> storedType, String prefix) {
        this.type = type;
        toStored = new EnumMap<>(type);
        fromStored = new EnumMap<>(storedType);
        for (var constant : type.getEnumConstants()) {
            for (var stored : storedType.getEnumConstants()) {
                if (stored.name().equals(prefix + constant.name())) {
                    toStored.put(constant, stored);
                    fromStored.put(stored, constant);
                }
            }
        }
    }

    S stored(E constant) {
        return Objects.requireNonNull(toStored.get(constant), constant.name());
    }

    /// @throws MalformedRecordException if this version does not know the constant
    E constant(S stored) throws MalformedRecordException {
        var constant = fromStored.get(stored);
        if (constant == null) {
            throw new MalformedRecordException("an unknown " + type.getSimpleName());
        }
        return constant;
    }
}

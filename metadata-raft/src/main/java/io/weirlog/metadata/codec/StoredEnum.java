package io.weirlog.metadata.codec;

/// Maps an enum to its protobuf counterpart, whose constants have the same names with a prefix.
record StoredEnum<E extends Enum<E>, S extends Enum<S>>(Class<E> type, Class<S> storedType, String prefix) {
    S stored(E constant) {
        return Enum.valueOf(storedType, prefix + constant.name());
    }

    /// @throws MalformedRecordException if this version does not know the constant
    E constant(S stored) throws MalformedRecordException {
        for (var constant : type.getEnumConstants()) {
            if (stored.name().equals(prefix + constant.name())) {
                return constant;
            }
        }
        throw new MalformedRecordException("an unknown " + type.getSimpleName());
    }
}

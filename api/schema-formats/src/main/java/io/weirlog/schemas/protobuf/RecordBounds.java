package io.weirlog.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.WireFormat;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Walks encoded messages before the library builds objects for them. Two bytes can stand for a whole message, so the
/// size of a record does not bound its memory.
final class RecordBounds {
    /// A scalar counts as one value, and a message as several.
    static final int VALUES_MAX = 1_000_000;

    private final ExtensionRegistry extensions;
    private long values;

    RecordBounds(ExtensionRegistry extensions) {
        this.extensions = extensions;
    }

    /// The library's work on a message grows with the fields of its type, even if none is set.
    static int weight(Descriptor type) {
        return 4 + type.toProto().getFieldCount() / 8;
    }

    static SchemaException tooDeep() {
        return new SchemaException(
                "the value is nested too deeply: the limit is " + SchemaLimits.DEPTH_MAX + " levels");
    }

    void spend(long count) throws SchemaException {
        values += count;
        if (values > VALUES_MAX) {
            throw new SchemaException(
                    "there are too many values: the limit is " + VALUES_MAX + ", and a message counts as 4 or more");
        }
    }

    void check(Descriptor type, ByteString bytes, int depth) throws SchemaException, IOException {
        walk(type, bytes.newCodedInput(), depth, 0);
    }

    /// @param endTag closes a delimited message; 0 is the end of the input
    private void walk(Descriptor type, CodedInputStream in, int depth, int endTag) throws SchemaException, IOException {
        if (depth > SchemaLimits.DEPTH_MAX) {
            throw tooDeep();
        }
        spend(weight(type));
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            var field = find(type, WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            boolean begins = wireType == WireFormat.WIRETYPE_START_GROUP;
            if (begins && field != null && field.getType() == FieldDescriptor.Type.GROUP) {
                walk(field.getMessageType(), in, depth + 1, (field.getNumber() << 3) | WireFormat.WIRETYPE_END_GROUP);
            } else if (begins || tag == 0 || wireType == WireFormat.WIRETYPE_END_GROUP) {
                throw new IOException("groups must be closed, and be delimited fields of the schema");
            } else if (field == null
                    || wireType != WireFormat.WIRETYPE_LENGTH_DELIMITED
                    || !(field.isPackable() || field.getType() == FieldDescriptor.Type.MESSAGE)) {
                spend(field == null ? 4 : 1);
                in.skipField(tag);
            } else {
                int outer = in.pushLimit(in.readRawVarint32());
                if (field.isPackable()) {
                    walkPacked(field, in);
                } else {
                    walk(field.getMessageType(), in, depth + 1, 0);
                }
                in.popLimit(outer);
            }
        }
    }

    private void walkPacked(FieldDescriptor field, CodedInputStream in) throws SchemaException, IOException {
        int tag = (field.getNumber() << 3) | field.getLiteType().getWireType();
        while (!in.isAtEnd()) {
            // An unknown value of an enum becomes a descriptor of its own.
            spend(field.getType() == FieldDescriptor.Type.ENUM ? 2 : 1);
            in.skipField(tag);
        }
    }

    private @Nullable FieldDescriptor find(Descriptor type, int number) {
        var extension = type.isExtendable() ? extensions.findImmutableExtensionByNumber(type, number) : null;
        return extension == null ? type.findFieldByNumber(number) : extension.descriptor;
    }
}

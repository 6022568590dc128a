package io.weirlog.schemas.protobuf;

import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.Map;
import java.util.Optional;

/// The files that clients import without registering them.
final class BuiltIns {
    private static final String META = """
            syntax = "proto3";
            package confluent;
            import "google/protobuf/descriptor.proto";
            message Meta {
              string doc = 1;
              map<string, string> params = 2;
              repeated string tags = 3;
              repeated Rule rules = 4;
            }
            message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
            extend google.protobuf.FileOptions { Meta file_meta = 1088; }
            extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
            extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
            extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
            extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
            """;

    private static final String TYPES = "syntax = 'proto3'; package confluent.type; ";

    private static final Map<String, String> TEXTS = Map.of(
            "confluent/meta.proto", META,
            "confluent/type/decimal.proto",
                    TYPES + "message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }",
            // Some clients compile the decimal under this path.
            "confluent/types/decimal.proto", TYPES + "import public 'confluent/type/decimal.proto';",
            "confluent/type/variant.proto", TYPES + "message Variant { bytes metadata = 1; bytes value = 2; }");

    private BuiltIns() {}

    static Optional<String> text(String name) {
        return definesFeatures(name) ? Optional.of("package pb;") : Optional.ofNullable(TEXTS.get(name));
    }

    /// The features of single languages change no record. They stay text, so their files need no content.
    static boolean definesFeatures(String name) {
        return name.matches("google/protobuf/\\w+_features\\.proto");
    }

    /// A switch loads only the classes of the files that are used.
    static Optional<FileDescriptor> compiled(String name) {
        return Optional.ofNullable(
                switch (name) {
                    case "google/protobuf/descriptor.proto" -> DescriptorProtos.getDescriptor();
                    case "google/protobuf/any.proto" -> com.google.protobuf.AnyProto.getDescriptor();
                    case "google/protobuf/api.proto" -> com.google.protobuf.ApiProto.getDescriptor();
                    case "google/protobuf/duration.proto" -> com.google.protobuf.DurationProto.getDescriptor();
                    case "google/protobuf/empty.proto" -> com.google.protobuf.EmptyProto.getDescriptor();
                    case "google/protobuf/field_mask.proto" -> com.google.protobuf.FieldMaskProto.getDescriptor();
                    case "google/protobuf/source_context.proto" ->
                        com.google.protobuf.SourceContextProto.getDescriptor();
                    case "google/protobuf/struct.proto" -> com.google.protobuf.StructProto.getDescriptor();
                    case "google/protobuf/timestamp.proto" -> com.google.protobuf.TimestampProto.getDescriptor();
                    case "google/protobuf/type.proto" -> com.google.protobuf.TypeProto.getDescriptor();
                    case "google/protobuf/wrappers.proto" -> com.google.protobuf.WrappersProto.getDescriptor();
                    case "google/type/calendar_period.proto" -> com.google.type.CalendarPeriodProto.getDescriptor();
                    case "google/type/color.proto" -> com.google.type.ColorProto.getDescriptor();
                    case "google/type/date.proto" -> com.google.type.DateProto.getDescriptor();
                    case "google/type/datetime.proto" -> com.google.type.DateTimeProto.getDescriptor();
                    case "google/type/dayofweek.proto" -> com.google.type.DayOfWeekProto.getDescriptor();
                    case "google/type/decimal.proto" -> com.google.type.DecimalProto.getDescriptor();
                    case "google/type/expr.proto" -> com.google.type.ExprProto.getDescriptor();
                    case "google/type/fraction.proto" -> com.google.type.FractionProto.getDescriptor();
                    case "google/type/interval.proto" -> com.google.type.IntervalProto.getDescriptor();
                    case "google/type/latlng.proto" -> com.google.type.LatLngProto.getDescriptor();
                    case "google/type/localized_text.proto" -> com.google.type.LocalizedTextProto.getDescriptor();
                    case "google/type/money.proto" -> com.google.type.MoneyProto.getDescriptor();
                    case "google/type/month.proto" -> com.google.type.MonthProto.getDescriptor();
                    case "google/type/phone_number.proto" -> com.google.type.PhoneNumberProto.getDescriptor();
                    case "google/type/postal_address.proto" -> com.google.type.PostalAddressProto.getDescriptor();
                    case "google/type/quaternion.proto" -> com.google.type.QuaternionProto.getDescriptor();
                    case "google/type/timeofday.proto" -> com.google.type.TimeOfDayProto.getDescriptor();
                    default -> null;
                });
    }
}

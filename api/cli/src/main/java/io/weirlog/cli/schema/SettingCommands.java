package io.weirlog.cli.schema;

import io.weirlog.cli.support.ClientCommand;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Schemas;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaSettings;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that show and change the two settings of a subject or of the registry.
final class SettingCommands {
    private SettingCommands() {}

    abstract static class SettingCommand extends ClientCommand {
        @Option(names = "--subject", paramLabel = "SUBJECT", description = "The subject; default: the whole registry.")
        private Optional<String> subject = Optional.empty();

        abstract String setting();

        abstract String value(SchemaSettings settings);

        /// Does nothing if the command line has no new value.
        abstract void change(Schemas schemas, String subject);

        @Override
        public final Integer call() {
            if (subject.filter(String::isEmpty).isPresent()) {
                // A script's unset variable must not change the whole registry.
                throw usageError("--subject is empty");
            }
            try (var client = bootstrap.client()) {
                change(client.schemas(), subject.orElse(""));
                var settings = client.schemas().settings(subject.orElse(""));
                var value = value(settings.getEffective());
                var isInherited = !value.equals(value(settings.getOwn()));
                var json = Json.object("subject", subject.orElse(""));
                json.addProperty(setting(), value);
                json.addProperty("inherited", isInherited);
                var origin = subject.isPresent() ? " (from the registry)" : " (default)";
                print(
                        () -> "the " + setting() + " of " + subject.orElse("the registry") + " is " + value
                                + (isInherited ? origin : ""),
                        () -> json);
            }
            return ExitCode.OK;
        }
    }

    @Command(name = "level", description = "Show or set the compatibility level of the registry or of a subject.")
    static final class LevelCommand extends SettingCommand {
        enum Level {
            BACKWARD,
            BACKWARD_TRANSITIVE,
            FORWARD,
            FORWARD_TRANSITIVE,
            FULL,
            FULL_TRANSITIVE,
            NONE,
            INHERIT;

            CompatibilityLevel message() {
                return CompatibilityLevel.valueOf("COMPATIBILITY_LEVEL_" + (this == INHERIT ? "UNSPECIFIED" : name()));
            }

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Parameters(
                paramLabel = "LEVEL",
                arity = "0..1",
                description = "The new level: ${COMPLETION-CANDIDATES}. The value inherit removes the setting.")
        private Optional<Level> level = Optional.empty();

        @Override
        String setting() {
            return "level";
        }

        @Override
        String value(SchemaSettings settings) {
            return SchemaTexts.word(settings.getLevel());
        }

        @Override
        void change(Schemas schemas, String subject) {
            level.ifPresent(chosen -> schemas.setLevel(subject, chosen.message()));
        }
    }

    @Command(name = "mode", description = "Show or set whether the registry or a subject accepts changes.")
    static final class ModeCommand extends SettingCommand {
        enum Mode {
            READWRITE,
            READONLY,
            READONLY_OVERRIDE,
            IMPORT,
            INHERIT;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Parameters(
                paramLabel = "MODE",
                arity = "0..1",
                description = "The new mode: ${COMPLETION-CANDIDATES}. The value inherit removes the setting.")
        private Optional<Mode> mode = Optional.empty();

        @Option(names = "--force", description = "Switch to the mode 'import' even if schema versions exist already.")
        private boolean force;

        @Override
        String setting() {
            return "mode";
        }

        @Override
        String value(SchemaSettings settings) {
            return SchemaTexts.word(settings.getMode());
        }

        @Override
        void change(Schemas schemas, String subject) {
            mode.map(chosen -> chosen == Mode.INHERIT ? "UNSPECIFIED" : chosen.name())
                    .ifPresent(name -> schemas.setMode(subject, SchemaMode.valueOf("SCHEMA_MODE_" + name), force));
        }
    }
}

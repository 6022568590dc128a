package io.weirlog.cli;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// Imports the classes of all modules for ArchUnit. Libraries and generated messages would take most of the time, so
/// rules know them only by name, as the targets of dependencies.
final class ProductClasses {
    private static final Pattern GENERATED = Pattern.compile(".*/io/weirlog/(storage/|internal/)?v1/[^/]+");

    private ProductClasses() {}

    static JavaClasses load() {
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .withImportOption(location -> !isGenerated(location) || describesProtoFile(location))
                .importPackages("io.weirlog");
    }

    /// Replaces ArchUnit's `assignableTo`, which does not see the supertypes of a class that was not imported.
    static DescribedPredicate<JavaClass> subtypesOf(Class<?> type) {
        return DescribedPredicate.describe(
                "are assignable to " + type.getName(), one -> type.isAssignableFrom(one.reflect()));
    }

    private static boolean isGenerated(Location location) {
        return location.contains(".class") && location.matches(GENERATED);
    }

    /// The outer class of a `.proto` file depends on those of the files that it imports, so it stands for its messages.
    private static boolean describesProtoFile(Location location) {
        try (var bytes = location.asURI().toURL().openStream()) {
            return new String(bytes.readAllBytes(), StandardCharsets.ISO_8859_1).contains("registerAllExtensions");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

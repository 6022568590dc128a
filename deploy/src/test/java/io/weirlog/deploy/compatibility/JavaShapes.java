package io.weirlog.deploy.compatibility;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Lists the components of public records, the subtypes of sealed types and the constants of enums. An addition keeps
/// compiled programs linking, so japicmp accepts it, but record patterns and exhaustive switches no longer compile.
final class JavaShapes {
    /// The classes that programs use. The rest of the contract's module is for nodes.
    static final String FOR_PROGRAMS = "io\\.weirlog\\.(client|common|junit|record|tls|v1)\\..*";

    private static final String IS = " is ";

    private JavaShapes() {}

    /// Returns the name of the enum that a line describes, if it does.
    static Optional<String> enumOf(String line) {
        var name = line.split(" ", 2)[0];
        return line.startsWith(name + IS) ? Optional.of(name) : Optional.empty();
    }

    /// @param lib a folder with the client's jars and their dependencies
    static List<String> of(Path lib) throws IOException, ClassNotFoundException {
        return describe(lib, types -> types);
    }

    /// Lists the generated enums that the library's public methods lead to, also by way of messages.
    static List<String> generatedEnums(Path lib) throws IOException, ClassNotFoundException {
        return describe(lib, types -> {
            var reached = new HashSet<Class<?>>();
            // These methods name the types of a library that is not shipped.
            types.stream()
                    .filter(type -> !type.getName().contains(".OpenTelemetry"))
                    .forEach(type -> reach(type, reached));
            return reached.stream()
                    .filter(type -> type.isEnum() && type.getName().startsWith("io.weirlog.v1."))
                    .toList();
        });
    }

    private static void reach(Type type, Set<Class<?>> reached) {
        if (type instanceof ParameterizedType generic) {
            reach(generic.getRawType(), reached);
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> reach(argument, reached));
        } else if (type instanceof Class<?> one && one.getName().matches(FOR_PROGRAMS) && reached.add(one)) {
            for (var method : one.getMethods()) {
                reach(method.getGenericReturnType(), reached);
                Stream.of(method.getGenericParameterTypes()).forEach(parameter -> reach(parameter, reached));
            }
        }
    }

    /// @param choice gets the hand-written public classes, and returns the classes to describe
    private static List<String> describe(Path lib, UnaryOperator<List<Class<?>>> choice)
            throws IOException, ClassNotFoundException {
        var urls = new ArrayList<URL>();
        var names = new ArrayList<String>();
        try (var jars = Files.newDirectoryStream(lib, "*.jar")) {
            for (var jar : jars) {
                urls.add(jar.toUri().toURL());
                if (jar.getFileName().toString().startsWith("weirlog-")) {
                    names.addAll(classes(jar));
                }
            }
        }
        var shapes = new ArrayList<String>();
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            var types = new ArrayList<Class<?>>();
            for (var name : names) {
                types.add(loader.loadClass(name));
            }
            types.removeIf(type -> !isPublic(type));
            for (var type : choice.apply(types)) {
                var name = type.getName();
                if (type.isRecord()) {
                    shapes.add(Stream.of(type.getRecordComponents())
                            .map(part -> part.getGenericType().getTypeName() + " " + part.getName())
                            .collect(Collectors.joining(", ", name + " (", ")")));
                } else if (type.isEnum()) {
                    shapes.add(Stream.of(type.getEnumConstants())
                            .map(constant -> ((Enum<?>) constant).name())
                            .collect(Collectors.joining(", ", name + IS, "")));
                } else if (type.isSealed()) {
                    shapes.add(Stream.of(type.getPermittedSubclasses())
                            .map(Class::getName)
                            .sorted()
                            .collect(Collectors.joining(", ", name + " permits ", "")));
                }
            }
        }
        return shapes.stream()
                .map(line -> line.replaceAll("\\b(io\\.weirlog|java\\.\\w+)\\.", ""))
                .sorted()
                .toList();
    }

    /// Leaves out the generated classes, which have no records or sealed types.
    private static List<String> classes(Path jar) throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.endsWith(".class") && !name.startsWith("io/weirlog/v1/"))
                    .map(name -> name.replace(".class", "").replace('/', '.'))
                    .filter(name -> name.matches(FOR_PROGRAMS))
                    // This private class implements an interface of a library that is not shipped.
                    .filter(name -> !name.endsWith(".OpenTelemetryTracing$Headers"))
                    .toList();
        }
    }

    private static boolean isPublic(Class<?> type) {
        var outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }
}

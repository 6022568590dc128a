package io.weirlog.deploy.drill;

import io.weirlog.cli.drill.Drill;
import io.weirlog.cli.drill.DrillBase;
import io.weirlog.deploy.Repository;
import java.io.IOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationElement;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The values of a test's [Drill]. They come from class files, because this module cannot load the tests of `api/cli`.
record DeclaredDrill(String of, List<String> runs, boolean withOutput) {
    static List<DeclaredDrill> all() throws IOException {
        var drills = new ArrayList<DeclaredDrill>();
        for (var module : List.of("api/cli", "deploy")) {
            var sources = Repository.ROOT.resolve(module + "/src/test/java");
            for (var source : DrillBase.find(sources, "*DrillsTest.java")) {
                var name = "/" + sources.relativize(source).toString().replace(".java", ".class");
                try (var bytes = Objects.requireNonNull(Drill.class.getResourceAsStream(name), name)) {
                    ClassFile.of().parse(bytes.readAllBytes()).methods().stream()
                            .flatMap(DeclaredDrill::annotationsOfTest)
                            .filter(annotation -> is(annotation, Drill.class))
                            .forEach(annotation -> drills.add(from(annotation)));
                }
            }
        }
        return drills;
    }

    private static Stream<Annotation> annotationsOfTest(MethodModel method) {
        var all = method.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
                .flatMap(attribute -> attribute.annotations().stream())
                .toList();
        if (all.stream().noneMatch(one -> is(one, Test.class))) {
            return Stream.of();
        }
        return all.stream()
                .flatMap(one -> is(one, Drill.Several.class)
                        ? values(one, "value", AnnotationValue.OfAnnotation.class)
                                .map(AnnotationValue.OfAnnotation::annotation)
                        : Stream.of(one));
    }

    private static DeclaredDrill from(Annotation drill) {
        return new DeclaredDrill(
                strings(drill, "of").getFirst(),
                strings(drill, "runs"),
                values(drill, "withOutput", AnnotationValue.OfBoolean.class)
                        .anyMatch(AnnotationValue.OfBoolean::booleanValue));
    }

    private static List<String> strings(Annotation annotation, String element) {
        return values(annotation, element, AnnotationValue.OfString.class)
                .map(AnnotationValue.OfString::stringValue)
                .toList();
    }

    private static <V> Stream<V> values(Annotation annotation, String element, Class<V> type) {
        return annotation.elements().stream()
                .filter(one -> one.name().equalsString(element))
                .map(AnnotationElement::value)
                .flatMap(value ->
                        value instanceof AnnotationValue.OfArray array ? array.values().stream() : Stream.of(value))
                .map(type::cast);
    }

    private static boolean is(Annotation annotation, Class<?> type) {
        return annotation.className().equalsString(type.descriptorString());
    }
}

package io.weirlog.simulation;

import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/// Takes the tests of [VirtualTime] from JUnit into the rewritten classes, which all tests of a JVM share.
final class VirtualTests implements InvocationInterceptor {
    private static final long SEED = Long.getLong("weirlog.virtual.seed", 1);
    private static final int SEEDS = Integer.getInteger("weirlog.virtual.seeds", 1);
    private static final boolean TELLS_STORY = Boolean.getBoolean("weirlog.virtual.story");

    @Override
    public void interceptBeforeEachMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
        invocation.skip();
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
        invocation.skip();
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
        invocation.skip();
        runSeeds(call);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
        invocation.skip();
        runSeeds(call);
    }

    private static void runSeeds(ReflectiveInvocationContext<Method> call) {
        var story = Optional.of(System.out).filter(_ -> TELLS_STORY);
        for (var seed = SEED; seed < SEED + SEEDS; seed++) {
            var failure = SimRun.test(call.getTargetClass(), call.getExecutable(), call.getArguments(), seed, story)
                    .failure();
            if (failure.isPresent()) {
                throw new AssertionError("with -Dweirlog.virtual.seed=" + seed + ": " + failure.get(), failure.get());
            }
        }
    }

    /// Runs in the rewritten classes, and gets the test as JUnit has loaded it.
    static void invoke(Class<?> original, Method test, List<Object> arguments) throws Throwable {
        var type = copyOf(original);
        var constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        var instance = constructor.newInstance();
        var parameters =
                Stream.of(test.getParameterTypes()).map(VirtualTests::copyOf).toArray(Class<?>[]::new);
        callAll(instance, BeforeEach.class);
        call(
                instance,
                copyOf(test.getDeclaringClass()).getDeclaredMethod(test.getName(), parameters),
                arguments.stream().map(VirtualTests::copyOfValue).toArray());
        // After a failure the whole simulation ends, so nothing is left to clean up.
        callAll(instance, AfterEach.class);
    }

    private static void callAll(Object instance, Class<? extends Annotation> mark) throws Throwable {
        var marked = Stream.of(instance.getClass().getSuperclass(), instance.getClass())
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(mark))
                .sorted(Comparator.comparing(Method::getName));
        for (var method : marked.toList()) {
            call(instance, method);
        }
    }

    private static void call(Object instance, Method method, Object... arguments) throws Throwable {
        method.setAccessible(true);
        try {
            method.invoke(instance, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private static Class<?> copyOf(Class<?> type) {
        try {
            return type.isPrimitive() ? type : Class.forName(type.getName());
        } catch (ClassNotFoundException e) {
            throw new LinkageError("the simulator cannot load " + type, e);
        }
    }

    @SuppressWarnings("EnumOrdinal") // Both copies of the enum have the same constants.
    private static Object copyOfValue(Object value) {
        return value instanceof Enum<?> constant
                ? copyOf(constant.getDeclaringClass()).getEnumConstants()[constant.ordinal()]
                : value;
    }
}

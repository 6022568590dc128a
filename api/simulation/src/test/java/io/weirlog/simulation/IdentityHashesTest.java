package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class IdentityHashesTest {
    public static final class Keys {
        private record Waiter(String name, BooleanSupplier arrived, CompletableFuture<?> answer) {}

        private static final class Answer extends CompletableFuture<String> {}

        private enum Lane {
            ONLY
        }

        private record Route(int to, Lane lane) {}

        private Keys() {}

        public static Object route() {
            return new Route(1, Lane.ONLY);
        }

        public static List<Object> create(String name) {
            return List.of(
                    new Keys(), new Object(), new Answer(), new Waiter(name, name::isEmpty, new CompletableFuture<>()));
        }
    }

    @Test
    void keysKeepTheirIdentityAndRepeatTheirHashes() throws ReflectiveOperationException {
        var create = new PatchedClasses(List.of(), Map.of())
                .loadClass(Keys.class.getName())
                .getMethod("create", String.class);
        var first = (List<?>) create.invoke(null, "a");
        var second = (List<?>) create.invoke(null, "a");
        for (var i = 0; i < first.size(); i++) {
            assertNotEquals(first.get(i), second.get(i));
            assertEquals(
                    first.get(i).hashCode(),
                    second.get(i).hashCode(),
                    first.get(i).getClass().getName());
        }
        assertNotEquals(first.hashCode(), create.invoke(null, "b").hashCode(), "a record's other components count");
    }

    /// Each loader has its own constants, as each JVM does.
    @Test
    void aRecordWithAnEnumRepeatsItsHash() throws ReflectiveOperationException {
        assertEquals(routeOfNewLoader().hashCode(), routeOfNewLoader().hashCode());
    }

    private static Object routeOfNewLoader() throws ReflectiveOperationException {
        return new PatchedClasses(List.of(), Map.of())
                .loadClass(Keys.class.getName())
                .getMethod("route")
                .invoke(null);
    }
}

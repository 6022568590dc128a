package io.weirlog.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceStackTest {
    private final List<String> closed = new ArrayList<>();
    private final ResourceStack resources = new ResourceStack();

    @Test
    void whatWasOpenedLastIsClosedFirst() {
        part("first");
        part("second");
        resources.close();
        resources.close();
        assertEquals(List.of("second", "first"), closed);
    }

    @Test
    void onePartThatCannotBeClosedDoesNotKeepTheOthersOpen() {
        part("first");
        resources.opened(() -> {
            throw new IOException("cannot be closed");
        });
        part("third");
        resources.close();
        assertEquals(List.of("third", "first"), closed);
    }

    @Test
    void whatIsOpenedTooLateIsClosedAtOnce() {
        resources.close();
        part("late");
        assertEquals(List.of("late"), closed);
    }

    private void part(String name) {
        resources.opened(() -> closed.add(name));
    }
}

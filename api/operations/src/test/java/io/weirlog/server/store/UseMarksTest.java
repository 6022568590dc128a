package io.weirlog.server.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.fault.FaultyStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UseMarksTest {
    private final FaultyStore store = new FaultyStore();
    private final UseMarks marks = new UseMarks(store, "own");

    @Test
    void aMarkOfAnOlderVersionProtectsEverything() throws IOException {
        marks.put("first", 7);
        store.put("own/restored-by/older", OwnerNotes.text("older"));
        assertEquals(Long.MAX_VALUE, marks.versionsEnd(List.of()));
        assertEquals(7, marks.versionsEnd(List.of("older")));
    }

    @Test
    void aLostMarkStillProtectsAndReturnsButAReleasedOneDoesNot() throws IOException {
        marks.put("user", 7);
        store.delete("own/restored-by/user");
        assertEquals(Map.of("user", 7L), marks.probe(List.of()));
        assertEquals(List.of("user"), marks.allUsers());
        assertTrue(marks.renew("user"));
        assertEquals(7, marks.versionsEnd(List.of()));
        marks.release("user");
        assertFalse(marks.renew("user"));
        assertEquals(Map.of(), store.objects());
    }
}

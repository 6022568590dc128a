package io.weirlog.server.security;

import io.weirlog.metadata.access.ResourceType;
import io.weirlog.v1.Problem;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Pages a list for a client that may see only some of its items.
///
/// A page token is the name of the page's last item, so a page must not end with a hidden one. Such a page ends
/// earlier, or continues if all its items are hidden.
public final class VisiblePages<T> {
    private final CallRights rights;
    private final ResourceType type;
    private final Function<T, String> name;
    private final Source<T> source;
    private final int sizeMax;

    /// Lists the items in the order of their names, hidden ones too.
    @FunctionalInterface
    public interface Source<T> {
        /// @param after the name behind which the page begins
        CompletableFuture<Page<T>> page(String after, int size);
    }

    /// @param next the token; empty on the last page
    /// @param problems why items may be missing
    public record Page<T>(List<T> items, String next, List<Problem> problems) {}

    /// @param sizeMax the maximum page size of `source`
    public VisiblePages(CallRights rights, ResourceType type, Function<T, String> name, Source<T> source, int sizeMax) {
        this.rights = rights;
        this.type = type;
        this.name = name;
        this.source = source;
        this.sizeMax = sizeMax;
    }

    public CompletableFuture<Page<T>> page(String after, int size) {
        return page(after, size, size);
    }

    /// @param asked how many items to look at
    private CompletableFuture<Page<T>> page(String after, int size, int asked) {
        return source.page(after, asked).thenCompose(page -> {
            var seen = page.items().stream()
                    .filter(item -> rights.sees(type, name.apply(item)))
                    .toList();
            if (seen.size() > size) {
                return ending(seen.subList(0, size), page);
            }
            if (page.next().isEmpty() || rights.sees(type, page.next())) {
                return CompletableFuture.completedFuture(new Page<>(seen, page.next(), page.problems()));
            }
            if (!seen.isEmpty()) {
                return ending(seen, page);
            }
            // Stop at a problem, or every page would wait for the same silent broker. The problems mark the list as
            // incomplete.
            return page.problems().isEmpty()
                    ? page(page.next(), size, sizeMax)
                    : CompletableFuture.completedFuture(new Page<>(seen, "", page.problems()));
        });
    }

    private CompletableFuture<Page<T>> ending(List<T> seen, Page<T> page) {
        return CompletableFuture.completedFuture(new Page<>(seen, name.apply(seen.getLast()), page.problems()));
    }
}

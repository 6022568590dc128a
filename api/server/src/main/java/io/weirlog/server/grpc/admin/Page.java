package io.weirlog.server.grpc.admin;

import io.weirlog.server.request.ProblemException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// A part of a list. Its token names the last item, so that pages stay right while items come and go.
///
/// @param nextToken empty on the last page
record Page<T>(List<T> items, String nextToken) {
    private static final int SIZE_DEFAULT = 500;
    private static final int SIZE_MAX = 5_000;

    /// @throws ProblemException if the size is out of range
    static void checkSize(int size) {
        if (size < 0 || size > SIZE_MAX) {
            throw ProblemException.invalid("`page_size` must be between 0 and " + SIZE_MAX + ", not " + size);
        }
    }

    /// @param rest the items after the previous page, in order
    /// @param size 0 for the default
    static <T> Page<T> of(Stream<T> rest, int size, Function<T, String> token) {
        int itemsMax = size == 0 ? SIZE_DEFAULT : size;
        var items = rest.limit(itemsMax + 1L).toList();
        if (items.size() <= itemsMax) {
            return new Page<>(items, "");
        }
        var page = items.subList(0, itemsMax);
        return new Page<>(page, token.apply(page.getLast()));
    }
}

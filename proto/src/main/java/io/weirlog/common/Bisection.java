package io.weirlog.common;

/// Searches sorted data that is not in a list, such as a mapped index.
public final class Bisection {
    private Bisection() {}

    public interface Condition<E extends Exception> {
        boolean holdsAt(int index) throws E;
    }

    /// Returns the first index in [`from`, `to`) at which the condition holds, or the end of the range. The condition
    /// must also hold at all later indexes.
    public static <E extends Exception> int first(int from, int to, Condition<E> condition) throws E {
        var low = from;
        var high = to;
        while (low < high) {
            var middle = (low + high) >>> 1;
            if (condition.holdsAt(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}

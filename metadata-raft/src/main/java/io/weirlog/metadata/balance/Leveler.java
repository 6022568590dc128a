package io.weirlog.metadata.balance;

import io.weirlog.metadata.balance.Dimension.Band;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// Evens out items of several weights over bins, by local search: replicas over brokers, and then leaderships.
///
/// Each dimension has a band around its mean. The *penalty* is the weighted sum of the bins' squared distances from
/// these bands. The bin that is furthest outside trades with the bin at the other extreme: one item, or two in
/// exchange. Each trade lowers the penalty, so the search ends. It stops at the edge of the band, which keeps the
/// cost near the least possible.
final class Leveler {
    /// The search aims at this fraction of the tolerance, so that a little drift does not trigger another plan.
    private static final double AIM = 0.98;
    /// The largest share of two bins' load difference that may move. More would merely swap their loads.
    private static final double GAP_SHARE_MAX = 0.75;
    private static final double GAIN_MIN = 1e-12;
    private static final int ROUNDS_MAX = 20;
    /// The items sampled for a trade. Any item suits the first, most traded dimension, but few suit the others.
    private static final int FIRST_SAMPLE = 24;
    private static final int LATER_SAMPLE = 512;
    /// Limits the items examined, to bound the planning time. A plan that hits the limit is valid, but less balanced.
    private static final long LOOKS_MAX = 200_000_000;

    /// Something that can move between bins.
    abstract static class Item {
        /// The item's weight in each dimension.
        final double[] weights;

        private int position;

        Item(double[] weights) {
            this.weights = weights;
        }

        abstract boolean mayGo(int bin);

        /// Returns the price of the move, above 0.
        abstract double cost(int bin);

        /// Whether to favour the move to this bin for a reason other than the item's weights.
        abstract boolean prefers(int bin);

        abstract void go(int bin);
    }

    /// Rules out pairs of bins without a look at each item.
    interface Routes {
        boolean exist(int from, int to);
    }

    private static final class Bin {
        final int index;
        final double[] load;
        final List<Item> items = new ArrayList<>();
        /// The bins to which no item could go in this pass.
        final BitSet tried = new BitSet();

        boolean stuck;
        int cursor;

        Bin(int index, int dimensions) {
            this.index = index;
            this.load = new double[dimensions];
        }
    }

    private final List<Dimension> dimensions;
    private final Routes routes;
    private final Map<Integer, Bin> byIndex = new HashMap<>();
    private final List<Bin> bins = new ArrayList<>();
    private final Band[] bands;
    private long looks;

    Leveler(List<Dimension> dimensions, List<Integer> indexes, Routes routes) {
        this.dimensions = dimensions;
        this.routes = routes;
        this.bands = new Band[dimensions.size()];
        indexes.forEach(index -> bins.add(new Bin(index, bands.length)));
        bins.forEach(bin -> byIndex.put(bin.index, bin));
    }

    /// Ignores items outside the bins.
    void add(int index, Item item) {
        var bin = byIndex.get(index);
        if (bin != null) {
            put(bin, item);
        }
    }

    /// Adds a load that cannot move.
    void preload(int index, int dimension, double load) {
        var bin = byIndex.get(index);
        if (bin != null) {
            bin.load[dimension] += load;
        }
    }

    void level() {
        if (IntStream.range(0, bands.length).allMatch(this::isTolerable)) {
            return;
        }
        Arrays.setAll(bands, dimension -> band(dimension, AIM));
        boolean traded = true;
        for (int round = 0; traded && round < ROUNDS_MAX; round++) {
            traded = false;
            for (int dimension = 0; dimension < bands.length; dimension++) {
                traded |= pass(dimension);
            }
        }
    }

    private boolean isTolerable(int dimension) {
        var band = band(dimension, 1);
        return bins.stream().allMatch(bin -> band.excess(bin.load[dimension]) == 0);
    }

    private Band band(int dimension, double width) {
        double mean =
                bins.stream().mapToDouble(bin -> bin.load[dimension]).average().orElse(0);
        return dimensions.get(dimension).band(mean, width);
    }

    private boolean pass(int dimension) {
        for (var bin : bins) {
            bin.stuck = false;
            bin.tried.clear();
        }
        boolean traded = false;
        while (looks < LOOKS_MAX) {
            bins.sort((one, other) -> Double.compare(one.load[dimension], other.load[dimension]));
            Bin worst = null;
            double worstExcess = 0;
            for (var bin : bins) {
                double excess = bands[dimension].excess(bin.load[dimension]);
                if (!bin.stuck && excess > worstExcess) {
                    worst = bin;
                    worstExcess = excess;
                }
            }
            if (worst == null) {
                break;
            }
            worst.stuck = !relieve(worst, dimension);
            traded |= !worst.stuck;
        }
        return traded;
    }

    private boolean relieve(Bin bin, int dimension) {
        var band = bands[dimension];
        boolean gives = bin.load[dimension] > band.high();
        for (var partner : gives ? bins : bins.reversed()) {
            var from = gives ? bin : partner;
            var to = gives ? partner : bin;
            if (from.load[dimension] - to.load[dimension] <= (band.high() - band.low()) / 4) {
                return false;
            }
            if (!from.tried.get(to.index) && routes.exist(from.index, to.index)) {
                if (give(from, to, dimension) || exchange(from, to, dimension)) {
                    return true;
                }
                from.tried.set(to.index);
            }
        }
        return false;
    }

    private boolean give(Bin from, Bin to, int dimension) {
        double weightMax = GAP_SHARE_MAX * (from.load[dimension] - to.load[dimension]);
        // An item heavier than `needed` overshoots the edge of the band, so part of its copy is wasted.
        double needed = bands[dimension].needed(from.load[dimension], to.load[dimension])
                + from.load[dimension] / Math.max(1, from.items.size());
        var chosen = best(from, to, dimension == 0 ? FIRST_SAMPLE : LATER_SAMPLE, item -> {
            double weight = item.weights[dimension];
            double gain = weight > 0 && weight <= weightMax ? gain(item, from, to) : 0;
            if (gain <= GAIN_MIN) {
                return 0;
            }
            double merit = item.prefers(to.index) ? 1 : 0;
            return dimension == 0
                    ? 2 + alignment(item, from, to) + merit / 2 + (weight <= needed ? 2 : 0)
                    : (1 + 3 * merit) * gain / item.cost(to.index);
        });
        chosen.ifPresent(item -> move(item, from, to));
        return chosen.isPresent();
    }

    /// Tries to swap two items. `from` gives the item whose weight is nearest to `to`'s lightest plus half the gap.
    private boolean exchange(Bin from, Bin to, int dimension) {
        if (dimensions.get(dimension).whole()) {
            return false;
        }
        double gap = from.load[dimension] - to.load[dimension];
        var given = best(to, from, LATER_SAMPLE, item -> 1 / (1 + item.weights[dimension]))
                .map(lightest -> lightest.weights[dimension] + gap / 2)
                .flatMap(ideal ->
                        best(from, to, LATER_SAMPLE, item -> 1 / (1 + Math.abs(item.weights[dimension] - ideal))));
        if (given.isEmpty()) {
            return false;
        }
        double weight = given.get().weights[dimension];
        double firstGain = gain(given.get(), from, to);
        move(given.get(), from, to);
        var taken = best(to, from, LATER_SAMPLE, item -> {
            // A swap costs two copies, so it must shift at least a fifth of the first item's weight.
            double net = weight - item.weights[dimension];
            return net >= weight / 5 && net <= GAP_SHARE_MAX * gap
                    ? (firstGain + gain(item, to, from) - GAIN_MIN) / item.cost(from.index)
                    : 0;
        });
        move(taken.orElse(given.get()), to, from);
        return taken.isPresent();
    }

    /// Returns the best of the next `sample` items that may move and have a score above 0.
    private Optional<Item> best(Bin from, Bin to, int sample, ToDoubleFunction<Item> scores) {
        Item best = null;
        double bestScore = 0;
        int found = 0;
        for (int left = from.items.size(); left > 0 && found < sample; left--) {
            from.cursor = from.cursor + 1 < from.items.size() ? from.cursor + 1 : 0;
            var item = from.items.get(from.cursor);
            double score = item.mayGo(to.index) ? scores.applyAsDouble(item) : 0;
            looks++;
            found += score > 0 ? 1 : 0;
            if (score > bestScore) {
                best = item;
                bestScore = score;
            }
        }
        return Optional.ofNullable(best);
    }

    private double gain(Item item, Bin from, Bin to) {
        double gain = 0;
        for (int i = 0; i < bands.length; i++) {
            gain += bands[i].penalty(from.load[i]) - bands[i].penalty(from.load[i] - item.weights[i]);
            gain += bands[i].penalty(to.load[i]) - bands[i].penalty(to.load[i] + item.weights[i]);
        }
        return gain;
    }

    /// Returns the cosine similarity of the item's weights and the two bins' load differences. Moving an item with
    /// a high value narrows the differences in all dimensions at once.
    private double alignment(Item item, Bin from, Bin to) {
        double product = 0;
        double weights = 0;
        double gaps = 0;
        for (int i = 0; i < bands.length; i++) {
            double weight = item.weights[i] / bands[i].scale();
            double gap = (from.load[i] - to.load[i]) / bands[i].scale();
            product += weight * gap;
            weights += weight * weight;
            gaps += gap * gap;
        }
        return product / Math.sqrt(weights * gaps);
    }

    private void move(Item item, Bin from, Bin to) {
        var last = from.items.getLast();
        last.position = item.position;
        from.items.set(item.position, last);
        from.items.removeLast();
        Arrays.setAll(from.load, i -> from.load[i] - item.weights[i]);
        put(to, item);
        item.go(to.index);
    }

    private void put(Bin bin, Item item) {
        item.position = bin.items.size();
        bin.items.add(item);
        Arrays.setAll(bin.load, i -> bin.load[i] + item.weights[i]);
    }
}

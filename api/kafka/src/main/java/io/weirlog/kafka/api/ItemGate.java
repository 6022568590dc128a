package io.weirlog.kafka.api;

import io.weirlog.kafka.auth.RequestAuthorizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Takes the items out of a request that its client has no right to, and gives each its error in the answer.
///
/// @param <T> an item, such as a topic with its partitions
/// @param <A> the answer
/// @param <E> what the answer tells of an item
public final class ItemGate<Q extends ApiMessage, T, A extends ApiMessage, E> implements Gate<Q> {
    private final UnaryOperator<Q> copy;
    private final Function<Q, Collection<T>> items;
    private final Check<T> check;
    private final Class<A> answer;
    private final Telling<T, E> telling;
    private final BiConsumer<A, List<E>> add;

    @FunctionalInterface
    public interface Check<T> {
        /// The error for an item; `NONE` if it may pass.
        Errors refusal(T item, RequestAuthorizer asker);
    }

    @FunctionalInterface
    public interface Telling<T, E> {
        E refused(T item, short error);
    }

    private record Refused<T>(int place, T item, Errors error) {}

    /// @param copy of a request, since errors of all of it are told by the whole
    /// @param items can be removed from there
    /// @param add puts what is told of refused items into the answer
    public ItemGate(
            UnaryOperator<Q> copy,
            Function<Q, Collection<T>> items,
            Check<T> check,
            Class<A> answer,
            Telling<T, E> telling,
            BiConsumer<A, List<E>> add) {
        this.copy = copy;
        this.items = items;
        this.check = check;
        this.answer = answer;
        this.telling = telling;
        this.add = add;
    }

    @Override
    public CompletableFuture<Reply> pass(
            Q request, RequestAuthorizer asker, Function<Q, CompletableFuture<Reply>> serve) {
        List<Refused<T>> refused = List.of();
        var place = 0;
        for (var item : items.apply(request)) {
            var error = check.refusal(item, asker);
            if (error != Errors.NONE) {
                refused = refused.isEmpty() ? new ArrayList<>() : refused;
                refused.add(new Refused<>(place, item, error));
            }
            place++;
        }
        if (refused.isEmpty()) {
            return serve.apply(request);
        }
        var told = refused;
        return serve.apply(without(request, refused)).thenApply(reply -> tell(reply, told));
    }

    private Q without(Q request, List<Refused<T>> refused) {
        var rest = copy.apply(request);
        var next = refused.iterator();
        var gone = next.next().place();
        var place = 0;
        for (var left = items.apply(rest).iterator(); left.hasNext(); place++) {
            left.next();
            if (place == gone) {
                left.remove();
                gone = next.hasNext() ? next.next().place() : -1;
            }
        }
        return rest;
    }

    private Reply tell(Reply reply, List<Refused<T>> refused) {
        return switch (reply) {
            case Reply.Body body -> {
                add.accept(
                        answer.cast(body.message()),
                        refused.stream()
                                .map(one ->
                                        telling.refused(one.item(), one.error().code()))
                                .toList());
                yield body;
            }
            case Reply.Silence() ->
                new Reply.End("it wants no answers, and may not do all that it asked for: "
                        + refused.getFirst().error());
            case Reply.End _, Reply.Farewell _ -> reply;
        };
    }

    /// Handlers make lists that cannot grow.
    public static <E> List<E> joined(List<E> told, List<E> more) {
        return Stream.concat(told.stream(), more.stream()).toList();
    }
}

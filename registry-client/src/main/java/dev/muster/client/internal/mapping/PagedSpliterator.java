// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The entries of a paged list. Fetches the next page when the previous one is used up. Not thread-safe. */
public final class PagedSpliterator<P, T> extends Spliterators.AbstractSpliterator<T> {
    private final Function<String, P> fetch;
    private final Function<P, List<T>> entries;
    private final Function<P, String> nextToken;
    private final Queue<T> unread = new ArrayDeque<>();
    private String token = "";
    private boolean last;

    private PagedSpliterator(Function<String, P> fetch, Function<P, List<T>> entries, Function<P, String> nextToken) {
        super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.IMMUTABLE);
        this.fetch = fetch;
        this.entries = entries;
        this.nextToken = nextToken;
    }

    /**
     * Creates a stream of the entries of all pages. {@code fetch} returns the page for a page token. The first page is fetched with an
     * empty token, and an empty next token marks the last page.
     */
    public static <P, T> Stream<T> stream(
            Function<String, P> fetch, Function<P, List<T>> entries, Function<P, String> nextToken) {
        return StreamSupport.stream(new PagedSpliterator<>(fetch, entries, nextToken), false);
    }

    @Override
    public boolean tryAdvance(Consumer<? super T> action) {
        while (unread.isEmpty() && !last) {
            P page = fetch.apply(token);
            unread.addAll(entries.apply(page));
            token = nextToken.apply(page);
            last = token.isEmpty();
        }
        T entry = unread.poll();
        if (entry == null) {
            return false;
        }
        action.accept(entry);
        return true;
    }
}

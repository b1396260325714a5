// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import dev.muster.client.ServiceSummary;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.v1.ListServicesResponse;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A stream of services that fetches the next page when the previous one is used up. Not thread-safe. */
final class PagedServices extends Spliterators.AbstractSpliterator<ServiceSummary> {
    static final int PAGE_SIZE = 1000;

    private final Function<String, ListServicesResponse> fetch;
    private final Queue<dev.muster.v1.ServiceSummary> page = new ArrayDeque<>();
    private String token = "";
    private boolean last;

    private PagedServices(Function<String, ListServicesResponse> fetch) {
        super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.IMMUTABLE);
        this.fetch = fetch;
    }

    /** Creates a stream. {@code fetch} returns the page for a page token; the token of the first page is empty. */
    static Stream<ServiceSummary> stream(Function<String, ListServicesResponse> fetch) {
        return StreamSupport.stream(new PagedServices(fetch), false);
    }

    @Override
    public boolean tryAdvance(Consumer<? super ServiceSummary> action) {
        while (page.isEmpty() && !last) {
            ListServicesResponse next = fetch.apply(token);
            page.addAll(next.getServicesList());
            token = next.getNextPageToken();
            last = token.isEmpty();
        }
        dev.muster.v1.ServiceSummary summary = page.poll();
        if (summary == null) {
            return false;
        }
        action.accept(MessageMapper.summary(summary));
        return true;
    }
}

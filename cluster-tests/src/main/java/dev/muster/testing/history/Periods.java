// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The times at which something was true, as spans in order with gaps between them. Immutable. */
public final class Periods {
    private final List<Span> spans;

    private Periods(List<Span> spans) {
        this.spans = spans;
    }

    /** Returns the union of the spans. */
    public static Periods of(Span... spans) {
        return of(Stream.of(spans));
    }

    /** Returns the union of the spans. */
    public static Periods of(Stream<Span> spans) {
        List<Span> merged = new ArrayList<>();
        spans.filter(span -> span.from() < span.until())
                .sorted(Comparator.comparingLong(Span::from))
                .forEachOrdered(span -> {
                    int last = merged.size() - 1;
                    if (last >= 0 && span.from() <= merged.get(last).until()) {
                        merged.set(
                                last,
                                new Span(
                                        merged.get(last).from(),
                                        Math.max(merged.get(last).until(), span.until())));
                    } else {
                        merged.add(span);
                    }
                });
        return new Periods(merged);
    }

    public List<Span> spans() {
        return Collections.unmodifiableList(spans);
    }

    /** Returns the times that also lie in the span. */
    public Periods within(Span span) {
        return and(new Periods(List.of(span)));
    }

    /** Returns the times that belong to both. */
    public Periods and(Periods other) {
        List<Span> common = new ArrayList<>();
        for (Span one : spans) {
            for (Span two : other.spans) {
                long from = Math.max(one.from(), two.from());
                long until = Math.min(one.until(), two.until());
                if (from < until) {
                    common.add(new Span(from, until));
                }
            }
        }
        return new Periods(common);
    }

    /** Returns the times that do not belong to the other. */
    public Periods minus(Periods other) {
        List<Span> gaps = new ArrayList<>();
        long from = Long.MIN_VALUE;
        for (Span span : other.spans) {
            gaps.add(new Span(from, span.from()));
            from = span.until();
        }
        gaps.add(new Span(from, Span.OPEN));
        return and(new Periods(gaps));
    }

    /** Returns whether the whole span belongs to these times. */
    public boolean cover(Span span) {
        return spans.stream().anyMatch(own -> own.from() <= span.from() && span.until() <= own.until());
    }

    /** Returns the first span that is longer than the limit. */
    public Optional<Span> longerThan(Duration limit) {
        return spans.stream().filter(span -> span.isLongerThan(limit)).findFirst();
    }

    /** Collects periods from the changes of a condition. Not thread-safe. */
    public static final class Recorder {
        private final List<Span> spans = new ArrayList<>();
        private boolean current;

        /** Records the value that the condition has from now on. */
        public void set(boolean value, long now) {
            if (value && !current) {
                spans.add(new Span(now, Span.OPEN));
            } else if (!value && current) {
                spans.add(new Span(spans.remove(spans.size() - 1).from(), now));
            }
            current = value;
        }

        /** Returns the periods up to this moment. */
        public Periods until(long now) {
            return new Periods(spans).within(new Span(Long.MIN_VALUE, now));
        }
    }
}

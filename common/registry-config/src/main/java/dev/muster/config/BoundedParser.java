// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.ParserException;
import org.snakeyaml.engine.v2.parser.Parser;

/**
 * Rejects what SnakeYAML Engine cannot compose: deep nesting overflows its stack, and a block that merges itself keeps it in an
 * endless loop. Not thread-safe.
 */
final class BoundedParser implements Parser {
    private static final int MAX_DEPTH = 100;

    private final Parser parser;
    private final Deque<Optional<Anchor>> openBlocks = new ArrayDeque<>();

    BoundedParser(Parser parser) {
        this.parser = parser;
    }

    @Override
    public Event next() {
        Event event = parser.next();
        if (event instanceof CollectionStartEvent start) {
            openBlocks.push(start.getAnchor());
            if (openBlocks.size() > MAX_DEPTH) {
                throw new ParserException("too deep (expected: up to " + MAX_DEPTH + " levels)", event.getStartMark());
            }
        } else if (event instanceof CollectionEndEvent) {
            openBlocks.pop();
        } else if (event instanceof AliasEvent alias && openBlocks.contains(alias.getAnchor())) {
            throw new ParserException("a block refers to itself (expected: an earlier block)", event.getStartMark());
        }
        return event;
    }

    @Override
    public boolean hasNext() {
        return parser.hasNext();
    }

    @Override
    public boolean checkEvent(Event.ID choice) {
        return parser.checkEvent(choice);
    }

    @Override
    public Event peekEvent() {
        return parser.peekEvent();
    }
}

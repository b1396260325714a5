// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

/**
 * How far the list of the registry and the routes of this host show what was last ordered for a unit. Immutable.
 *
 * @param text what is awaited, or why it was refused
 */
public record Publication(State state, String text) {
    static final Publication DONE = new Publication(State.DONE, "");
    static final Publication HIDDEN =
            new Publication(State.DONE, "maintenance or an operator keeps calls away from it");
    static final Publication AWAITS_REGISTRY = new Publication(State.AWAITS_REGISTRY, "the registry");

    enum State {
        DONE,
        AWAITS_REGISTRY,
        AWAITS_ROUTES,
        REFUSED_BY_REGISTRY,
        REFUSED_BY_PROXY
    }

    /** Whether a ready unit gets calls. */
    public boolean isOffered() {
        return equals(DONE);
    }

    public boolean isPending() {
        return state == State.AWAITS_REGISTRY || state == State.AWAITS_ROUTES;
    }

    public boolean isRefusedByRegistry() {
        return state == State.REFUSED_BY_REGISTRY;
    }

    public boolean isRefused() {
        return state != State.DONE && !isPending();
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.deployment;

/**
 * Whether the registry and the local proxies have confirmed the last registration of a unit. Immutable.
 *
 * <p>No copy is removed while the registry refuses the new instance, or a proxy refuses its route. For nginx, new
 * worker processes show the keeper that the reload has succeeded. For other proxies, the keeper has to trust the
 * commands {@code check} and {@code reload}.
 *
 * @param text what is awaited, or why it was refused
 */
public record RegistrationPropagation(State state, String text) {
    public static final RegistrationPropagation DONE = new RegistrationPropagation(State.DONE, "");
    public static final RegistrationPropagation HIDDEN =
            new RegistrationPropagation(State.HIDDEN, "maintenance or an operator keeps calls away from it");
    public static final RegistrationPropagation AWAITS_REGISTRY =
            new RegistrationPropagation(State.AWAITS_REGISTRY, "the registry");

    public enum State {
        DONE,
        /** Confirmed, but the instance gets no calls. */
        HIDDEN,
        AWAITS_REGISTRY,
        AWAITS_ROUTES,
        REFUSED_BY_REGISTRY,
        REFUSED_BY_PROXY
    }

    /** Whether a ready unit gets calls. */
    public boolean isOffered() {
        return state == State.DONE;
    }

    boolean isConfirmed() {
        return state == State.DONE || state == State.HIDDEN;
    }

    public boolean isPending() {
        return state == State.AWAITS_REGISTRY || state == State.AWAITS_ROUTES;
    }

    public boolean isRefusedByRegistry() {
        return state == State.REFUSED_BY_REGISTRY;
    }

    public boolean isRefused() {
        return !isConfirmed() && !isPending();
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

/** The options of a {@link Reconciler}. Without any, it only adds instances, and changes those that belong to its owners. */
public enum ReconcileOption {
    /** Take over wanted instances that have another owner, or none. */
    ADOPT,
    /** Remove instances that belong to the reconciler's owners but are not wanted. */
    PRUNE,
    /** The wanted instances are known to be complete, so removals that look accidental are allowed. */
    CONFIRMED,
    /** Never remove the last instance of a service, even if {@link #CONFIRMED}. */
    KEEP_SERVICES,
    /** A part of the input was skipped, so an instance may only appear to be unwanted. Removals are then checked more strictly. */
    INPUT_SKIPPED
}

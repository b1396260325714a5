// SPDX-License-Identifier: Apache-2.0
/**
 * Stores the releases of each manifest, so that an operator can return to one. Start here:
 * {@link dev.muster.keeper.history.History}.
 *
 * <p><b>The history is derived from the running units.</b> {@code HistoryRecorder} records a release when all copies
 * serve with it, so it also covers a start without a deployment. A rollback withdraws the newer releases when it
 * begins, and therefore keeps its target after an interruption. When a root keeper takes over the data directory of an
 * unprivileged one, it drops the history, because a unit could have forged it.
 */
@NullMarked
package dev.muster.keeper.history;

import org.jspecify.annotations.NullMarked;

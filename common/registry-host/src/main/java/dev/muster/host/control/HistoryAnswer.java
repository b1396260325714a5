// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.control;

/** The answer to {@link Request.History}. */
public sealed interface HistoryAnswer extends Answer permits BusyAnswer, ReleaseList {}

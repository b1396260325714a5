// SPDX-License-Identifier: Apache-2.0
/** Writes measurements as a table, a file and charts. Start here: {@link dev.muster.bench.report.Report}. */
@NullMarked
package dev.muster.bench.report;

import org.jspecify.annotations.NullMarked;

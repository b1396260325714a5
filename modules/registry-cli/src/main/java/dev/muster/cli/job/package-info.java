// SPDX-License-Identifier: Apache-2.0
/**
 * The job of {@code muster lock}: its command and every process that the command starts. {@link dev.muster.cli.job.Supervisor}
 * decides when the job has to end, and {@link dev.muster.cli.job.HostJob} acts on the processes.
 */
@NullMarked
package dev.muster.cli.job;

import org.jspecify.annotations.NullMarked;

// SPDX-License-Identifier: Apache-2.0
/**
 * The job of {@code muster lock}: its command and every process that the command starts. {@link dev.muster.host.job.Supervisor}
 * decides when the job has to end, and {@link dev.muster.host.job.HostJob} acts on the processes.
 */
@NullMarked
package dev.muster.host.job;

import org.jspecify.annotations.NullMarked;

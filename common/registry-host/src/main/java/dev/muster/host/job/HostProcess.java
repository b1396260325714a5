// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

/**
 * A process of this host that has not ended.
 *
 * @param group the id of its process group
 * @param started when it was started, in the unit of its {@link ProcessTable}; tells it from a later process with the same id
 * @param paused whether a signal has stopped it
 */
record HostProcess(long id, long parent, long group, long started, boolean paused, String name) {}

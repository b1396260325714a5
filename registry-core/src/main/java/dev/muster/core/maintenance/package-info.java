// SPDX-License-Identifier: Apache-2.0
/** The maintenance of hosts, services and instances. Start with {@link dev.muster.core.maintenance.Maintenances}. */
@NullMarked
package dev.muster.core.maintenance;

import org.jspecify.annotations.NullMarked;

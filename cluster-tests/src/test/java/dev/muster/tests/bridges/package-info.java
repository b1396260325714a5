// SPDX-License-Identifier: Apache-2.0
/** Unmodified programs of other projects with a real cluster: clients of the bridges, generated clients and Prometheus. */
@NullMarked
package dev.muster.tests.bridges;

import org.jspecify.annotations.NullMarked;

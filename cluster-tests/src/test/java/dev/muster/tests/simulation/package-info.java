// SPDX-License-Identifier: Apache-2.0
/** Tests in virtual time, and the contract that ties the simulated log to the real one. */
@NullMarked
package dev.muster.tests.simulation;

import org.jspecify.annotations.NullMarked;

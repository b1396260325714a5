// SPDX-License-Identifier: Apache-2.0
/**
 * Files for people who look for the cause of a problem, without the secrets of their owner. Start here:
 * {@link dev.muster.cli.bundle.Bundle}.
 */
@NullMarked
package dev.muster.cli.bundle;

import org.jspecify.annotations.NullMarked;

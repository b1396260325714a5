// SPDX-License-Identifier: Apache-2.0
/**
 * {@code muster services}, {@code explain}, {@code hosts}, {@code losses} and {@code maintenance}: instances and their state.
 */
@NullMarked
package dev.muster.cli.services;

import org.jspecify.annotations.NullMarked;

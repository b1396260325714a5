// SPDX-License-Identifier: Apache-2.0
/** {@code muster keeper init}: recognizes a program by its files, and writes a first manifest for it. Runs no program. */
@NullMarked
package dev.muster.cli.manifest;

import org.jspecify.annotations.NullMarked;

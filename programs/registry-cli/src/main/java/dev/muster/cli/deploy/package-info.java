// SPDX-License-Identifier: Apache-2.0
/** The commands that operate a service on its hosts over ssh. They read the command line and print results; {@code dev.muster.hosts} does the work. */
@NullMarked
package dev.muster.cli.deploy;

import org.jspecify.annotations.NullMarked;

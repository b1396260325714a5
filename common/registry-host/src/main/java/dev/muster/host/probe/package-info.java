// SPDX-License-Identifier: Apache-2.0
/**
 * Health probes over TCP, HTTP, gRPC and the protocol of PostgreSQL, for keeper and checker.
 *
 * <p>Probes of TLS leave the check of the name to the JDK where it can do it. {@code ProbeTls} compares the name itself
 * only for {@code server-name} and for names with an underscore. There is no probe for Redis or MySQL: with a password,
 * Redis tells an anonymous caller nothing about its state, and MySQL blocks a host after too many unfinished logins.
 */
@NullMarked
package dev.muster.host.probe;

import org.jspecify.annotations.NullMarked;

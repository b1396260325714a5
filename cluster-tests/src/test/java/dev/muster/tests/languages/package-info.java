// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of the clients for Java, Python and Node.js side by side. Start here:
 * {@link dev.muster.tests.languages.ScenariosTest}.
 *
 * <p>{@code PackagesTest} installs both packages and runs their tests and examples, among them event streams that are
 * split and damaged by the seed in {@code TEST_SEED}. It also runs the programs of the previous release with
 * today's packages. {@code ServersTest} runs gunicorn, Uvicorn and {@code node:cluster} under steady calls, replaces a
 * worker, and stops the server.
 *
 * <p>A further language needs a program with the commands of {@code JavaDriver}, and an entry in {@code Drivers}. To
 * run only the tests of the package for Python or Node.js, set {@code MUSTER_HTTP_ENDPOINTS} to a cluster for tests,
 * and run {@code npm test} or {@code PYTHONPATH=src python3 -m unittest discover tests} in its directory.
 */
@NullMarked
package dev.muster.tests.languages;

import org.jspecify.annotations.NullMarked;

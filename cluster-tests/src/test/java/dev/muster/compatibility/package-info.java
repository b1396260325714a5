// SPDX-License-Identifier: Apache-2.0
/**
 * Tests that this release opens the data of earlier releases and keeps the names that users rely on. The expected
 * results are in {@code src/test/resources/compatibility}, one folder for each release, and are recorded by {@code
 * record-fixtures.sh}. Start here: {@link dev.muster.compatibility.RecordedData}.
 *
 * <p>Each test checks a part of the recorded data:
 *
 * <ul>
 *   <li>{@code RecordedDataTest}: data directories of nodes and keepers, the history of a keeper, backups, disk caches, the JSON output of
 *       commands. It has the previous release, and {@code OlderRecordedDataTest} the others.
 *   <li>{@code RecordedListsTest}: Java API of all libraries, commands, exit codes, columns, settings, metrics, Spring
 *       properties, {@code hosts.sh}, names of locks, files of an installation.
 *   <li>{@code RecordedListsTest}: checks, their results and who runs them; {@code sites.yaml}, copies and reports;
 *       values of the chart; {@code index.d.ts} of the client for Node.js.
 *   <li>{@code RecordedListsTest}: shapes of Java types and of tables, which are compared exactly, from 0.5.0 on.
 *   <li>{@code RecordedCommandsTest}: command lines with their files, variables, exit codes and output, which are
 *       replayed, from 0.5.0 on.
 *   <li>{@code RecordedPythonTest}: names, parameters and defaults of the client for Python.
 *   <li>{@code RecordedHttpTest}: HTTP calls with their parameters, fields and constants.
 *   <li>{@code RecordedManifestsTest}: manifests of the keeper.
 *   <li>{@code RecordedLogTest}: logs of each feature level, which are replayed.
 *   <li>{@code RecordedEdgesTest}: a held lock and its token, the answers of the bridges, regular backups, standby
 *       directories.
 *   <li>{@code RecordedServicesTest}: a node with applied files, results of checks, copies, locks of the lock service,
 *       and registrations of Consul.
 *   <li>{@code RecordedUnitsTest}: the units that keepers have published, their problems, and the note of the notifiers, from 0.8.0 on.
 *   <li>{@code RecordedInstallationIT}: hosts with a deployed service, and the operator's directory, from 0.7.0 on. From 0.8.0 on
 *       also secrets, deployers, notifiers, and the output of the commands for services.
 *   <li>{@code DebianPackageIT}: paths of the Debian package.
 *   <li>{@code ReleasedProgramsTest}: programs that were compiled with the release.
 * </ul>
 */
@NullMarked
package dev.muster.compatibility;

import org.jspecify.annotations.NullMarked;

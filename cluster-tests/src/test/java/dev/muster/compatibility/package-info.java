// SPDX-License-Identifier: Apache-2.0
/**
 * Tests that this release opens the data of each release, and keeps the names of the previous one. The expected results
 * are in {@code src/test/resources/compatibility}, one folder for each release, and are recorded by {@code
 * record-fixtures.sh}. Start here: {@link dev.muster.compatibility.RecordedData}.
 *
 * <p>The data of each release that has recorded it:
 *
 * <ul>
 *   <li>{@code RecordedDataTest}: data directories of nodes and keepers, the history of a keeper, backups, disk caches.
 *       It has the previous release, and {@code OlderRecordedDataTest} the others.
 *   <li>{@code RecordedManifestsTest}: manifests of the keeper.
 *   <li>{@code RecordedLogTest}: logs of each feature level, which are replayed.
 *   <li>{@code RecordedEdgesTest}: a held lock and its token, the answers of the bridges, regular backups, standby
 *       directories.
 *   <li>{@code RecordedServicesTest}: a node with applied files, results of checks, copies, locks of the lock service,
 *       and registrations of Consul.
 *   <li>{@code RecordedUnitsTest}: the units that keepers have published, their problems, and the note of the notifiers.
 *   <li>{@code RecordedInstallationIT}: hosts with a deployed service, and the operator's directory, with secrets,
 *       deployers, notifiers, and the output of the commands for services.
 * </ul>
 *
 * <p>The names of the previous release:
 *
 * <ul>
 *   <li>{@code RecordedListsTest}: each {@link dev.muster.compatibility.NameList}, such as the Java API, commands,
 *       settings and metrics. {@link dev.muster.compatibility.DeliberateBreak} lists the exceptions.
 *   <li>{@code RecordedCommandsTest}: command lines with their files, variables, exit codes and output, which are
 *       replayed.
 *   <li>{@code RecordedOutputsTest}: the JSON fields of each command.
 *   <li>{@code RecordedPythonTest}: names, parameters and defaults of the client for Python.
 *   <li>{@code RecordedHttpTest}: HTTP calls with their parameters, fields and constants.
 *   <li>{@code DebianPackageIT}: paths of the Debian package.
 *   <li>{@code ReleasedProgramsTest}: programs that were compiled with the release.
 * </ul>
 */
@NullMarked
package dev.muster.compatibility;

import org.jspecify.annotations.NullMarked;

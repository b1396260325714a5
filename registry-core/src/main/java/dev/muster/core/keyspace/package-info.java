// SPDX-License-Identifier: Apache-2.0
/**
 * Keyspaces, which issue every number once, and their ledgers. Start with {@link dev.muster.core.keyspace.Keyspace}.
 *
 * <p>{@code KeyspaceChanges#next} issues a key set: a range that is committed before the reply. The high-water mark
 * never falls. A session holds at most 16 sets of a keyspace. {@code KeyspaceChanges#sessionEnded} marks the sets of an
 * expired session as lost. Without a reserve, the Java client therefore uses a set only while its session is certainly
 * alive. A reserve is taken outside the session, and counts as issued at once.
 *
 * <p>After a restore {@code core.keyspace.Keyspace#recover} closes the keyspaces without an epoch field until
 * {@code KeyspaceLifeCycle#resume}. A keyspace with a rate stays below its {@code Ceiling}, which depends only on the leader's time
 * stamp, so all backups agree on it. {@code KeyspaceRestoration#continueAll} moves the high-water mark to the value that the ceiling will
 * have 5 s later. The ceiling itself stays, so the next restore is safe, too. No change lowers a mark or a ceiling.
 *
 * <p>CLI commands and the console derive warnings about keyspaces from the request that lists them, which checks permissions. The
 * public status of a node has no such warnings, and {@code KeyspaceGauges} only counts.
 */
@NullMarked
package dev.muster.core.keyspace;

import org.jspecify.annotations.NullMarked;

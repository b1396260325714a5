// SPDX-License-Identifier: Apache-2.0
/**
 * Prevents privilege escalation through files when the keeper runs as root. {@link dev.muster.host.rights.ResolvedPath} tells who
 * can redirect a path, and {@link dev.muster.host.rights.UntrustedFiles} uses such a path safely.
 *
 * <p>The permissions of manifests, environment files and templates are checked at each read. The owner of a higher directory can
 * only rename the directories of root below it. Only the unit's user can enter a cache directory; the keeper reads nothing in it,
 * and follows no link when it deletes it. Variables take effect after the switch to the user, also for commands and probes. If the
 * user can redirect the path of the working directory, it is entered with the user's rights.
 *
 * <p>In the path of a route file, a link that a user can change is followed only into a directory of that user.
 * Otherwise the keeper replaces a linked file, and refuses a linked directory.
 *
 * <p>A pid file has to name a process of the user, and {@code MUSTER_MARK} counts only on processes of the user or
 * root. Of a JVM, the keeper reads only regular files, sends commands only to a socket of the JVM's user, and accepts
 * only a heap dump of that user.
 */
@NullMarked
package dev.muster.host.rights;

import org.jspecify.annotations.NullMarked;

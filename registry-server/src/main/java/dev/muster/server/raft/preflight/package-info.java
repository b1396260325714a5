// SPDX-License-Identifier: Apache-2.0
/**
 * What happens to the files of Ratis before Ratis reads them: checks, repairs, and copies with checksums of the files
 * that have none. A folder that could break a guarantee is refused. Start here:
 * {@link dev.muster.server.raft.preflight.StoragePreflight}.
 *
 * <h2>Muster checks the files of Ratis</h2>
 *
 * <p>Ratis refuses a log whose last entry was torn by a power failure, takes a vanished log for empty, and stores votes
 * and members without checksums. So a node keeps checksummed copies, and a durable mark up to which its log was
 * certainly good. Revisit this decision when Ratis has such checks itself.
 *
 * <p>Rejected: truncating every damaged end of a log (loses confirmed entries); refusing every such log (each power
 * failure would require a node to be replaced); a durable mark at the fsynced index (a new leader may truncate
 * uncommitted entries).
 */
@NullMarked
package dev.muster.server.raft.preflight;

import org.jspecify.annotations.NullMarked;

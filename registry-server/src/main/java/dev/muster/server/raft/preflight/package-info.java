// SPDX-License-Identifier: Apache-2.0
/**
 * What happens to the files of Ratis before Ratis reads them: checks, repairs, and copies with checksums of the files that
 * have none. A folder that could break a guarantee is refused. Start here: {@link
 * dev.muster.server.raft.preflight.StoragePreflight}.
 */
@NullMarked
package dev.muster.server.raft.preflight;

import org.jspecify.annotations.NullMarked;

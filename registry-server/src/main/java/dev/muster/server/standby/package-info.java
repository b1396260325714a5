// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a site from serving after its standby site has taken over. Start here: {@link dev.muster.server.standby.StandbyCheck}.
 */
@NullMarked
package dev.muster.server.standby;

import org.jspecify.annotations.NullMarked;

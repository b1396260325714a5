// SPDX-License-Identifier: Apache-2.0
/** What a replica is started with: its group and its options. */
@NullMarked
package dev.muster.server.raft.config;

import org.jspecify.annotations.NullMarked;

// SPDX-License-Identifier: Apache-2.0
/** What a replica is started with: its group, its options and the addresses of the members. */
@NullMarked
package dev.muster.server.raft.config;

import org.jspecify.annotations.NullMarked;

// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.session.ClientSession;
import java.time.Duration;

/** What all keyspaces of a client share. */
record KeyContext(
        EventLoop loop,
        BlockingCalls blocking,
        ClientSession session,
        KeySetRequests requests,
        LeaderContact contact,
        Duration timeout) {}

// SPDX-License-Identifier: Apache-2.0
/**
 * The calls with which programs register themselves at an agent of Consul. Start with {@link
 * dev.muster.bridge.consul.agent.AgentBridge}; {@link dev.muster.bridge.consul.agent.AgentWrites} explains how leases implement a
 * check.
 */
@NullMarked
package dev.muster.bridge.consul.agent;

import org.jspecify.annotations.NullMarked;

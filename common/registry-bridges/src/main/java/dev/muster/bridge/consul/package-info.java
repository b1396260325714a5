// SPDX-License-Identifier: Apache-2.0
/**
 * The calls with which programs read services from Consul. Start with {@link dev.muster.bridge.consul.ConsulBridge}.
 */
@NullMarked
package dev.muster.bridge.consul;

import org.jspecify.annotations.NullMarked;

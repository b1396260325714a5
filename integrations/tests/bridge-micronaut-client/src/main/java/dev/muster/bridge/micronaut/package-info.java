// SPDX-License-Identifier: Apache-2.0
/** An application with Micronaut's client of Consul. */
package dev.muster.bridge.micronaut;

// SPDX-License-Identifier: Apache-2.0
/** An application as users of other registries have it. */
package dev.muster.bridge.clients;

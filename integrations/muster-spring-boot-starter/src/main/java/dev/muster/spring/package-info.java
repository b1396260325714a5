// SPDX-License-Identifier: Apache-2.0
/**
 * Registers a Spring Boot application, and provides a {@link dev.muster.client.MusterClient}. Start here:
 * {@link dev.muster.spring.MusterProperties}.
 */
@NullMarked
package dev.muster.spring;

import org.jspecify.annotations.NullMarked;

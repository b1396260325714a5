// SPDX-License-Identifier: Apache-2.0
/** The interfaces of Spring Cloud: discovery clients, service registry and load balancer. */
@NullMarked
package dev.muster.spring.cloud;

import org.jspecify.annotations.NullMarked;

// SPDX-License-Identifier: Apache-2.0
/** Primary keys for Hibernate; see {@link dev.muster.spring.jpa.MusterId}. */
@NullMarked
package dev.muster.spring.jpa;

import org.jspecify.annotations.NullMarked;

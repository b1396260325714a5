// SPDX-License-Identifier: Apache-2.0
/**
 * What a request may contain, whatever the state is. Start with {@link dev.muster.core.validation.Validation}.
 *
 * <p>Feature level 2 has introduced these rules. Service names ignore case, and are listed in lower case. Instance ids
 * may contain {@code ._-:#@%+}; before, the ids of Eureka with colons or capital letters were not accepted. Hosts such
 * as {@code 10.0.0.5:8080}, {@code 10.0.0.256} and {@code host-} are refused, unless already listed.
 */
@NullMarked
package dev.muster.core.validation;

import org.jspecify.annotations.NullMarked;

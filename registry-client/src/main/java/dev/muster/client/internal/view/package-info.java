// SPDX-License-Identifier: Apache-2.0
/**
 * Views: copies of instance lists that one stream keeps current, and their cache on disk. Start with {@code WatchStream}.
 */
@NullMarked
package dev.muster.client.internal.view;

import org.jspecify.annotations.NullMarked;

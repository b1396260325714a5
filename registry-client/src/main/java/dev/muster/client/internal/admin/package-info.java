// SPDX-License-Identifier: Apache-2.0
/** Administration: members, access control and backups. */
@NullMarked
package dev.muster.client.internal.admin;

import org.jspecify.annotations.NullMarked;

// SPDX-License-Identifier: Apache-2.0
/** Instances in YAML files. Start here: {@link dev.muster.sync.file.InstanceFiles}. */
@NullMarked
package dev.muster.sync.file;

import org.jspecify.annotations.NullMarked;

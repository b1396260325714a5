// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.lifecycle;

/** Where the manifest comes from with which a keeper resumes a unit. */
public enum ManifestOrigin {
    /** The directory of the manifests. It replaces the stored manifest, unless its deployment has not succeeded. */
    FILE,
    /** The unit's state file, because the directory has no usable manifest. */
    STORED
}

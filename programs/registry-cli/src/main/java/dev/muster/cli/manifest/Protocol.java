// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.manifest;

/** What a program serves, if the user says so. */
public enum Protocol {
    HTTP,
    GRPC,
    /** The program has no port. */
    NONE
}

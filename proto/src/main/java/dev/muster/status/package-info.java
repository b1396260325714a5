// SPDX-License-Identifier: Apache-2.0
/** How errors of the registry travel in gRPC statuses, and how programs read the details of errors and events. */
package dev.muster.status;

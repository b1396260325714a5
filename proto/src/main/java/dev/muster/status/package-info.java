// SPDX-License-Identifier: Apache-2.0
/**
 * What nodes and clients have to read alike: how errors of the registry travel in gRPC statuses, the details of errors and events, and how
 * bad the state of a service is.
 */
package dev.muster.status;

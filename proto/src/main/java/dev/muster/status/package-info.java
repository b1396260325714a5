// SPDX-License-Identifier: Apache-2.0
/**
 * What nodes and clients have to read alike: how errors of the registry travel in gRPC statuses, the details of errors and events, and how
 * bad the state of a service is.
 *
 * <h2>Programs decide by fields, and texts are for people</h2>
 *
 * <p>Events and errors have a field for each detail that a program needs, so better wording changes no behaviour.
 * {@code EventAndErrorDetails} reads the field, or the text of an event that was stored without it.
 *
 * <p>Rejected alternative: a new error reason for each kind of refusal. Released clients treat an unknown reason as a failure that does
 * not come from a registry.
 */
package dev.muster.status;

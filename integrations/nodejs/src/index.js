// SPDX-License-Identifier: Apache-2.0

// The clients for Python and Node.js have one design. They use HTTP and the standard library, and have no session.
// "transport" chooses nodes and repeats each write with one idempotency key. "registration" renews a lease of its
// own, so the number of instances in a renewal shows a removal or replacement, without new state in the core. "view"
// reads server-sent events, and "lock" uses the lock calls. "serve" ties a registration to a server.
//
// Rejected: gRPC (large dependencies); short polls (the whole list each time); a new type of event for progress
// (older readers expect none).

export { Client } from './client.js';
export { MusterError } from './errors.js';

// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

/** The numbers of the types of records that this server knows. */
final class RecordType {
    static final int A = 1;
    static final int NS = 2;
    static final int SOA = 6;
    static final int AAAA = 28;
    static final int SRV = 33;
    static final int OPT = 41;
    /** In a query: all types. One of them is a complete answer (RFC 8482). */
    static final int ANY = 255;

    private RecordType() {}
}

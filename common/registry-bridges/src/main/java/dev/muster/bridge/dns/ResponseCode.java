// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

/** The response codes of DNS that this server uses. */
enum ResponseCode {
    NO_ERROR(0),
    FORMAT_ERROR(1),
    SERVER_FAILURE(2),
    /** The name does not exist, and no name below it. */
    NO_SUCH_NAME(3),
    NOT_IMPLEMENTED(4),
    REFUSED(5),
    BAD_VERSION(16);

    private final int number;

    ResponseCode(int number) {
        this.number = number;
    }

    /** The part of the number in the header of a message. */
    int lowBits() {
        return number & 0xF;
    }

    /** The part of the number in the OPT record. */
    int highBits() {
        return number >> 4;
    }
}

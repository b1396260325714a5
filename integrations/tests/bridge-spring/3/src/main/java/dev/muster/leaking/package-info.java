// SPDX-License-Identifier: Apache-2.0
/** An application that runs out of memory, for the tests of the keeper. */
package dev.muster.leaking;

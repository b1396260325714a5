// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;

/**
 * A sequence of numbers that are unique across all processes. Thread-safe.
 *
 * <pre>{@code
 * Keyspace invoices = muster.keyspace("invoice");
 * long number = invoices.nextLong();
 * }</pre>
 *
 * <p>The client prefetches ranges of numbers, called key sets. {@link #next} therefore waits for the network only at
 * the start and when the numbers are used faster than new sets arrive. The size of the sets adapts to the usage.
 *
 * <p><b>With a reserve.</b> A reserve is a stock of numbers for outages of the registry. For a keyspace with a rate, the client holds
 * enough numbers for ten minutes at the measured consumption. Apart from the first set, this default reserve is at most ten times as many
 * numbers as the process has used so far. {@link MusterClient#keyspace(String, Duration)} sets another duration, for any keyspace. A
 * reserve is at most an eighth of the available numbers. It stays valid during an outage and after the session has ended. If the keyspace
 * has a rate, the reserve also stays valid after a restore; otherwise it is dropped when the client sees a restored or another cluster.
 * Its unused numbers are not returned.
 *
 * <p><b>Without a reserve.</b> The session holds up to two sets. Each lasts about a second and contains at most
 * 1,048,576 numbers. The paragraphs on unused numbers and disconnected processes describe this case.
 *
 * <p><b>Guarantee.</b> No number is returned twice, by any process, under any fault. A majority of the nodes has
 * committed each set before the client receives it, and the registry never issues it again. The ledger shows every used
 * number as held, issued or lost. If a restored or new cluster does not continue above the numbers that this client
 * has had, the client refuses its sets until the keyspace is advanced.
 *
 * <p><b>Unused numbers.</b> {@link #close} returns them to the registry. If the process dies, or sends no keep-alive
 * until its session expires, it is unknown which numbers it used: the registry marks its sets as lost and never issues
 * them again.
 *
 * <p><b>Disconnected processes.</b> A process that is disconnected or suspended stops returning numbers before the
 * registry can end its session. It returns numbers only for nine tenths of the session timeout after it sent the last
 * acknowledged keep-alive, measured with the monotonic clock of this machine. After that, {@code next} waits for the
 * registry. If the session still exists, it continues with the same sets, otherwise with new sets of the next session.
 *
 * <p>In two cases a number that the ledger shows as lost can still be returned: if the thread is suspended between this
 * check and the return of {@code next}, and if the monotonic clock of the machine stops while the machine sleeps. Even
 * then the number is returned only once.
 *
 * <p><b>Order.</b> The numbers of one process mostly increase, with gaps. The numbers of different processes are not
 * ordered by time.
 */
public interface Keyspace extends AutoCloseable {
    /** Returns the name of the keyspace. */
    String name();

    /**
     * Returns a unique number. Blocks, at most for the request timeout, if no prefetched number is available.
     *
     * @throws MusterException if there is no number; none was used then. The reason is
     *     {@link MusterException.Reason#NOT_FOUND} if the keyspace does not exist,
     *     {@link MusterException.Reason#EXHAUSTED} if it has no numbers left, {@link MusterException.Reason#CLOSED} if
     *     it is closed or retired or would repeat numbers, {@link MusterException.Reason#LIMIT} if its rate allowed
     *     none in time, and {@link MusterException.Reason#UNAVAILABLE} if none arrived in time
     */
    Key next();

    /**
     * Returns a unique number, and waits at most this long for it instead of the request timeout. Use it where a thread of a
     * server must not be blocked for long.
     *
     * @throws MusterException like {@link #next()}
     */
    Key next(Duration timeout);

    /**
     * Returns a unique number as a {@code long}, for keyspaces of up to 63 bits. Blocks and throws like {@link #next}.
     *
     * @throws ArithmeticException if the number is greater than {@link Long#MAX_VALUE}; the number is used up
     *     nevertheless
     */
    default long nextLong() {
        return next().toLong();
    }

    /**
     * Fetches the first numbers without using one, for example at the start of an application. Blocks and throws like
     * {@link #next}. Does nothing with a reserve of zero.
     */
    default void prefetch() {}

    /**
     * Returns a view for the threads of a server, which must not pile up during an outage. If no number is left and no
     * leader has answered for the request timeout, {@link #next} and {@link #prefetch} of the view fail at once with
     * {@link MusterException.Reason#UNAVAILABLE}, until the registry answers again. That time counts from the loss of
     * contact, which the keep-alives of the session reveal, so callers still wait through a failover.
     *
     * <p>From now on, the client fills the reserve without waiting for a caller. A reserve of ten minutes or more then holds a minimum of
     * about 1,000 numbers; that minimum is lower if the keyspace has less than 100 million left. A keyspace of 96 bits or more, which
     * cannot have a rate, gets the default reserve. The view shares the numbers and {@link #close} with this object.
     *
     * <p>The reserve is filled in this way only if the keyspace has a rate or a width of 96 bits or more, or if the application has set
     * the duration of the reserve. If the process has never had contact with the registry, the request timeout counts from its start.
     */
    default Keyspace failFast() {
        return this;
    }

    /**
     * Fetches a range of consecutive numbers for the caller. Blocks until the registry has issued it. {@link #close}
     * does not return these numbers.
     *
     * @param size how many numbers, 1 to 1,048,576
     * @throws MusterException with the same reasons as {@link #next}; if the fate is
     *     {@link MusterException.Fate#UNKNOWN}, the registry may have issued an unused range
     */
    KeySet nextSet(int size);

    /**
     * Returns the unused prefetched numbers to the registry. Waits at most for the request timeout. Numbers that the
     * registry has not received back count as issued when the session is closed.
     *
     * <p>The object is reference-counted: it stays usable, and keeps its reserve, until it has been closed once for each call of
     * {@link MusterClient#keyspace} that returned it. Further calls have no effect.
     */
    @Override
    void close();
}

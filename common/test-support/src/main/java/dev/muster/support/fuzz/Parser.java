// SPDX-License-Identifier: Apache-2.0
package dev.muster.support.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A parser with its contract: each input gives a result or a typed refusal, in bounded time and memory. It is called in memory, and
 * must not resolve, connect to, run or open anything that its input names. Not thread-safe.
 */
public final class Parser {
    /** The length for YAML. A tab that SnakeYAML rejects costs one more parse, up to 1,000 times, which breaks the bounds in longer files. */
    public static final int YAML_BYTES = 2 * 1024;

    /** Processor time of the calling thread, so other load on the machine does not count. */
    private static final long MAX_MILLIS = 3_000;

    /** All that is allocated for one input, garbage included. */
    private static final long MAX_MEBIBYTES = 512;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Reads one input. */
    @FunctionalInterface
    public interface Reader<T> {
        /** Returns false, or throws a refusal, if the input is invalid. */
        boolean accepts(T input) throws Exception;
    }

    private final String name;
    private final Reader<byte[]> reader;
    private final Set<Class<?>> refusals = new HashSet<>();
    private final List<byte[]> samples = new ArrayList<>();
    private final List<byte[]> findings = new ArrayList<>();
    private int maxBytes = 8 * 1024;
    private int rounds = 64;

    private Parser(String name, Reader<byte[]> reader) {
        this.name = name;
        this.reader = reader;
    }

    public static Parser ofBytes(String name, Reader<byte[]> reader) {
        return new Parser(name, reader);
    }

    /** Returns a parser that gets its input decoded as UTF-8, with a replacement for other bytes. */
    public static Parser ofText(String name, Reader<String> reader) {
        return new Parser(name, bytes -> reader.accepts(new String(bytes, UTF_8)));
    }

    /** Makes exactly this class a refusal. A subclass, such as {@link NumberFormatException}, is an accident. */
    public Parser refusingWith(Class<? extends Exception> refusal) {
        refusals.add(refusal);
        return this;
    }

    /** Sets the length of the longest generated input: the limit of the product, if it has one. The default is 8 KiB. */
    public Parser upTo(int bytes) {
        maxBytes = bytes;
        return this;
    }

    /** Sets the number of damaged samples. The default is 64. */
    public Parser rounds(int count) {
        rounds = count;
        return this;
    }

    /** Adds valid inputs. */
    public Parser samples(String... texts) {
        Stream.of(texts).forEach(text -> sample(text.getBytes(UTF_8)));
        return this;
    }

    /** Adds a valid input. */
    public Parser sample(byte[] bytes) {
        samples.add(bytes.clone());
        return this;
    }

    /** Adds inputs that once broke the contract. */
    public Parser findings(String... texts) {
        Stream.of(texts).forEach(text -> findings.add(text.getBytes(UTF_8)));
        return this;
    }

    String name() {
        return name;
    }

    List<byte[]> validInputs() {
        return List.copyOf(samples);
    }

    List<byte[]> foundInputs() {
        return List.copyOf(findings);
    }

    int maxBytes() {
        return maxBytes;
    }

    int roundCount() {
        return rounds;
    }

    /** Throws what the parser throws, also a refusal. */
    void requireAccepted(byte[] input) throws Exception {
        if (!reader.accepts(input)) {
            throw new AssertionError("a sample is refused");
        }
    }

    /** Throws if the input breaks the contract. */
    void check(byte[] input) throws Exception {
        // The first call may have loaded classes.
        Optional<String> excess = excess(input).isEmpty() ? Optional.empty() : excess(input);
        if (excess.isPresent()) {
            throw new AssertionError(name + " needs " + excess.get() + " for " + input.length + " bytes");
        }
    }

    private Optional<String> excess(byte[] input) throws Exception {
        long nanosBefore = THREADS.getCurrentThreadCpuTime();
        long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
        try {
            boolean unused = reader.accepts(input);
        } catch (Exception e) {
            if (!refusals.contains(e.getClass())) {
                throw e;
            }
        }
        long millis = (THREADS.getCurrentThreadCpuTime() - nanosBefore) / 1_000_000;
        long mebibytes = (THREADS.getCurrentThreadAllocatedBytes() - bytesBefore) >> 20;
        if (mebibytes > MAX_MEBIBYTES) {
            return Optional.of(mebibytes + " MiB (expected: at most " + MAX_MEBIBYTES + ")");
        }
        return millis > MAX_MILLIS
                ? Optional.of(millis + " ms (expected: at most " + MAX_MILLIS + ")")
                : Optional.empty();
    }
}

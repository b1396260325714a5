// SPDX-License-Identifier: Apache-2.0
/**
 * Fuzzing of parsers. A test lists its {@link Parser}s in a {@link FuzzTarget}, and passes that to {@link Fuzz#run}.
 *
 * <p>A parser has to answer each input with a result or a typed refusal, within 3 s of CPU time and 512 MiB of
 * allocations. Any other exception, and a stack overflow, is a finding.
 *
 * <p>These are the targets and their inputs:
 *
 * <ul>
 *   <li>{@code HttpFuzzTest}: requests to the routes in {@code ApiRoutes}: URL, headers, character sets, JSON, times.
 *   <li>{@code ParsedSizeFuzzTest}: encoded gRPC requests, whose size is estimated before they are parsed.
 *   <li>{@code EurekaFuzzTest}: registrations in JSON and XML, the stored entry, paths, basic authentication.
 *   <li>{@code ConsulFuzzTest}: registrations with their checks, the stored entry, queries, paths.
 *   <li>{@code ConfigFuzzTest}: the metadata of checks and sites, durations, addresses, the YAML file of a node.
 *   <li>{@code ProbeFuzzTest}: responses to probes (HTTP, gRPC, PostgreSQL).
 *   <li>{@code SyncFuzzTest}: {@code --allow}, the files of {@code muster apply} and of a mirror, the answers of
 *       Kubernetes.
 *   <li>{@code KeeperFuzzTest}: logs, exception events and thread dumps of JVMs; manifests, templates of routes.
 *   <li>{@code HeapDumpFuzzTest}: heap dumps, plain and compressed.
 *   <li>{@code PemFuzzTest}: certificates and private keys.
 *   <li>{@code ArgumentsFuzzTest}: command lines up to where picocli takes over, {@code --since}, {@code --at},
 *       {@code --selector}.
 * </ul>
 *
 * <p>{@code ./mvnw verify} runs the valid samples, all earlier findings, and samples that a seed has damaged. Some of
 * these have a part repeated up to the parser's size limit, which reveals recursion and quadratic work. YAML gets only
 * 2 KiB, because each of up to 1,000 misplaced tabs costs one more parse. Full scale adds a coverage-guided search with
 * Jazzer (https://github.com/CodeIntelligenceTesting/jazzer), on inputs of up to 4 KiB. Only the search needs native
 * code, which Jazzer has for Linux, macOS and Windows.
 *
 * <p>To search for five minutes in one target, instead of 30 s:
 *
 * <pre>{@code
 * ./mvnw -pl common/registry-bridges -am test -Dtest=ConsulFuzzTest -Dsurefire.failIfNoSpecifiedTests=false \
 *   -Dfuzz.seconds=300
 * }</pre>
 *
 * <p>To damage three times as many samples, and search, add {@code -Dtest.scale=full}.
 *
 * <p>To repeat a seed, add {@code -Dfuzz.seed=42}.
 *
 * <p>{@code target/fuzz} of the module has each failing input, and the log and corpus of the search. In a file
 * {@code crash-*} of the search, the first byte selects the parser. Add a repaired input to {@code Parser#findings}.
 *
 * <p>For a new parser, add a {@code Parser} with valid samples to a target. It runs in memory: it must not resolve,
 * connect to, run or open what its input names.
 */
@NullMarked
package dev.muster.support.fuzz;

import org.jspecify.annotations.NullMarked;

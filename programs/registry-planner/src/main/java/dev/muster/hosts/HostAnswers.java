// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.ssh.Answer;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The answers of several hosts to one step, in the order of the hosts. Immutable. */
record HostAnswers(Map<String, Answer> byHost) {
    Answer of(String host) {
        return Objects.requireNonNull(byHost.get(host));
    }

    /** Returns the hosts on which the call has failed. */
    List<String> failed() {
        return byHost.keySet().stream().filter(host -> of(host).hasFailed()).toList();
    }

    /** Returns "HOST: WHAT: ERRORS" for each failure. */
    List<String> problems(String what) {
        return failed().stream()
                .map(host -> host + ": " + what + ": " + of(host).errorText())
                .toList();
    }

    /** Returns each line of the output with its host before it. */
    List<String> report() {
        return byHost.keySet().stream()
                .flatMap(host -> of(host).output().stream().map(line -> host + ": " + line))
                .toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/** Reads an {@link Input} from standard input and prints its plan, one {@link HostStep} on each line. Only hosts.sh calls it. */
public final class PlannerMain {
    private PlannerMain() {}

    /** Ends with 0 also if the command is refused: a refusal is a plan. */
    public static void main(String[] arguments) throws IOException {
        // This encoding passes all bytes of paths and messages through.
        String text = new String(System.in.readAllBytes(), StandardCharsets.ISO_8859_1);
        String plan = Planner.plan(Input.parse(text)).stream()
                .map(step -> step.line() + "\n")
                .collect(Collectors.joining());
        System.out.writeBytes(plan.getBytes(StandardCharsets.ISO_8859_1));
        System.exit(System.out.checkError() ? 1 : 0);
    }
}

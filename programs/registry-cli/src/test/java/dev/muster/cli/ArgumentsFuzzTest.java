// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.Context;
import dev.muster.cli.context.MomentArgument;
import dev.muster.cli.context.SinceArgument;
import dev.muster.cli.output.Console;
import dev.muster.host.StopSignal;
import dev.muster.selector.MetadataSelector;
import dev.muster.support.fuzz.Fuzz;
import dev.muster.support.fuzz.FuzzTarget;
import dev.muster.support.fuzz.Parser;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.UnmatchedArgumentException;

/** Command lines up to where picocli takes over, and the values that name a time. No command runs. */
final class ArgumentsFuzzTest implements FuzzTarget {
    @Test
    void eachInputGivesAResultOrARefusal() throws Exception {
        Fuzz.run(this);
    }

    @Override
    public List<Parser> parsers() {
        return List.of(
                // An unknown command makes picocli read the annotations of all commands.
                Parser.ofText("line", ArgumentsFuzzTest::scan)
                        .refusingWith(UnknownCommandException.class)
                        .refusingWith(UnmatchedArgumentException.class)
                        .rounds(3)
                        .samples(
                                "--timeout=5s -w json services -wjson ls --all",
                                "lock --timeout 1s -wjson nightly -- job -x @y",
                                "help keys create"),
                Parser.ofText(
                                "since",
                                text -> SinceArgument.parse(text).toInstant().toEpochMilli() != 0)
                        .refusingWith(IllegalArgumentException.class)
                        .samples("1h30m", "2026-11-22T03:00:00.5+0100", "+12026-11-22T03:00Z")
                        .findings("+999999999-11-22T03:00Z"),
                Parser.ofText("selector", text -> !MetadataSelector.parse(text).selectsAll())
                        .refusingWith(MetadataSelector.InvalidException.class)
                        .samples("env=prod,tier!=web,canary,!old,zone==a,version!==2", "a\\,b=c\\ d"),
                Parser.ofText("moment", text -> MomentArgument.parse(text).toMoment() != null)
                        .refusingWith(IllegalArgumentException.class)
                        .samples("4711", "10d", "2026-11-22T03:00:00Z"));
    }

    private static boolean scan(String line) {
        // A second @ keeps a word from naming a file.
        String[] words = Stream.of(line.split(" ", -1))
                .map(word -> word.startsWith("@") ? "@" + word : word)
                .toArray(String[]::new);
        PrintWriter output = new PrintWriter(new StringWriter());
        MusterCommand top = new MusterCommand();
        Context context = new Context(
                top.options(),
                Map.of(),
                new Console(output, output),
                (settings, ttl) -> {
                    throw new AssertionError("scanning needs no cluster");
                },
                new StopSignal(),
                () -> 0);
        return new ArgumentScanner(new Commands(top, context), new ArgumentReader(words)).scan().length > 0;
    }
}

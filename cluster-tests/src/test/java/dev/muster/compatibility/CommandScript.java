// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.cli.InProcessCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs a script of command lines and files at a node. The result is the same script with the exit code and the output
 * of each command, so a recording can be run again. {@code recording/command-lines.txt} describes the format.
 *
 * @param format the value of {@code MUSTER_WRITE_OUT}
 * @param folder the folder for the files
 */
record CommandScript(String format, String endpoint, Path folder) {
    private static final String INDENT = "    ";

    /** A line of a script, and the indented lines below it: the content of a file, or the result of a command. */
    record Step(String line, List<String> body) {}

    /** Records a script. Arguments: the format, the endpoint, an empty folder, the script and the file to write. */
    public static void main(String[] arguments) throws IOException {
        CommandScript script = new CommandScript(arguments[0], arguments[1], Path.of(arguments[2]));
        List<String> recording = new ArrayList<>();
        for (Step step : parse(Files.readAllLines(Path.of(arguments[3])))) {
            recording.add(step.line());
            script.run(step).forEach(line -> recording.add(INDENT + line));
        }
        Files.write(Path.of(arguments[4]), recording);
    }

    static List<Step> parse(List<String> lines) {
        List<Step> steps = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith(INDENT)) {
                steps.get(steps.size() - 1).body().add(line.substring(INDENT.length()));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                steps.add(new Step(line, new ArrayList<>()));
            }
        }
        return steps;
    }

    /** Runs a step, and returns the body that it has in a recording. */
    List<String> run(Step step) throws IOException {
        String[] parts = step.line().split(" ", 2);
        return switch (parts[0]) {
            case "$" -> command(parts[1]);
            case "write" -> {
                Path file = folder.resolve(parts[1]);
                Files.createDirectories(file.getParent());
                Files.write(file, step.body().stream().map(this::expand).toList());
                yield step.body();
            }
            default -> throw new IllegalArgumentException(step.line() + " (expected: '$ COMMAND' or 'write FILE')");
        };
    }

    private List<String> command(String line) {
        List<String> words =
                Arrays.stream(line.split(" +", -1)).map(this::expand).toList();
        int program = words.indexOf("muster");
        int end = words.contains("~") ? words.indexOf("~") : words.size();
        Map<String, String> environment = new HashMap<>(
                Map.of("MUSTER_ENDPOINTS", endpoint, "MUSTER_WRITE_OUT", format, "MUSTER_TIMEOUT", "60s"));
        words.subList(0, program).stream()
                .map(variable -> variable.split("=", 2))
                .forEach(variable -> environment.put(variable[0], variable[1]));
        // Stops the commands that run until Ctrl-C.
        int lines = words.contains("watch") || words.contains("tail") ? 1 : Integer.MAX_VALUE;
        InProcessCli.Result result = InProcessCli.run(
                environment, lines, words.subList(program + 1, end).toArray(String[]::new));
        if (result.exitCode() != 0) {
            System.err.print(line + "\n" + result.err().indent(INDENT.length()));
        }
        String output = result.out().replace(folder.toString(), "FOLDER").replace(endpoint, "ADDRESS");
        List<String> body = new ArrayList<>(List.of("exit " + result.exitCode()));
        body.addAll(StableOutput.of(output, words.subList(end, words.size())));
        return body;
    }

    private String expand(String text) {
        return text.replace("ADDRESS", endpoint).replace("FOLDER", folder.toString());
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks files in other languages than Java: all of them with a linter, and sources with a type checker. */
record Linters(Checkout checkout, Shell shell) {
    static final String EXEMPT = ".ci/lint/exempt.txt";

    private static final Pattern SHEBANG = Pattern.compile("#![^\\n]*\\b(?:ba|da)?sh\\b");
    private static final Pattern TEST = Pattern.compile("(.*/)?tests?/.*|.*\\.test\\.\\w+");
    private static final Pattern TYPE_ERROR = Pattern.compile("(\\S[^(]*)\\(\\d+,\\d+\\): error .*");
    private static final String TYPE_CHECK = "tsc --noEmit --pretty false --strict --allowJs --checkJs --skipLibCheck"
            + " --target es2022 --module preserve --types node --typeRoots";

    /** Prints the complaints, and returns whether there are none. */
    boolean pass() {
        List<String> complaints = complaints();
        complaints.forEach(System.out::println);
        return complaints.isEmpty();
    }

    /** Returns the complaints about all files that are not exempt, one text for each tool. */
    List<String> complaints() {
        Set<String> exempt = checkout.read(EXEMPT).lines().collect(Collectors.toSet());
        List<String> files = only(checkout.files(".*"), file -> !exempt.contains(file));
        List<String> python = only(files, file -> file.endsWith(".py"));
        List<String> script = only(files, file -> file.matches(".*\\.[cm]?[jt]s"));
        List<String> complaints = new ArrayList<>();
        check(complaints, "shellcheck --external-sources", only(files, this::isShell));
        check(complaints, "actionlint", only(files, file -> file.startsWith(".github/workflows/")));
        check(complaints, "ruff check --no-cache --config .ci/lint/ruff.toml", python);
        check(complaints, "mypy --strict --cache-dir /dev/null", sources(python));
        check(complaints, "eslint --max-warnings 0 --config .ci/lint/eslint.config.cjs", script);
        checkTypes(complaints, only(sources(script), file -> !file.startsWith(".ci/lint/")), exempt);
        return complaints;
    }

    private void check(List<String> complaints, String tool, List<String> files) {
        if (!files.isEmpty()) {
            Shell.Output output = shell.output(tool, files);
            if (output.code() != 0) {
                complaints.add(tool + ":\n" + output.text());
            }
        }
    }

    /** The compiler also complains about the files that the new ones import. Those that are exempt do not count. */
    private void checkTypes(List<String> complaints, List<String> files, Set<String> exempt) {
        if (files.isEmpty()) {
            return;
        }
        List<String> arguments = new ArrayList<>(List.of(shell.variables().get("NODE_PATH") + "/@types"));
        arguments.addAll(files);
        Shell.Output output = shell.output(TYPE_CHECK, arguments);
        List<String> errors = only(output.text().lines().toList(), line -> !line.startsWith(" "));
        List<String> ours =
                only(errors, line -> !exempt.contains(TYPE_ERROR.matcher(line).replaceFirst("$1")));
        if (output.code() != 0 && (errors.isEmpty() || !ours.isEmpty())) {
            complaints.add("tsc:\n" + String.join("\n", ours));
        }
    }

    private boolean isShell(String file) {
        boolean hasEnding = file.lastIndexOf('.') > file.lastIndexOf('/');
        return hasEnding
                ? file.endsWith(".sh")
                : SHEBANG.matcher(checkout.read(file)).lookingAt();
    }

    private static List<String> sources(List<String> files) {
        return only(files, TEST.asMatchPredicate().negate());
    }

    private static List<String> only(List<String> files, Predicate<String> condition) {
        return files.stream().filter(condition).toList();
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Names that the programs and scripts of users depend on. A release keeps those of the previous one, apart from each
 * {@link DeliberateBreak}.
 *
 * @param file the file with the recorded names
 * @param names lists the names of the release on the class path
 * @param kept whether the listed names still contain a recorded one
 * @param rule tells a developer who removed a name what to do
 */
record NameList(String file, Supplier<Set<String>> names, BiPredicate<String, Set<String>> kept, String rule) {
    static final NameList SHAPES = new NameList(
            "shapes.txt",
            Shapes::names,
            NameList::contains,
            "An addition breaks switches, record patterns, implementations or scripts. Put new data into a new type,"
                    + " an overload, a default method or a JSON field.");

    static final List<NameList> ALL = List.of(
            SHAPES,
            new NameList(
                    "api.txt",
                    PublicApi::names,
                    NameList::contains,
                    "Programs are compiled against it. Keep it, and add the better one beside it."),
            new NameList(
                    "commands.txt",
                    CommandNames::names,
                    CommandNames::isKept,
                    "Scripts call it. Keep it, hidden from the help if necessary, and require nothing new."),
            new NameList(
                    "settings.txt",
                    SettingNames::names,
                    NameList::contains,
                    "Installations are configured with it. Keep the name and the default value."),
            new NameList(
                    "exit-codes.txt",
                    ExitCodes::names,
                    NameList::contains,
                    "Scripts and supervisors check it. Keep the number, and use a new number for a new meaning."),
            new NameList(
                    "report-fields.txt",
                    ReportFields::names,
                    NameList::contains,
                    "Scripts read the JSON field. Keep it, and add new fields beside it."),
            new NameList(
                    "metrics.txt",
                    MetricNames::names,
                    NameList::contains,
                    "Alerts and dashboards query it. Keep its name, type and labels."),
            new NameList(
                    "libraries.txt",
                    LibraryApi::names,
                    NameList::contains,
                    "Programs are compiled against it. Keep it, and add the better one beside it."),
            new NameList(
                    "spring.txt",
                    SpringProperties::names,
                    NameList::contains,
                    "Applications are configured with it. Keep the name, the type and the default value."),
            new NameList(
                    "hosts.txt",
                    HostsCommands::names,
                    NameList::contains,
                    "Scripts call it. Keep it, with the same arguments."),
            new NameList(
                    "lock-names.txt",
                    LockNames::names,
                    NameList::contains,
                    "Processes of two releases exclude each other only under the same name. Keep it."),
            new NameList(
                    "installation.txt",
                    InstalledFiles::names,
                    NameList::contains,
                    "Scripts and configurations name it. Keep it in its place."),
            new NameList(
                    "checks.txt",
                    CheckFormats::names,
                    NameList::contains,
                    "It is stored in the registry, and checkers of two releases run together. Keep its form and meaning."),
            new NameList(
                    "sites.txt",
                    SiteFormats::names,
                    NameList::contains,
                    "Mirrors are configured with it, or take it over from another release. Keep its form and meaning."),
            new NameList(
                    "chart.txt",
                    ChartValues::names,
                    NameList::contains,
                    "Installations are configured with it. Keep the name, the type and the default value."),
            new NameList(
                    "nodejs.txt",
                    NodejsApi::names,
                    CommandNames::isKept,
                    "Programs use it. Keep it, and require nothing new."));

    /** Writes all lists of the release on the class path. Argument: the folder. */
    public static void main(String[] arguments) throws IOException {
        for (NameList list : ALL) {
            Files.write(Path.of(arguments[0]).resolve(list.file), list.names.get());
        }
    }

    /** Returns the recorded names that the current release lacks, each with the rule that it breaks. */
    List<String> broken(Collection<String> recorded, Set<String> now) {
        return recorded.stream()
                .filter(name -> !kept.test(name, now))
                .map(name -> name + "\n    was removed or changed. " + rule)
                .toList();
    }

    private static boolean contains(String name, Set<String> now) {
        return now.contains(name);
    }

    @Override
    public String toString() {
        return file;
    }
}

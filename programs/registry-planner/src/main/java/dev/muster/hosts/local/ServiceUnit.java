// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import com.google.gson.JsonParser;
import dev.muster.files.DurableFile;
import dev.muster.host.control.Attribution;
import dev.muster.host.control.Request;
import dev.muster.host.control.UnitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The unit of a service on this host, or its copies, as the commands of the keeper show them. */
public record ServiceUnit(LocalHost host, String name) {
    private static final int ENDPOINTS_CELL = 2;
    /** The name of a bundle in the archive of the keeper: the time, the unit and the id of the incident. */
    private static final Pattern BUNDLE = Pattern.compile("[0-9T]+Z_(?<unit>.+)_[^_]+");

    private Command keeper(String command) throws IOException {
        return host.muster().command("keeper", command, name);
    }

    /** Replaces each process of the unit with a new one, started from the current manifest file. */
    public void restart(Attribution by) throws IOException {
        keeper("replace").with(by.variables()).run();
    }

    /**
     * Prints the unit's log through {@code muster keeper logs}, which hides secrets. {@code options} are passed to that
     * command.
     */
    public void printLog(List<String> options) throws IOException {
        keeper("logs").and(options).run();
    }

    /** Prints the releases as JSON. */
    public void printHistory() throws IOException {
        keeper("history").and(List.of("--write-out", "json")).run();
    }

    /** Prints a line for each copy with its endpoints in the registry, as {@code NAME=PROTOCOL://HOST:PORT,...}. */
    public void printEndpoints() throws IOException {
        String json = String.join(
                "\n",
                host.muster().command("keeper", "ps", "--write-out", "json").lines());
        for (UnitStatus unit : Request.Ps.PLAIN
                .readAnswer(JsonParser.parseString(json).getAsJsonObject())
                .units()) {
            if (isCopy(unit.unit()) && unit.instance().isPresent()) {
                host.reply().output(endpointsOf(unit.instance().get()));
            }
        }
    }

    /** Deletes the heap dumps of all copies, because they contain the secrets. The rest of each bundle stays. */
    void deleteHeapDumps() throws IOException {
        for (Path bundle : OwnedFiles.list(host.keeper().archive(), "*")) {
            Matcher parts = BUNDLE.matcher(OwnedFiles.nameOf(bundle));
            if (parts.matches() && isCopy(parts.group("unit"))) {
                for (Path dump : OwnedFiles.list(bundle, "heap.hprof*")) {
                    DurableFile.delete(dump);
                }
            }
        }
    }

    private boolean isCopy(String unit) {
        return unit.equals(name)
                || (unit.matches(Pattern.quote(name) + "-[0-9]+") && !Files.exists(ManifestOnHost.pathOf(host, unit)));
    }

    private String endpointsOf(UnitStatus.Instance instance) throws IOException {
        return host
                .muster()
                .asKeeper(
                        "services",
                        "get",
                        instance.service(),
                        "--namespace=" + instance.namespace(),
                        "--write-out",
                        "simple")
                .result()
                .rows()
                .stream()
                .filter(cells -> cells.size() > ENDPOINTS_CELL && cells.get(0).equalsIgnoreCase(instance.id()))
                .map(cells -> cells.get(ENDPOINTS_CELL))
                .findFirst()
                .orElseThrow(() -> new RequestFailure("the registry does not list the instance " + instance.id()));
    }
}

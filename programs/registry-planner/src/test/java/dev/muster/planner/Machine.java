// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** A simulated host. Its fields are what the program on a host reads and writes. */
final class Machine {
    final String name;
    /** Further facts, which win over the true ones. */
    final List<String> claims = new ArrayList<>();

    String address;
    /** Why ssh fails; empty if it works. */
    String error = "";

    String node = "";
    List<String> peers = List.of();
    List<String> former = List.of();
    List<String> settings = List.of();
    /** The number of the cluster whose data it has, or 0. */
    int data;

    boolean backup;
    String mark = "";
    boolean tls;
    List<String> authorities = List.of();
    /** The authority that has signed the certificate of its node. */
    String issuer = "";

    /** Empty, "converting" or "separate". */
    String layout = "";

    List<String> inventory = List.of();
    /** The names of its certificates: that of the keeper, and perhaps that of the backups. */
    List<String> certificates = List.of();
    /** The number of renewals that its certificates have had. */
    int renewals;

    boolean keeperRuns;
    /** Whether a unit saves regular backups. */
    boolean savesBackups;

    boolean notifies;
    /** Whether its node refuses to start an empty cluster. */
    boolean guarded;
    /** Whether it has tokens that services could read, and that are still valid. */
    boolean exposed;
    /** The endpoints of the keeper of a host for services. */
    String endpoints = "";
    /** What the check of its units prints. */
    List<String> findings = List.of("checked yes");

    /** The services that are deployed, or whose deployment has begun. */
    final Map<String, DeployedService> services = new TreeMap<>();

    /** The version of its node. */
    String version = "9";

    Host.State state = Host.State.NONE;
    /** Whether the node will open its ports soon. Otherwise one that is starting hangs. */
    boolean booting;

    Machine(String name, String address) {
        this.name = name;
        this.address = address;
    }

    void claim(String... facts) {
        claims.addAll(List.of(facts));
    }

    DeployedService service(String service) {
        return services.computeIfAbsent(service, first -> new DeployedService());
    }

    void cutPower() {
        error = "connect to host " + name + " port 22: No route to host";
        stop();
    }

    void stop() {
        state = Host.State.NONE;
        booting = false;
    }

    void boot() {
        state = Host.State.STARTING;
        booting = true;
    }

    /** Removes the node with its data, as the manual says. */
    void wipe() {
        stop();
        node = "";
        peers = List.of();
        former = List.of();
        data = 0;
        mark = "";
        tls = false;
        authorities = List.of();
        layout = "";
        inventory = List.of();
        certificates = List.of();
        keeperRuns = false;
        savesBackups = false;
        notifies = false;
        guarded = false;
        exposed = false;
    }

    /** Deletes the data folder, and starts the node again. */
    void loseData() {
        data = 0;
        boot();
    }

    Facts survey(Collection<Machine> all) {
        if (!error.isEmpty()) {
            return new Facts(List.of("error " + error));
        }
        List<String> facts = new ArrayList<>(List.of("clock 1000", "address " + address, "addresses " + address));
        all.forEach(each -> facts.add("address-of-" + each.name + " " + each.address));
        if (!node.isEmpty()) {
            facts.add("node " + node);
            facts.add("uses muster-" + version);
        }
        peers.forEach(member -> facts.add("member " + member));
        former.forEach(member -> facts.add("former " + member));
        authorities.forEach(authority -> facts.add("authority " + authority));
        if (tls) {
            facts.add("tls yes");
        }
        if (backup) {
            facts.add("restored yes");
        } else if (data != 0) {
            facts.add("data /var/lib/muster");
        }
        facts.add("unfinished " + mark);
        facts.add("hostname " + name);
        facts.add("keeper-name " + name);
        services.forEach((service, state) -> state.certificate.ifPresent(renewal -> facts.add("service " + service)));
        inventory.forEach(line -> facts.add("inventory " + line));
        Map.of(
                        "layout " + layout,
                        !layout.isEmpty(),
                        "keeper runs",
                        keeperRuns,
                        "backups /var/backups/muster",
                        savesBackups,
                        "notifier yes",
                        notifies,
                        "bootstrap off",
                        guarded,
                        "exposed yes",
                        exposed)
                .forEach((fact, holds) -> {
                    if (holds) {
                        facts.add(fact);
                    }
                });
        facts.add("state " + state.name().toLowerCase(Locale.ROOT));
        facts.add("complete");
        facts.addAll(claims);
        return new Facts(facts);
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.JsonFields;
import dev.muster.cli.output.UnitView;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/**
 * A client for the control socket of the keeper on this host. Sends one line of JSON and reads one line of JSON. The
 * keeper closes each connection, even if it has no answer. Stateless.
 */
final class KeeperSocket {

    private final Path data;

    KeeperSocket(Path data) {
        this.data = data;
    }

    /** Returns the state of all units. */
    JsonObject ps() {
        return send(new JsonFields().text("do", "ps").toObject());
    }

    /** Like {@link #ps}. Keepers from 0.7.0 on add a warning if units can read secrets, which takes them longer. */
    JsonObject psWithExposure() {
        return send(new JsonFields().text("do", "ps").text("exposure", "true").toObject());
    }

    /** Like {@link #ps}. Keepers from 0.7.0 on ask the registry which units are in maintenance. */
    JsonObject psWithMaintenance() {
        return send(new JsonFields().text("do", "ps").flag("maintenance", true).toObject());
    }

    /**
     * Sends a request.
     *
     * @return the answer of the keeper
     * @throws CliException if no keeper listens, or the keeper refuses the request
     */
    JsonObject send(JsonObject request) {
        return accepted(answer(request));
    }

    /** Sends a request that names a unit, or one request for each copy in turn. The receiver gets the unit and the answer. */
    void sendToCopies(JsonObject request, BiConsumer<String, JsonObject> receiver) {
        JsonObject answer = answer(request);
        if (!answer.has("copies")) {
            receiver.accept(UnitView.text(request, "unit"), accepted(answer));
        }
        for (String copy : UnitView.texts(answer, "copies")) {
            JsonObject single = request.deepCopy();
            single.addProperty("unit", copy);
            single.addProperty("exact", true);
            receiver.accept(copy, send(single));
        }
    }

    private static JsonObject accepted(JsonObject answer) {
        if (answer.has("problem")) {
            String problem = answer.get("problem").getAsString();
            throw new CliException(
                    ExitCode.REFUSED,
                    problem.startsWith("do: ")
                            ? "the running keeper is older than this command; restart the keeper, which"
                                    + " leaves its units running (" + problem + ")"
                            : problem);
        }
        return answer;
    }

    private JsonObject answer(JsonObject request) {
        Path socket = data.resolve("control");
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            Channels.newOutputStream(channel).write((request + "\n").getBytes(StandardCharsets.UTF_8));
            byte[] answer = Channels.newInputStream(channel).readAllBytes();
            return JsonParser.parseString(new String(answer, StandardCharsets.UTF_8))
                    .getAsJsonObject();
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "no keeper answers at " + socket
                            + " (expected: a running keeper, and the --data of its 'keeper run'): " + e.getMessage()
                            + "; if it has another directory, add --data DIRECTORY, or export MUSTER_KEEPER_DATA=DIRECTORY",
                    e);
        } catch (JsonParseException | IllegalStateException e) {
            throw new CliException(ExitCode.ERROR, "the keeper at " + socket + " did not answer; see its log", e);
        }
    }
}

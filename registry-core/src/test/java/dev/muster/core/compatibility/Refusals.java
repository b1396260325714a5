// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.compatibility;

import com.google.protobuf.ByteString;
import dev.muster.core.Commands;
import dev.muster.core.Limits;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Registration;
import dev.muster.v1.AppendEventRequest;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Change;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.Pair;
import dev.muster.v1.PairPart;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.UpdateRequest;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/** At least one rejected command for each rule of the validation. Stateless. */
final class Refusals {
    private static final String LONG = "x".repeat(2_000);

    private Refusals() {}

    static void record(LogRecorder log) throws IOException {
        log.apply(Commands.genesis(Limits.defaultSettings()));
        Transcripts.apply(lines(), log);
        for (Command.Builder command : commands()) {
            log.apply(command.setStamp(Commands.on(log.state()).getStamp()).build());
        }
        Command.Builder stamped = Commands.on(log.state());
        stamped.getStampBuilder().setNode(LONG);
        log.apply(stamped.build());
    }

    private static List<String> lines() {
        return List.of(
                "register TEAM/web/a",
                "register web/a by=" + LONG,
                "register web/a version=" + LONG,
                "register web/a meta.=v",
                "register web/a meta.k=" + LONG.repeat(3),
                "register web/a " + Transcripts.repeat(65, "meta.%s=v", " "),
                "update web/a weight=-1",
                "update web/a " + Transcripts.repeat(65, "meta.%s=v", " "),
                "batch " + Transcripts.repeat(129, "register web/%s", " ; "),
                "batch " + Transcripts.repeat(64, "register web/%s meta.k=" + LONG, " ; "),
                "expire" + " 1".repeat(Limits.MAX_LEASES_PER_COMMAND + 1),
                "resume" + " 1".repeat(Limits.MAX_LEASES_PER_COMMAND + 1),
                "report node-1 " + LONG,
                "open " + LONG,
                "revoke 0",
                "level -1",
                "append " + LONG,
                "append deployed " + LONG,
                "append deployed pair=KEEPER/a/BEFORE",
                "append deployed pair=keeper/A/BEFORE",
                "append deployed pair=keeper/a/INTERRUPTED",
                "keyspace INVOICE",
                "keyspace invoice width=31",
                "keyspace invoice width=129",
                "keyspace invoice width=32 max=4294967296",
                "keyspace invoice start=2 max=1",
                "next INVOICE 1",
                "next invoice 0",
                "next invoice " + (Limits.MAX_KEYSET_SIZE + 1),
                "return INVOICE 1 2",
                "return invoice 2 1",
                "resume-keys INVOICE 1");
    }

    /** Commands that {@link dev.muster.core.TranscriptLanguage} cannot express. */
    private static List<Command.Builder> commands() {
        Instance instance = Commands.instance("web", "a");
        Endpoint endpoint = instance.getEndpoints(0);
        return List.of(
                Command.newBuilder(),
                Command.newBuilder()
                        .setRegister(Registration.newBuilder().setInstance(ByteString.copyFromUtf8("none"))),
                register(instance.toBuilder().clearEndpoints()),
                register(instance.toBuilder().addEndpoints(endpoint)),
                register(instance.toBuilder().addAllEndpoints(Collections.nCopies(Limits.MAX_ENDPOINTS, endpoint))),
                register(instance.toBuilder()
                        .setEndpoints(0, endpoint.toBuilder().setName("A"))),
                register(instance.toBuilder()
                        .setEndpoints(0, endpoint.toBuilder().setProtocol("A"))),
                register(instance.toBuilder().setStatusValue(5)),
                Command.newBuilder()
                        .setUpdate(UpdateRequest.newBuilder()
                                .setKey(instance.getKey())
                                .setStatusValue(5)),
                Command.newBuilder().setBatch(BatchRequest.newBuilder().addChanges(Change.getDefaultInstance())),
                Command.newBuilder()
                        .setResumeKeyspace(ResumeKeyspaceRequest.newBuilder().setKeyspace("invoice")),
                append(Pair.newBuilder().setPartValue(4)),
                append(Pair.newBuilder().setPart(PairPart.PAIR_PART_BEFORE).setBefore(1)));
    }

    private static Command.Builder register(Instance.Builder instance) {
        return Command.newBuilder().setRegister(Commands.registration(instance.build()));
    }

    private static Command.Builder append(Pair.Builder pair) {
        return Command.newBuilder()
                .setAppendEvent(AppendEventRequest.newBuilder()
                        .setKind("deployed")
                        .setPair(pair.setOwner("keeper").setId("a")));
    }
}

// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import com.google.protobuf.ByteString;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.core.session.Session;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.OpenSession;
import dev.muster.internal.v1.Registration;
import dev.muster.internal.v1.Settings;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Status;
import java.util.List;
import java.util.Random;

/**
 * Creates random registrations in sessions, as clients send them. In many of them one field is unusual, invalid or
 * damaged.
 */
public final class RandomRegistrations {
    private static final String[] NAMES = {
        "web", "Web", "a.b", "a..b", "-x", "x_1", "", "10.0.0.5:orders", "y".repeat(129)
    };
    private static final String[] HOSTS = {
        "10.0.0.1",
        "10.0.0.256",
        "10.0.01.1",
        "0.0.0.0",
        "1.2.3",
        "db.example.org",
        "db-.example",
        "a..b",
        "::1",
        "Host",
        "7"
    };
    private static final String[] TEXTS = {
        "", "1.4.2", "a b", "caf\u00e9", "tab\there", "z".repeat(128), "z".repeat(129)
    };

    /** With these rules only the principal "app" can register instances, and not in all services. */
    private static final List<String> ACCESS = List.of(
            "principal admin operator",
            "token admin t1",
            "role web register:*/load-0 register:*/load-1* numbers,events:*/*",
            "principal app web",
            "principal anonymous");

    private final Random random;

    public RandomRegistrations(Random random) {
        this.random = random;
    }

    /** Settings with limits that the registrations reach, or with the default ones. */
    public Settings settings() {
        return Limits.defaultSettings().toBuilder()
                .setMaxInstances(random.nextBoolean() ? 300 : 100_000)
                .setMaxInstancesPerService(random.nextBoolean() ? 60 : 100_000)
                .setMaxOutcomes(random.nextBoolean() ? 20 : 4_096)
                .setMaxEvents(random.nextBoolean() ? 50 : 10_000)
                .build();
    }

    /** The number of commands that restrict the access to a registry: see {@link #restrictAccess}. */
    public static int accessCommands() {
        return ACCESS.size();
    }

    /** Creates one of the commands that restrict the access. Apply all of them in their order. */
    public static Command restrictAccess(RegistryState state, int index) {
        return TranscriptLanguage.parse(state, ACCESS.get(index) + " as=admin");
    }

    /** Creates a registration in one of the sessions, or opens the first session. */
    public Command next(RegistryState state) {
        Session session = null;
        for (Session each : state.sessions().all()) {
            session = session == null || random.nextBoolean() ? each : session;
        }
        return session == null ? open(state) : register(state, session);
    }

    private static Command open(RegistryState state) {
        Command.Builder command = Commands.on(state);
        command.getStampBuilder().setIdentity(state.access().isOpen() ? "" : "app");
        return command.setOpenSession(OpenSession.newBuilder()
                        .setClientName("load")
                        .setTtlMillis(60_000)
                        .setGeneration(1))
                .build();
    }

    private Command register(RegistryState state, Session session) {
        int unusual = random.nextInt(60);
        Registration request = RegistrationEncoder.of(RegisterRequest.newBuilder()
                .setInstance(instance(unusual))
                .setLease(unusual == 9 ? session.id() : 0)
                .setSupersedes(unusual == 10 ? state.revision() : 0)
                .build());
        Command.Builder command = Commands.on(state);
        command.getStampBuilder()
                .setTimeMillis(state.clockMillis() + (unusual == 11 ? 5L * 3_600_000 : random.nextInt(3) - 1))
                .setTerm(unusual == 12 ? state.term() + 1 : state.term())
                .setPrincipal(unusual == 13 ? pick(TEXTS) : "")
                .setIdentity(state.access().isOpen() == (unusual == 18) ? "app" : "");
        return command.setSession(session.id())
                .setGeneration(session.generation() + (unusual == 14 ? random.nextInt(3) - 1 : 0))
                .setSequence(session.applied() + (unusual == 15 ? random.nextInt(4) : 1))
                .setAckBelow(random.nextInt(3) == 0 ? session.applied() - random.nextInt(3) : 0)
                .setDigest(unusual == 16 ? 0 : 1 + random.nextInt(2))
                .setRegister(unusual == 17 ? damaged(request) : request)
                .build();
    }

    private Instance.Builder instance(int unusual) {
        Instance.Builder instance = Commands.instance("web", "a").toBuilder()
                .setKey(InstanceKey.newBuilder()
                        .setNamespace(unusual == 0 ? "" : "default")
                        .setService(unusual == 1 ? pick(NAMES) : "load-" + random.nextInt(3))
                        .setId(unusual == 2 ? pick(NAMES) : "i-" + random.nextInt(1_000)))
                .setWeight(unusual == 3 ? random.nextInt(70_000) : 100)
                .setStatus(unusual == 4 ? Status.forNumber(random.nextInt(5)) : Status.STATUS_UP)
                .setZone(unusual == 5 ? pick(TEXTS) : "")
                .setVersion(random.nextInt(8) == 0 ? pick(TEXTS) : "1.0")
                .putMetadata(unusual == 6 ? pick(TEXTS) : "team", unusual == 7 ? pick(TEXTS) : "payments");
        instance.getEndpointsBuilder(0).setHost(random.nextInt(8) == 0 ? pick(HOSTS) : "10.0.0.1");
        return unusual == 8 ? instance.addEndpoints(instance.getEndpoints(0)) : instance;
    }

    /** Changes one byte, which no client does. Some of the results can still be parsed. */
    private Registration damaged(Registration request) {
        byte[] bytes = request.getInstance().toByteArray();
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        return request.toBuilder().setInstance(ByteString.copyFrom(bytes)).build();
    }

    private String pick(String[] texts) {
        return texts[random.nextInt(texts.length)];
    }
}

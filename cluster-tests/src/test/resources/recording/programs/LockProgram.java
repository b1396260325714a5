// SPDX-License-Identifier: Apache-2.0
import dev.muster.client.Candidate;
import dev.muster.client.Election;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Uses locks and elections. Returns what it found in an empty registry. */
public final class LockProgram implements Function<String, List<String>>, Candidate {
    private final CompletableFuture<Long> elected = new CompletableFuture<>();

    @Override
    public List<String> apply(String endpoint) {
        List<String> found = new ArrayList<>();
        try (MusterClient muster = MusterClient.connect(endpoint)) {
            long first;
            try (MusterLock lock = muster.lock(LockRequest.of("billing").ttl(Duration.ofMinutes(5)))) {
                first = lock.token();
                found.add("held: " + lock.isHeld());
                found.add("second: " + problem(muster));
            }
            try (Election election = muster.elect("billing", this)) {
                found.add("higher token: " + (elected.join() > first));
            }
        }
        return found;
    }

    @Override
    public void onElected(long token) {
        elected.complete(token);
    }

    @Override
    public void onLost() {}

    private static MusterException.Reason problem(MusterClient muster) {
        try {
            muster.lock("billing", Duration.ZERO);
            throw new IllegalStateException("the lock has two holders");
        } catch (MusterException e) {
            return e.reason();
        }
    }
}

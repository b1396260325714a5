// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.muster.core.Quota;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.wire.WireWriter;
import dev.muster.internal.v1.Command;
import dev.muster.reserved.AutomaticKey;
import java.util.function.Consumer;

/**
 * Applies commands to the state of the registry. This is the only way to change the state.
 *
 * <p>{@link #apply} is pure: the outcome depends on nothing but the state and the command, so it is the same on every
 * node. It is total: every command has an outcome, which may be a rejection. Stateless, thus thread-safe.
 *
 * <p>A command passes three steps:
 * <ol>
 * <li>{@link TermGate} accepts only commands of the current term, so that a deposed leader changes nothing.
 * <li>{@link SessionGate} accepts only the next write of a session. For a repeated write it returns the stored result, and the write is
 * not executed again. {@link RequestKeyGate} and {@link AutomaticKeyGate} do the same for writes outside of sessions that have an
 * idempotency key.
 * <li>The operation runs on a {@link Draft}. If it changes something, it emits events, and there is a new revision. If
 * it is rejected, also by the {@link QuotaGate}, its changes are discarded, and only its result is stored in the session.
 * </ol>
 *
 * <p>The rules for sessions are those of RIFL: Lee et al., "Implementing Linearizability at Large Scale and Low
 * Latency" (SOSP 2015). The results are stored in the replicated state itself.
 */
public final class Registry {
    private static final OneofDescriptor OPERATION =
            Command.getDescriptor().getOneofs().get(0);

    private Registry() {}

    /** Applies the command and returns its outcome. Never throws. */
    public static Outcome apply(RegistryState state, Command command) {
        return apply(state, command, defect -> {});
    }

    /** Applies the command. The exception behind an INTERNAL result is not replicated, and goes to {@code defects}. */
    public static Outcome apply(RegistryState state, Command command, Consumer<RuntimeException> defects) {
        return apply(state, command, new WireWriter(), defects);
    }

    /** Applies one of several commands. All of them can use the same writer. */
    static Outcome apply(RegistryState state, Command command, WireWriter writer, Consumer<RuntimeException> defects) {
        Draft draft = new Draft(state, command, writer);
        try {
            TermGate.check(draft);
            CommandResult storedResult = SessionGate.admit(draft);
            if (storedResult == null) {
                storedResult = RequestKeyGate.admit(draft);
            }
            return storedResult == null ? SessionGate.storeResult(draft, decide(draft)) : draft.outcome(storedResult);
        } catch (Rejection rejection) {
            return draft.outcome(CommandResult.of(rejection.toResult(state.featureLevel())));
        } catch (RuntimeException defect) {
            defects.accept(defect);
            CommandResult result = CommandResult.of(Rejection.internal(defect).toResult(state.featureLevel()));
            return new Draft(state, command, writer).outcome(result);
        }
    }

    private static CommandResult decide(Draft draft) {
        AutomaticKey key = AutomaticKeyGate.keyOf(draft);
        if (key != null) {
            return AutomaticKeyGate.decideOnce(draft, key, () -> executeOrReject(draft));
        }
        CommandResult result = executeOrReject(draft);
        RequestKeyGate.store(draft, result);
        return result;
    }

    private static CommandResult executeOrReject(Draft draft) {
        try {
            return executeWithin(draft.base().quota(), draft);
        } catch (Rejection rejection) {
            draft.rollback();
            return CommandResult.of(rejection.toResult(draft.base().featureLevel()));
        }
    }

    private static CommandResult executeWithin(Quota quota, Draft draft) {
        long usedBefore = draft.usedBytes();
        CommandResult result = execute(draft, draft.command());
        QuotaGate.check(draft, quota, usedBefore);
        SuspicionChanges.liftExcess(draft);
        return result;
    }

    /** Checks the permission for a client's command. Commands of nodes need no permission. */
    private static void checkAccess(Draft draft, Command command) {
        if (!draft.access.isOpen() && command.getOpCase().getNumber() < Command.TERM_STARTED_FIELD_NUMBER) {
            FieldDescriptor operation = command.getOneofFieldDescriptor(OPERATION);
            if (operation != null) {
                AccessGate.check(draft.access, command.getStamp().getIdentity(), (Message) command.getField(operation));
            }
        }
    }

    private static CommandResult execute(Draft draft, Command command) {
        draft.rules().command(command);
        checkAccess(draft, command);
        return switch (command.getOpCase()) {
            case REGISTER -> CatalogChanges.register(draft, command.getRegister());
            case DEREGISTER -> CatalogChanges.deregister(draft, command.getDeregister());
            case UPDATE -> CatalogChanges.update(draft, command.getUpdate());
            case BATCH -> CatalogChanges.batch(draft, command.getBatch());
            case GRANT_LEASE -> LeaseChanges.grant(draft, command.getGrantLease());
            case REVOKE_LEASE -> LeaseChanges.revoke(draft, command.getRevokeLease());
            case CREATE_KEYSPACE -> KeyspaceLifeCycle.create(draft, command.getCreateKeyspace());
            case NEXT_KEY_SET -> KeyspaceChanges.next(draft, command.getNextKeySet());
            case RETURN_KEYS -> KeyspaceChanges.returnKeys(draft, command.getReturnKeys());
            case RESUME_KEYSPACE -> KeyspaceLifeCycle.resume(draft, command.getResumeKeyspace());
            case CHANGE_KEYSPACE -> KeyspaceLifeCycle.change(draft, command.getChangeKeyspace());
            case OPEN_SESSION -> SessionChanges.open(draft, command.getOpenSession());
            case CLOSE_SESSION -> SessionChanges.close(draft);
            case CHANGE_ACCESS -> AccessChanges.change(draft, command.getChangeAccess());
            case APPEND_EVENT -> ClientEvents.append(draft, command.getAppendEvent());
            case ACKNOWLEDGE_LOSSES -> LossEvents.acknowledge(draft, command.getAcknowledgeLosses());
            case START_MAINTENANCE -> MaintenanceChanges.start(draft, command.getStartMaintenance());
            case END_MAINTENANCE -> MaintenanceChanges.end(draft, command.getEndMaintenance());
            case ADVANCE_MAINTENANCE -> MaintenanceChanges.advance(draft, command.getAdvanceMaintenance());
            case ACQUIRE_LOCK -> LockChanges.acquire(draft, command.getAcquireLock());
            case KEEP_LOCK -> LockChanges.keep(draft, command.getKeepLock());
            case RELEASE_LOCK -> LockChanges.release(draft, command.getReleaseLock());
            case REVOKE_LOCK -> LockChanges.revoke(draft, command.getRevokeLock());
            case COUNT_DOWN_LOCK -> LockChanges.countDown(draft, command.getCountDownLock());
            case EXPIRE_LEASES -> LeaseChanges.expire(draft, command.getExpireLeases());
            case RESUME_LEASES -> LeaseChanges.resume(draft, command.getResumeLeases());
            case MARK_DOWN -> CatalogChanges.markDown(draft, command.getMarkDown());
            case SUSPECT_SESSION -> SuspicionChanges.suspect(draft, command.getSuspectSession());
            case CLEAR_SUSPICION -> SuspicionChanges.clear(draft, command.getClearSuspicion());
            case SWEEP_LEASES -> LeaseChanges.sweep(draft, command.getSweepLeases());
            case TERM_STARTED -> ClusterChanges.startTerm(draft, command.getTermStarted());
            case RAISE_FEATURE_LEVEL -> ClusterChanges.raiseFeatureLevel(draft, command.getRaiseFeatureLevel());
            case SET_QUOTA -> ClusterChanges.setQuota(draft, command.getSetQuota());
            case SET_NAMESPACE_QUOTA -> ClusterChanges.setNamespaceQuota(draft, command.getSetNamespaceQuota());
            case NODE_REPORT -> ClusterChanges.report(draft, command.getNodeReport());
            case BARRIER -> CommandResult.EMPTY;
            case OP_NOT_SET -> throw draft.rules().unsupported("the operation");
        };
    }
}

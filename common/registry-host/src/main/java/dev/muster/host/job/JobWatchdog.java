// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import dev.muster.host.ProcFiles.HostProcess;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A watchdog process that kills the job if this process is killed, or is paused beyond a deadline. Not thread-safe.
 *
 * <p>The watchdog, also called the guard, is a shell script, so that it needs little memory and {@code killall java} does not reach it.
 * Each line of its input has the seconds until the deadline, and the known processes of the job, its members. At the deadline or at the
 * end of its input, it finds the members as {@link JobProcesses} does. It sends SIGSTOP to each one at once, so that none starts another
 * process or orphans a child, and then kills all.
 *
 * <p>{@code muster lock} consists of three processes: the launcher, which starts the command; a JVM, which holds the
 * lock; and this guard, a shell script in a session of its own. If one or two of them are killed, the job still ends in
 * time. Two idle {@code cat} processes show whether a signal was sent to a whole group.
 */
final class JobWatchdog {
    private static final String SCRIPT = """
            trap '' HUP INT PIPE QUIT TERM TSTP USR1 USR2
            exec 2>/dev/null
            LC_ALL=C variable=$1 mark=$2 seconds=$3 known= found=' '
            while ((BASH_VERSINFO[0] > 3)) || seconds=${seconds%.*}; read -r -t "$seconds" seconds members; do
              known=$members
            done
            exec <&-
            take() { kill -s STOP "$1"; found+="$1 " more=yes; }
            if [[ -e /proc/self/limits ]]; then
              more=yes
              for ((round = 0; round < 100 && ${#more} > 0; round++)); do
                more= marked=$(grep -lsF "$mark" /proc/[0-9]*/limits; grep -lsz "^$variable=.*$mark" /proc/[0-9]*/environ)
                for folder in /proc/[0-9]*; do
                  id=${folder#/proc/} stat=
                  [[ $found != *" $id "* ]] || continue
                  read -r -d '' stat <"$folder/stat"
                  set -- ${stat##*) }
                  [[ $# -ge 20 && ($1 != Z || ${18} -gt 1) ]] || continue
                  if [[ $marked == *"$folder/"* || " $known " == *" $id:${20} "* || $found == *" $2 "* ]]; then take "$id"; fi
                done
              done
            else
              for member in $known; do ! kill -s 0 "${member%:*}" || take "${member%:*}"; done
            fi
            [[ $found == ' ' ]] || { echo killed; kill -s KILL $found; }
            """;

    /**
     * The script that runs before the command. It sets the mark that identifies the processes of the job, and then checks that the
     * watchdog's input is still open. The watchdog closes its input before it searches for marked processes, so a command that starts
     * late either does not run or is found.
     */
    private static final String PREFIX = """
            ulimit -S -x "$1" 2>/dev/null
            if [[ -e /proc/self/fd ]]; then [[ -e /proc/$2/fd/0 ]]; else kill -s 0 "$2"; fi || exit 9
            export MUSTER_LOCK_MARKS=${MUSTER_LOCK_MARKS:+$MUSTER_LOCK_MARKS }$1 ${3:+MUSTER_FENCING_TOKEN=$3}
            shift 3
            exec -- "$@"
            """;

    /**
     * The maximum number of job processes that are listed in one line to the watchdog, which keeps the line shorter than a pipe's buffer.
     * The watchdog finds the other processes itself.
     */
    private static final int MEMBERS_IN_A_LINE = 200;

    private static final Duration TIME_TO_KILL = Duration.ofSeconds(1);

    private final Process process;

    /** Starts a watchdog process that kills the job after {@code limit}, unless the deadline is moved. */
    JobWatchdog(Mark mark, Duration limit) {
        process = HelperProcesses.start(HelperProcesses.inNewSession(command(mark, limit)));
    }

    /** Returns the command line of a watchdog process. If its standard input is at EOF, the watchdog kills the job at once. */
    static List<String> command(Mark mark, Duration limit) {
        return HelperProcesses.bash(SCRIPT, "guard", List.of(Mark.VARIABLE, mark.toString(), seconds(limit)));
    }

    /** Formats a timeout in seconds for bash. The minimum is a millisecond, because {@code read -t 0} reads nothing. */
    private static String seconds(Duration time) {
        return BigDecimal.valueOf(Math.max(1, time.toMillis()), 3).toPlainString();
    }

    /** Returns the arguments to prepend to a command so that it runs under this watchdog. The fencing token may be empty. */
    List<String> prefix(Mark mark, String token) {
        return HelperProcesses.bash(PREFIX, "muster", List.of(mark.toString(), Long.toString(id()), token));
    }

    long id() {
        return process.pid();
    }

    /** Moves the deadline to {@code limit} from now. Returns false if the watchdog no longer reads its input. */
    boolean killAfter(Duration limit, List<HostProcess> members) {
        String line = members.stream()
                .limit(MEMBERS_IN_A_LINE)
                .map(member -> member.id() + ":" + member.started())
                .collect(Collectors.joining(" ", seconds(limit) + " ", "\n"));
        try {
            process.getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
            process.getOutputStream().flush();
            return true;
        } catch (IOException ended) {
            return false;
        }
    }

    /** Closes the watchdog's input, which makes it kill the job now, and waits briefly for it to exit. */
    void killNow() {
        try {
            process.getOutputStream().close();
        } catch (IOException ended) {
            // Flushing has failed: the watchdog has exited without reading the last line.
        }
        HelperProcesses.ends(process, TIME_TO_KILL);
    }

    /** Returns whether the watchdog has killed a process. */
    boolean hasKilled() {
        try {
            return process.getInputStream().available() > 0;
        } catch (IOException closed) {
            return false;
        }
    }

    /** Kills the watchdog process without affecting the job. */
    void dismiss() {
        process.toHandle().destroyForcibly();
    }
}

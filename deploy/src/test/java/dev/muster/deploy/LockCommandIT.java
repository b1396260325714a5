// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.support.Child.Result;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code muster lock} as a shell script uses it: with the launcher, a node, and commands that start further processes. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
final class LockCommandIT {
    private static final Path BIN =
            Path.of(System.getProperty("muster.distribution"), "bin").toAbsolutePath();

    /** Runs for two minutes at most. After SIGTERM it cleans up with a child, which a second SIGTERM would end. */
    private static final String WORK = """
            #!/bin/bash
            trap 'echo TERM >>signals; sleep 1 && echo "cleaned up" >>signals; exit 5' TERM
            sleep 120 &
            echo $$ >"$1.pid"
            wait
            """;

    /** Starts work in each way that leaves a process group, a parent or the environment behind. */
    private static final String ESCAPES = """
            #!/bin/bash
            timeout 1h ./work timeout &
            setsid -w ./work setsid &
            (set -m; ./work job-control & wait) &
            (setsid env -i ./work orphan &)
            (ulimit -S -x hard; setsid ./work other-limit &)
            (ulimit -S -x hard; exec setsid -w env -i ./work unmarked) &
            wait
            """;

    private static final String FUNCTIONS = """
            lock=${PWD##*/}
            await() { for _ in {1..1200}; do "$@" && return; sleep 0.05; done; echo "never: $*"; exit 1; }
            field() { local stat; { stat=$(<"/proc/$1/stat"); } 2>/dev/null || return; set -- "$2" ${stat##*) }; echo "${@:$1+1:1}"; }
            runs() { [[ $(field "$1" 1) == [RSDT] ]]; }
            children() { grep -ls "^PPid:.$1$" /proc/[0-9]*/status | cut -d/ -f3; }
            family() { echo "$1"; for child in $(children "$1"); do family "$child"; done; }
            named() { for id in $(family "$1"); do ! grep -qsxz "$2" "/proc/$id/cmdline" || echo "$id"; done; }
            survivors() { for file in *.pid; do ! runs "$(<"$file")" || echo "${file%.pid} runs"; done; }
            none_runs() { [[ -z $(survivors) ]]; }
            escaped() { [[ $(cat ./*.pid 2>/dev/null | wc -l) == 6 ]]; }
            next_holder() { muster lock "$lock" --wait 1m -- bash -c "$(declare -f field runs survivors); survivors; echo next"; }
            """;

    private static String endpoint = "";
    private static Child node;

    @TempDir
    private Path folder;

    @BeforeAll
    static void startNode(@TempDir Path data) throws IOException {
        endpoint = "127.0.0.1:" + FreePorts.forNodes(1);
        node = Child.of(
                        BIN + "/muster",
                        "server",
                        "--node=n1",
                        "--data=data",
                        "--listen=" + endpoint,
                        "--peers=n1=" + endpoint)
                .in(data)
                .without("MUSTER_.*")
                .with(Map.of("MUSTER_JAVA_OPTS", "-XX:TieredStopAtLevel=1"))
                .start(data.resolve("node.log"));
        await().atMost(Duration.ofMinutes(2))
                .until(() -> bash(data, "muster lock first -- true").code() == 0);
    }

    @AfterAll
    static void stopNode() throws InterruptedException {
        node.kill();
    }

    @Test
    void commandInheritsWhatItWouldInheritWithoutTheLock() throws Exception {
        Script.write(folder.resolve("show"), """
                #!/bin/bash
                env | grep -Ev '^(MUSTER_FENCING_TOKEN|MUSTER_LOCK_MARKS|SHLVL|_)=' | sort
                grep -v 'file locks' /proc/self/limits
                grep -E '^(Umask|SigBlk|SigIgn)' /proc/self/status
                ls /proc/self/fd
                cat - "$1" /dev/fd/7
                printf '[%s]' "${@:2}" | od -An -c
                exit 42
                """);

        assertThat(lines("""
                unset LC_ALL LANG; export home=mine options=mine; ulimit -Sn 500; umask 027; trap '' HUP
                show() { echo input | "$@" ./show <(echo substituted) $'caf\\xe9' '' @show $'a\\nb' 7<<<seventh; echo "exit $?"; }
                show >expected 2>&1
                show muster -w json lock "$lock" -- >actual 2>&1
                diff -a expected actual && grep -x -e seventh -e 'exit 42' actual
                """)).containsExactly("seventh", "exit 42");
    }

    @Test
    void commandHasTheTerminalAndGetsCtrlCOnce() throws Exception {
        Script.write(folder.resolve("ask"), """
                #!/bin/bash
                trap 'echo INT >>answers; sleep 1 && echo "cleaned up" >>answers; exit 7' INT
                read -r answer </dev/tty
                echo "$answer" >answers
                for _ in {1..600}; do sleep 0.1; done
                """);

        assertThat(lines("""
                { echo secret; await test -s answers; printf '\\003'; await grep -q cleaned answers; } |
                  SHELL=/bin/bash script -qec "exec muster lock $lock -- ./ask" /dev/null >/dev/null
                echo "exit $?"; cat answers
                """)).containsExactly("exit 7", "secret", "INT", "cleaned up");
    }

    @Test
    void lockIsHeldUntilTheOutputIsComplete() throws Exception {
        assertThat(lines("""
                muster lock "$lock" -- bash -c 'exec > >(sort -n | { sleep 1; muster locks ls >locks; tail -1 >last; }); seq 50000'
                echo "exit $?"; cat last; grep -c "$lock" locks
                """)).containsExactly("exit 0", "50000", "1");
    }

    @Test
    void signalsForTheCommandReachOnlyIt() throws Exception {
        assertThat(lines("""
                set -m
                muster lock "$lock" -- bash -c '
                  for signal in USR1 USR2 QUIT; do trap "echo $signal >>signals" $signal; done
                  sleep 120 & echo $! >child.pid
                  while kill -0 $! 2>/dev/null; do wait; done; exit 0' &
                set +m
                await test -s child.pid
                for signal in USR1 USR2 QUIT; do kill -$signal $!; await grep -qs $signal signals; done
                survivors; kill "$(<child.pid)"; wait $!; echo "exit $?"; cat signals
                """)).containsExactly("child runs", "exit 0", "USR1", "USR2", "QUIT");
    }

    /** To the wrapper, to it and its children, to its process group, and to all processes, as systemd sends it. */
    @ParameterizedTest
    @ValueSource(strings = {"$!", "$! $(children $!)", "-$!", "$(family $!)"})
    void stopLeavesTimeToCleanUp(String receivers) throws Exception {
        assertThat(lines("""
                set -m; muster lock "$lock" -- sh -c './work in-script; echo done' & set +m
                await test -s in-script.pid
                kill -TERM -- %s; wait $!; echo "exit $?"; cat signals
                """.formatted(receivers))).containsExactly("exit 143", "TERM", "cleaned up");
    }

    /** The wrapper, the JVM and the guard: alone, and each two together. */
    @ParameterizedTest
    @ValueSource(strings = {"$wrapper", "$jvm", "$wrapper $jvm", "$wrapper $guard", "$jvm $guard"})
    void nothingOutlivesAKill(String victims) throws Exception {
        assertThat(lines("""
                muster lock "$lock" --ttl 5m -- ./escapes 2>/dev/null & wrapper=$!
                disown; await escaped
                jvm=$(named $wrapper dev.muster.cli.Main) guard=$(named $wrapper guard)
                kill -KILL %s
                await none_runs; echo none runs
                """.formatted(victims))).containsExactly("none runs");
    }

    @Test
    void killedGuardIsReplaced() throws Exception {
        assertThat(lines("""
                muster lock "$lock" --ttl 5m -- ./work only & wrapper=$!
                disown; await test -s only.pid
                first=$(named $wrapper guard); kill -KILL "$first"
                replaced() { named $wrapper guard | grep -qvx "$first"; }
                await replaced; survivors
                kill -KILL $wrapper $(named $wrapper dev.muster.cli.Main)
                await none_runs
                """)).containsExactly("only runs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$wrapper", "$wrapper $(named $wrapper dev.muster.cli.Main)"})
    void nothingRunsBesideTheNextHolderAfterAPause(String paused) throws Exception {
        assertThat(lines("""
                muster lock "$lock" --ttl 9s -- ./escapes 2>/dev/null & wrapper=$!
                await escaped
                paused="%s"; kill -STOP $paused
                next_holder
                kill -CONT $paused; wait $wrapper; echo "exit $?"
                """.formatted(paused))).containsExactly("next", "exit 9");
    }

    @Test
    void nothingOutlivesALostLock() throws Exception {
        assertThat(lines("""
                muster lock "$lock" --ttl 1m -- ./escapes 2>/dev/null & wrapper=$!
                await escaped
                muster services deregister --namespace locks "$lock/holder" >/dev/null 2>&1
                wait $wrapper; echo "exit $?"; survivors; grep -m1 cleaned signals
                """)).containsExactly("exit 9", "cleaned up");
    }

    @Test
    void signalEndsTheWaitForTheLock() throws Exception {
        assertThat(lines("""
                muster lock "$lock" -- ./work first & first=$!
                await test -s first.pid
                muster lock "$lock" --wait 1m -- touch started & second=$!
                waits() { [[ -n $(named $second dev.muster.cli.Main) ]]; }
                await waits; kill $second; wait $second; echo "exit $?"
                kill $first; wait $first; [[ ! -e started ]]
                """)).containsExactly("exit 143");
    }

    @Test
    void shortJobKeepsTheLockForTheLeastTime() throws Exception {
        assertThat(lines("""
                for host in 1 2; do muster lock "$lock" --at-least 10m -- echo "host $host" 2>/dev/null; echo "exit $?"; done
                """)).containsExactly("host 1", "exit 0", "exit 8");
    }

    private List<String> lines(String script) throws IOException, InterruptedException {
        Script.write(folder.resolve("work"), WORK);
        Script.write(folder.resolve("escapes"), ESCAPES);
        Result result = bash(folder, script);
        assertThat(result.code()).as(result.text()).isZero();
        return result.lines();
    }

    private static Result bash(Path folder, String script) throws IOException, InterruptedException {
        Map<String, String> variables = Map.of(
                "PATH", BIN + ":" + System.getenv("PATH"), "MUSTER_ENDPOINTS", endpoint, "MUSTER_TIMEOUT", "30s");
        // A build in the background ignores SIGINT and SIGQUIT, and a shell cannot undo that.
        return Script.run(folder, variables, "env", "--default-signal", "bash", "-c", FUNCTIONS + script);
    }
}

/**
 * @module A transport that reaches a host through `exec_command`, such as `podman exec -i NAME` or `chroot DIR`.
 *
 * Each channel is one run of that command. One more run, the monitor, lasts as long as the connection. It replaces
 * SSH's login and keep-alive messages, so a host that stops or freezes is reported as it is over SSH.
 */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { getLocalUser } from "../../../platform/process/local-user.ts";
import { startProgram } from "../../../platform/process/start.ts";
import { validateUserName } from "../../shell/validate-host-and-user.ts";
import { deferred, toTimerDelay } from "../concurrency.ts";
import { expandTokens } from "../config/tokens.ts";
import { closedError, HostError, printableExcerpt, unresponsiveHostAdvice } from "../host-error.ts";
import { checkLoginNames } from "../login/check-names.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { getHostEnvironment } from "./host-environment.ts";
import { waitForSpawn } from "./process-channel.ts";
import { createProcessConnection } from "./process-connection.ts";
import type { Transport } from "./transport.ts";

/** Prints the user's name and UID in response to each line of input. */
const monitorScript = 'u="$(id -un 2>/dev/null) $(id -u)"; while read -r _; do echo "conn3x-user $u"; done';
const monitorResponse = /conn3x-user (\S*) (\d+)\n/;

/** The number of characters of the monitor's output that are kept. */
const maxOutputLength = 2000;

/** Docker and Podman exit with 125 and above for their own errors, and signals give 129 and above. */
const firstSuspectStatus = 125;

export function createExecTransport(): Transport {
  return {
    async connect(login, signal) {
      checkLoginNames(login);
      const child = await startCommand(login, monitorScript);
      const monitor = watchMonitor(child);
      const stop = () => monitor.stop();
      signal.addEventListener("abort", stop);
      if (signal.aborted) stop();
      const identity = await monitor.query(login.connectTimeout);
      signal.removeEventListener("abort", stop);
      const error = signal.aborted ? closedError(login) : findLoginError(login, identity);
      if (error !== undefined || "failure" in identity) {
        stop();
        throw error;
      }

      const lose = ({ failure }: MonitorFailure): HostError => {
        const message = `The connection to ${login.host} was lost: ${login.execCommand![0]} ${failure}`;
        const lost = new HostError("lost", login.host, message, unresponsiveHostAdvice, true);
        connection.lose(lost);
        return lost;
      };
      // Like SSH, wait for three further intervals.
      const findLoss = async () => {
        const response = await monitor.query(login.keepalive * 3);
        return "failure" in response ? lose(response) : undefined;
      };
      const connection = createProcessConnection(login, {
        name: "exec_command",
        user: identity.name || identity.uid,
        start: (command) => startCommand(login, command),
        whyLost: async (status) => (status < firstSuspectStatus ? undefined : findLoss()),
      });
      const timer = login.keepalive > 0 ? setInterval(findLoss, toTimerDelay(login.keepalive)) : undefined;
      timer?.unref();
      monitor.ended.then(lose);
      connection.ended.then(() => {
        clearInterval(timer);
        stop();
      });
      return connection;
    },
  };
}

async function startCommand(
  login: SshLoginSettings,
  command: string,
): Promise<ChildProcessWithoutNullStreams> {
  const { address, port, user } = login;
  const tokens = {
    originalHost: address,
    host: address,
    port,
    user,
    localUser: getLocalUser().name,
    home: getLocalUser().home,
  };
  const [program, ...args] = login.execCommand!.map((word) => expandTokens(word, tokens));
  // chroot passes on the environment, and scripts would mistake this variable for Conn3x's own connection.
  const { SSH_CONNECTION: _, ...env } = getHostEnvironment();
  // The program may need the controller's TMPDIR, and a container may set its own, so only the host can judge it.
  const script = `[ -d "$TMPDIR" ] || unset TMPDIR; ${command}`;
  // A new process group keeps Ctrl-C from reaching a command, as over SSH.
  const child = startProgram(program!, [...args, "/bin/sh", "-c", script], {
    env,
    detached: true,
    stdio: "pipe",
  });
  await waitForSpawn(child, login.host, `The program ${program} in exec_command`);
  return child;
}

interface MonitorFailure {
  /** The cause, such as `exited with status 125`, followed by the error output of the command. */
  readonly failure: string;
}

type MonitorResponse = { readonly name: string; readonly uid: string } | MonitorFailure;

function watchMonitor(child: ChildProcessWithoutNullStreams) {
  const output = { stdout: "", stderr: "" };
  const ended = deferred<MonitorFailure>();
  let pending: ReturnType<typeof deferred<MonitorResponse>> | undefined;
  const fail = (cause: string): void => {
    const text = printableExcerpt(output.stderr || output.stdout);
    const response = { failure: text === "" ? cause : `${cause}: ${text}` };
    ended.resolve(response);
    pending ??= deferred();
    pending.resolve(response);
  };
  for (const stream of [child.stdin, child.stdout, child.stderr]) stream.on("error", () => {});
  for (const name of ["stdout", "stderr"] as const)
    child[name].on("data", (chunk: Buffer) => {
      output[name] = (output[name] + chunk.toString()).slice(-maxOutputLength);
      const [, user, uid] = monitorResponse.exec(output.stdout) ?? [];
      if (uid === undefined) return;
      output.stdout = "";
      pending?.resolve({ name: user!, uid });
      pending = undefined;
    });
  child.on("close", (status, signal) =>
    fail(status === null ? `was killed by ${signal}` : `exited with status ${status}`),
  );
  return {
    ended: ended.promise,
    /** Requests a response. A limit of 0 seconds waits until the command ends. */
    query(seconds: number): Promise<MonitorResponse> {
      if (pending) return pending.promise;
      pending = deferred();
      child.stdin.write("\n");
      const expire = () => fail(`did not respond within ${seconds} s`);
      const timer = seconds > 0 ? setTimeout(expire, toTimerDelay(seconds)) : undefined;
      return pending.promise.finally(() => clearTimeout(timer));
    },
    stop(): void {
      fail("was stopped");
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
      child.kill("SIGHUP");
      child.unref();
    },
  };
}

function findLoginError(login: SshLoginSettings, response: MonitorResponse): HostError | undefined {
  const { host, user } = login;
  if ("failure" in response)
    return new HostError(
      "unreachable",
      host,
      `Failed to start a shell on ${host}: ${login.execCommand![0]} ${response.failure}`,
      'Check that the host is running and has /bin/sh, and that exec_command passes on its standard input, as "podman exec -i" does.',
    );
  const { name, uid } = response;
  if (name !== "" && validateUserName(name) !== undefined)
    return new HostError("no_shell", host, `${host} reported an invalid user name`);
  if (login.defaulted?.includes("user") || user === name || user === uid) return undefined;
  return new HostError(
    "login_settings",
    host,
    `exec_command runs as ${name || uid} on ${host}, but the user setting is ${user}`,
    `Set user = "${name || uid}" for this host, or pass the user to the command with %r.`,
  );
}

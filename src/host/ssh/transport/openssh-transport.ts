/**
 * @module A transport that uses the system's `ssh`, which supports certificates, hardware keys and GSSAPI. A master
 * process holds the connection, and each channel is another process that uses its control socket (ssh_config(5),
 * ControlPath).
 */

import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import pLimit from "p-limit";
import { makeShortRunDirectory } from "../../../platform/files/run-directory.ts";
import { startProgram } from "../../../platform/process/start.ts";
import type { PassphraseProvider } from "../auth/passphrase-provider.ts";
import { deferred, toTimerDelay } from "../concurrency.ts";
import { type EffectiveLoginSettings, loadEffectiveLogin } from "../config/effective-login-settings.ts";
import {
  closedError,
  HostError,
  printableExcerpt,
  tailAtWordBoundary,
  unresponsiveHostAdvice,
} from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { type HostEventReporter, hostLogName } from "../trace/host-event.ts";
import { createPrivateAgentPool } from "./dedicated-ssh-agent.ts";
import { type OpensshCredentialHelpers, prepareOpensshCommand } from "./openssh-command.ts";
import {
  checkKeyRecorded,
  classifyTransientFailure,
  listMessages,
  opensshError,
  sshStartError,
} from "./openssh-errors.ts";
import { createProcessChannel, type ProcessChannel, waitForSpawn } from "./process-channel.ts";
import { canRetry, retryDelay, withAttemptCount } from "./retries.ts";
import type { ChannelEvents, Connection, LoginSettingsWarning, Transport } from "./transport.ts";
import { ChannelRefusedError } from "./transport.ts";

/** How long the master process may take to exit before it is killed. */
const exitTimeoutMs = 1000;
/** `ssh` does not report when a channel has opened, so a silent channel is assumed to be open after this delay. */
const assumeOpenAfterMs = 500;
/**
 * How long to wait for the `ssh` master process to exit after a channel has failed. When a connection drops, its
 * channels may close before the master exits.
 */
const masterExitGraceMs = 500;
const missingSshAdvice = 'Install the OpenSSH client, or set transport = "ssh2" to use the built-in client.';

export function createOpensshTransport(
  options: {
    readonly handshakes?: number;
    readonly passphrases?: PassphraseProvider;
    readonly report?: HostEventReporter;
    warn?(warning: LoginSettingsWarning): void;
  } = {},
): Transport {
  const limitHandshakes = pLimit(options.handshakes ?? 64);
  const dependencies: OpensshCredentialHelpers = {
    agents: createPrivateAgentPool(),
    passphrases: options.passphrases,
    warn: (text) => options.warn?.({ about: "algorithms", text }),
  };
  return {
    async connect(login, signal) {
      const effective = await loadEffectiveLogin(login);
      // The passphrase prompt comes first, so that it does not count against the connect timeout.
      await options.passphrases?.(effective);
      return limitHandshakes(async () => {
        const deadline = Date.now() + toTimerDelay(effective.connectTimeout);
        for (let attempts = 1; ; attempts++) {
          const attempt = await startMaster(login, effective, dependencies, deadline - Date.now(), signal);
          if (typeof attempt !== "string") return attempt;
          const failure = classifyTransientFailure(attempt);
          const pause = retryDelay(attempts);
          const again = failure !== undefined && canRetry(effective, failure, attempts);
          if (!again || Date.now() + pause >= deadline)
            throw withAttemptCount(opensshError(login, attempt), attempts);
          const text = `retrying in ${Math.round(pause)} ms: ${attempt.trim().split("\n").at(-1)}`;
          options.report?.({ host: hostLogName(login), kind: "login", text });
          await sleep(pause, undefined, { signal }).catch(() => {});
        }
      });
    },
  };
}

/**
 * Starts the `ssh` ControlMaster process. Returns the connection, or the error output of `ssh` if it exited without
 * connecting.
 */
async function startMaster(
  login: SshLoginSettings,
  effective: EffectiveLoginSettings,
  dependencies: OpensshCredentialHelpers,
  limit: number,
  signal: AbortSignal,
): Promise<Connection | string> {
  const { path: directory, remove } = await makeShortRunDirectory();
  let leave = async (): Promise<void> => remove();
  try {
    const invocation = await prepareOpensshCommand(login, directory, dependencies);
    const removeAll = leave;
    leave = () => {
      invocation.release();
      return removeAll();
    };
    const socket = join(directory, "s");
    const master = startProgram("ssh", masterArguments(login, invocation.args, socket), {
      stdio: "pipe",
      env: invocation.env,
    });
    let reported = "";
    master.stderr.on("data", (chunk: Buffer) => {
      reported = tailAtWordBoundary(reported + chunk.toString("utf8"), 2000);
    });
    const outcome = deferred<boolean>();
    const abort = (): void =>
      outcome.reject(
        new HostError("closed", login.host, `The attempt to connect to ${login.host} was cancelled`),
      );
    const timer = setTimeout(() => outcome.reject(loginTimeoutError(login, effective)), Math.max(0, limit));
    signal.addEventListener("abort", abort);
    if (signal.aborted) abort();
    master.on("error", (error) => outcome.reject(sshStartError(login, error, missingSshAdvice)));
    master.on("close", () => outcome.resolve(false));
    // `ssh` runs the LocalCommand (`echo up`) once it has logged in and created the control socket, so any output means
    // success.
    master.stdout.on("data", () => outcome.resolve(true));
    try {
      if (await outcome.promise) {
        const unrecorded = checkKeyRecorded(login, reported);
        if (unrecorded) throw unrecorded;
        return opensshConnection(login, effective, { master, socket, leave, reported: () => reported });
      }
    } catch (error) {
      master.kill("SIGKILL");
      destroyStreams(master);
      throw error;
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", abort);
    }
    await leave();
    return reported;
  } catch (error) {
    await leave();
    throw error;
  }
}

/**
 * Closes the master process's streams, which a child such as a proxy command may keep open after the master has exited.
 */
function destroyStreams(master: ChildProcessWithoutNullStreams): void {
  for (const stream of [master.stdin, master.stdout, master.stderr]) stream.destroy();
}

function masterArguments(login: SshLoginSettings, common: readonly string[], socket: string): string[] {
  return [
    ...["-o", "ControlMaster=yes", "-o", `ControlPath=${socket}`, "-o", "ControlPersist=no"],
    ...[
      "-o",
      "PermitLocalCommand=yes",
      "-o",
      "LocalCommand=echo up",
      "-o",
      "ForwardAgent=no",
      "-o",
      "ForwardX11=no",
    ],
    ...["-o", "ClearAllForwardings=yes", "-o", "RemoteCommand=none"],
    ...["-N", "-T", ...common, "--", login.address],
  ];
}

/** The `ssh` master process that holds a connection. */
interface SshControlMasterProcess {
  readonly master: ChildProcessWithoutNullStreams;
  readonly socket: string;
  /** Releases the temporary ssh-agent processes and removes the temporary directory. */
  leave(): Promise<void>;
  /** Returns the most recent error output of the `ssh` process. */
  reported(): string;
}

function opensshConnection(
  login: SshLoginSettings,
  effective: EffectiveLoginSettings,
  { master, socket, leave, reported }: SshControlMasterProcess,
): Connection {
  const ended = deferred<HostError | undefined>();
  const channels = new Set<ProcessChannel>();
  let ending = false;
  let dead = false;
  const endError = (): HostError => {
    if (ending) return closedError(login);
    const why = listMessages(reported()).at(-1) ?? "";
    const reason = why === "" ? "the host closed it" : printableExcerpt(why);
    const advice = /^Timeout, server .* not responding/.test(why) ? unresponsiveHostAdvice : "";
    return new HostError("lost", login.host, `The connection to ${login.host} was lost: ${reason}`, advice);
  };
  const exited = new Promise<void>((resolve) => {
    master.once("exit", () => {
      dead = true;
      ended.resolve(ending ? undefined : endError());
      // Close the streams after a delay, because the master process's final output may still be in transit.
      setTimeout(() => destroyStreams(master), masterExitGraceMs).unref();
      for (const channel of channels) channel.reportConnectionLoss(endError());
      leave().then(resolve, resolve);
    });
  });
  master.stdin.on("error", () => {});
  const whyLost = async (status: number): Promise<HostError | undefined> => {
    if (status === 255 && !dead) await Promise.race([exited, sleep(masterExitGraceMs)]);
    return dead ? endError() : undefined;
  };
  return {
    authenticated: { user: effective.user, port: effective.port },
    ended: ended.promise,
    async open(command, events, terminal = false) {
      if (dead || ending) throw endError();
      const line = terminal ? `stty raw -echo; ${command}` : command;
      const own = ["-F", "none", "-o", "ControlMaster=no", "-o", `ControlPath=${socket}`];
      // If the control socket is missing, ssh must fail instead of opening a new connection.
      const alone = ["-o", "ProxyCommand=exit 1", "-o", "BatchMode=yes", "-o", "LogLevel=ERROR"];
      const tty = terminal ? "-tt" : "-T";
      const child = startProgram("ssh", [...own, ...alone, tty, "--", effective.address, line], {
        stdio: "pipe",
      });
      await waitForSpawn(child, login.host, "The ssh program");
      return waitForChannel(child, events, channels, whyLost, () =>
        dead || ending ? endError() : undefined,
      );
    },
    async end() {
      if (dead) return;
      ending = true;
      for (const channel of channels) channel.reportConnectionLoss(endError());
      master.kill("SIGTERM");
      const timer = setTimeout(() => master.kill("SIGKILL"), exitTimeoutMs);
      await exited;
      clearTimeout(timer);
    },
  };
}

/** Waits until a channel is known to be open, and buffers its events until then. */
async function waitForChannel(
  child: ChildProcessWithoutNullStreams,
  events: ChannelEvents,
  channels: Set<ProcessChannel>,
  whyLost: (status: number) => Promise<HostError | undefined>,
  whyOver: () => HostError | undefined,
): Promise<ProcessChannel> {
  let early: (() => void)[] | undefined = [];
  let earlyStderr = "";
  const firstEvent = deferred<void>();
  const report = (event: () => void): void => {
    if (early) early.push(event);
    else event();
    firstEvent.resolve();
  };
  const channel = createProcessChannel(
    child,
    {
      stdout: (chunk) => report(() => events.stdout(chunk)),
      stderr(chunk) {
        if (early) earlyStderr += chunk.toString("utf8");
        report(() => events.stderr(chunk));
      },
      exit: (status) => report(() => events.exit(status)),
      closed(lost) {
        channels.delete(channel);
        report(() => events.closed(lost));
      },
    },
    whyLost,
  );
  channels.add(channel);
  await Promise.race([firstEvent.promise, sleep(assumeOpenAfterMs)]);
  if (/^mux_client_request_session: |session request failed|Session open refused/m.test(earlyStderr)) {
    channels.delete(channel);
    channel.close();
    throw whyOver() ?? new ChannelRefusedError(earlyStderr.trim());
  }
  setImmediate(() => {
    const buffered = early ?? [];
    early = undefined;
    for (const event of buffered) event();
  });
  return channel;
}

function loginTimeoutError(login: SshLoginSettings, effective: EffectiveLoginSettings): HostError {
  const message = `ssh did not log in to ${login.address} within ${effective.connectTimeout} s`;
  return new HostError("unreachable", login.host, message, "Increase connect_timeout to wait longer.");
}

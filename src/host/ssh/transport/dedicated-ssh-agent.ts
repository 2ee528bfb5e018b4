/**
 * @module Provides inline private keys to the system's `ssh` through dedicated ssh-agent processes, so that the keys
 * are never written to disk.
 */
import type { ChildProcessByStdio } from "node:child_process";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { isResourceExhaustion, systemErrorAdvice, systemReason } from "../../../diagnostics/system-error.ts";
import { makeShortRunDirectory } from "../../../platform/files/run-directory.ts";
import { startProgram } from "../../../platform/process/start.ts";
import { loadConfiguredKey, normalizeKeyText } from "../auth/private-key.ts";
import { type RefCountedHandle, retain } from "../concurrency.ts";
import { HostError } from "../host-error.ts";
import type { SshLoginSettings } from "../login/login.ts";
import { askpassEnvironment, writeAskpass } from "./openssh-secrets.ts";

/** A reference to a private ssh-agent, which keeps the agent running until it is released. */
export interface SshAgentLease {
  readonly socket: string;
  /** Releases the agent. It is safe to call more than once. */
  release(): void;
}

export interface DedicatedSshAgentPool {
  /**
   * Returns a reference to an ssh-agent that holds only the given `privateKey`, and starts the agent if necessary.
   * @throws HostError with code `login_settings` if the key or its passphrase is unusable
   */
  acquire(login: SshLoginSettings): Promise<SshAgentLease>;
}

/** The timeout for starting ssh-agent. */
const startTimeoutMs = 5000;

interface SharedSshAgent extends RefCountedHandle {
  readonly agent: Promise<RunningSshAgent>;
}

interface RunningSshAgent {
  readonly socket: string;
  end(): void;
}

export function createPrivateAgentPool(): DedicatedSshAgentPool {
  const open = new Map<string, SharedSshAgent>();
  return {
    async acquire(login) {
      const key = JSON.stringify([login.privateKey, login.passphrase]);
      const shared = open.getOrInsertComputed(key, () => ({ agent: startAgent(login), users: 0 }));
      const release = retain(shared, () => {
        open.delete(key);
        shared.agent.then((agent) => agent.end(), ignore);
      });
      try {
        return { socket: (await shared.agent).socket, release };
      } catch (error) {
        release();
        throw error;
      }
    },
  };
}

async function startAgent(login: SshLoginSettings): Promise<RunningSshAgent> {
  const { path: directory, remove } = await makeShortRunDirectory();
  const socket = join(directory, "s");
  // ssh-agent exits shortly after its child command does. `cat` exits when our pipe closes, so the agent stops even if
  // Conn3x is killed.
  const command = startProgram("ssh-agent", ["-a", socket, "sh", "-c", "echo $SSH_AGENT_PID; exec cat"], {
    stdio: ["pipe", "pipe", "ignore"],
  });
  let pid: number | undefined;
  const end = (): void => {
    command.stdin.end();
    if (pid !== undefined) endProcess(pid);
    remove();
  };
  try {
    pid = await waitForAgent(login, command);
    await addKey(login, socket, directory);
    return { socket, end };
  } catch (error) {
    end();
    throw error;
  }
}

function endProcess(pid: number): void {
  try {
    process.kill(pid);
  } catch {
    // The process has already exited.
  }
}

/**
 * Waits until ssh-agent is ready and returns its process ID. The agent starts its child command only after it has
 * created the socket.
 */
function waitForAgent(
  login: SshLoginSettings,
  command: ChildProcessByStdio<Writable, Readable, null>,
): Promise<number> {
  return new Promise((resolve, reject) => {
    const fail = (why: string, cause?: Error): void => {
      clearTimeout(timer);
      const message = `Failed to start ssh-agent, which the "openssh" transport needs for private_key: ${why}`;
      reject(
        new HostError(
          "login_settings",
          login.host,
          message,
          cause && isResourceExhaustion(cause)
            ? systemErrorAdvice(cause)
            : "Use private_key_file instead, or add the key to your own SSH agent.",
          false,
          { cause },
        ),
      );
    };
    const timer = setTimeout(() => fail("it did not respond"), startTimeoutMs);
    command.on("error", (error) => fail(systemReason(error), error));
    command.on("exit", () => fail("it exited unexpectedly"));
    command.stdin.on("error", ignore);
    command.stdout.once("data", (chunk: Buffer) => {
      clearTimeout(timer);
      resolve(Number(chunk.toString("latin1")));
    });
  });
}

async function addKey(login: SshLoginSettings, socket: string, directory: string): Promise<void> {
  const program = join(directory, "a");
  await writeAskpass(program);
  const reported = await runWithInput("ssh-add", ["-q", "-"], normalizeKeyText(login.privateKey!), {
    ...process.env,
    ...askpassEnvironment(program, [login]),
    SSH_AUTH_SOCK: socket,
  });
  if (reported === undefined) return;
  // ssh-add rejected the key. Parse it ourselves, because that usually throws a more specific error.
  await loadConfiguredKey(login);
  const message = `The key in private_key cannot be used: ${reported}`;
  throw new HostError("login_settings", login.host, message, "The key must be in OpenSSH or PEM format.");
}

/** Runs a program with `text` as its input. Returns undefined on success, and the error output otherwise. */
function runWithInput(
  program: string,
  args: readonly string[],
  text: string,
  env: NodeJS.ProcessEnv,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const child = startProgram(program, args, { stdio: ["pipe", "ignore", "pipe"], env });
    let reported = "";
    child.stderr.on("data", (chunk: Buffer) => {
      reported = (reported + chunk.toString("utf8")).slice(-1000);
    });
    child.stdin.on("error", ignore);
    child.on("error", (error) => resolve(systemReason(error)));
    child.on("close", (status) =>
      resolve(status === 0 ? undefined : reported.trim() || "ssh-add rejected it"),
    );
    child.stdin.end(text);
  });
}

const ignore = (): void => {};

/**
 * @module In-memory hosts for measuring the engine, the core and the kinds without a network.
 * They support only the queries of the `file` kind.
 */
import { hash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { SshLoginSettings } from "../../src/host/ssh/login/login.ts";
import type { CommandResult, Session, SessionPool } from "../../src/host/ssh/session.ts";
import { noAccess } from "../../src/host/ssh/testing/no-access.ts";

interface SimulatedFile {
  readonly sha256: string;
  readonly size: number;
  readonly mode: string;
}

export interface SimulatedHosts {
  readonly sessions: SessionPool;
  /** Returns the number of queries that all hosts have received so far. */
  readonly queryCount: () => number;
}

/**
 * Creates simulated hosts.
 * @param content returns the initial content of a file, or undefined if the file does not exist
 * @param latency the time in milliseconds that each request takes
 */
export function simulatedHosts(
  content?: (address: string, path: string) => string | undefined,
  latency = 0,
): SimulatedHosts {
  const sessions = new Map<string, Session>();
  let questions = 0;
  const open = (login: SshLoginSettings): Session => {
    const files = new Map<string, SimulatedFile>();
    const fileAt = (path: string): SimulatedFile | undefined => {
      const known = files.get(path);
      const text = known === undefined ? content?.(login.address, path) : undefined;
      // The result is not cached, because it would count towards the engine's memory usage.
      return text === undefined ? known : describe(Buffer.from(text), undefined);
    };
    return {
      login,
      counters: { flushes: 0, requests: 0, channels: 0 },
      async query({ text }) {
        questions++;
        if (latency > 0) await delay(latency);
        // No file is older than the host. See is-stock-file.ts.
        const comparedFiles = text.match(/ -ot \/etc\/machine-id /g);
        if (comparedFiles) return successResult("n\n".repeat(comparedFiles.length));
        if (text.includes("/etc/machine-id")) return successResult(`machine ,${login.address},net\n`);
        // Three empty fields mean that a path is private. See path-rule-query.sh.
        const checkedPaths = text.match(/^c3x_print_verdict /gm);
        if (checkedPaths) return successResult("\0\0\0".repeat(checkedPaths.length));
        return successResult(
          pathGroups(text)
            .map((paths) => formatFileFacts(paths, fileAt))
            .join(""),
        );
      },
      mutate: () => Promise.reject(new Error("Simulated hosts cannot run scripts.")),
      run: () => Promise.reject(new Error("Simulated hosts cannot run commands.")),
      access: noAccess,
      findOrphanedCommand: async () => undefined,
      async put({ path, content: bytes, mode }) {
        if (!Buffer.isBuffer(bytes)) throw new Error("Simulated hosts do not support streamed content.");
        if (latency > 0) await delay(latency);
        files.set(path, describe(bytes, mode));
      },
      async putNew(all) {
        if (latency > 0) await delay(latency);
        for (const { path, content: bytes, mode } of all) files.set(path, describe(bytes, mode));
        return { placed: all.length };
      },
      reset: async () => undefined,
    };
  };
  return {
    queryCount: () => questions,
    sessions: {
      session(login) {
        return sessions.getOrInsertComputed(login.address, () => open(login));
      },
      close: async () => undefined,
    },
  };
}

const describe = (bytes: Buffer, mode: number | undefined): SimulatedFile => ({
  sha256: hash("sha256", bytes),
  size: bytes.length,
  mode: (mode ?? 0o644).toString(8),
});

const successResult = (stdout: string): CommandResult => ({
  status: 0,
  stdout: Buffer.from(stdout),
  stderr: Buffer.alloc(0),
});

/** Extracts the paths of each query in a script. The benchmark's paths are never quoted. */
const pathGroups = (text: string): readonly (readonly string[])[] =>
  [...text.matchAll(/^set -- (.*?); c3x_print_types /gm)].map(([, paths]) =>
    paths!.split(" ").map((word) => word.slice(1)),
  );

function formatFileFacts(
  paths: readonly string[],
  fileAt: (path: string) => SimulatedFile | undefined,
): string {
  const files = paths.map(fileAt);
  const there = files.filter((file) => file !== undefined);
  return [
    ...files.map((file) => (file === undefined ? "a" : "f")),
    ...there.flatMap(({ mode, size }) => [`${mode} 0 0 ${size} 1`, "root", "root"]),
    ...there.map(({ sha256 }) => sha256),
    "",
  ].join("\n");
}

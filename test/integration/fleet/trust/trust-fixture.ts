/** @module Creates SSH keys, projects and an object store in a temporary directory for the tests of signed bundles. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll } from "vitest";
import { readConfiguration } from "../../../../src/cli/configuration/configuration.ts";
import type { Project } from "../../../../src/engine/index.ts";
import type { RunReference } from "../../../../src/fleet/run/protocol.ts";
import type { FleetRunRequest } from "../../../../src/fleet/run/run-request.ts";
import type { ObjectStore } from "../../../../src/fleet/storage/fleet-storage.ts";
import { openBundle, storeBundle } from "../../../../src/fleet/trust/bundle.ts";
import { loadSigner } from "../../../../src/fleet/trust/signer.ts";
import { TrustError } from "../../../../src/fleet/trust/trust-error.ts";
import { setReadFilter } from "../../../../src/platform/files/file-access-boundary.ts";

export const request: FleetRunRequest = {
  id: "3f9a1c2b7d10",
  user: "test@localhost",
  workspace: "production",
  operation: "apply",
  mode: "normal",
  refresh: true,
  replace: [],
  selection: {
    target: [],
    circuit: [],
    step: [],
    tags: [],
    skipTags: [],
    exclude: [],
    withEarlier: false,
    limit: ["web1"],
  },
  lockTimeout: 0,
  parallelism: 10,
  planTime: "2026-01-01T00:00:00Z",
  shards: [{ id: "default-1", zone: "default", hosts: ["web1"] }],
};

/** Resolves with the code and detail of the `TrustError` with which a promise is rejected. */
export const getRefusal = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => "accepted",
    (error: unknown) => {
      if (!(error instanceof TrustError)) throw error;
      return `${error.diagnostic.code}: ${error.diagnostic.detail}`;
    },
  );

export function createTrustFixture() {
  const root = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-trust-")));
  afterAll(() => {
    setReadFilter(() => {});
    rmSync(root, { recursive: true });
  });
  const makeDirectory = (): string => mkdtempSync(join(root, "d"));
  const keygen = (...args: readonly string[]): string =>
    execFileSync("ssh-keygen", args, { cwd: root, encoding: "utf8", stdio: "pipe" });
  const stored = new Map<string, string>();
  const objects: ObjectStore = {
    read: async (key) => (stored.has(key) ? { text: stored.get(key)!, version: "1" } : undefined),
    write: async (key, text) => stored.set(key, text).has(key),
    list: async (prefix) => [...stored.keys()].filter((key) => key.startsWith(prefix)).sort(),
    remove: async (keys) => keys.forEach((key) => void stored.delete(key)),
  };
  const createKey = (name: string, ...options: readonly string[]) => {
    keygen("-q", "-t", "ed25519", ...options, "-N", "", "-C", "", "-f", name);
    const path = join(root, name);
    return { path, publicKey: readFileSync(`${path}.pub`, "utf8").trim() };
  };
  const writeFiles = (files: Readonly<Record<string, string | Buffer>>): string => {
    const directory = makeDirectory();
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), content);
    }
    return directory;
  };
  /** Writes an `allowed_signers` file and returns its path. */
  const allow = (...lines: readonly string[]): string =>
    join(writeFiles({ allowed_signers: `${lines.join("\n")}\n` }), "allowed_signers");
  const alice = createKey("alice");
  const onlyAlice = allow(`alice ${alice.publicKey}`);
  return {
    root,
    keygen,
    stored,
    objects,
    createKey,
    writeFiles,
    makeDirectory,
    allow,
    alice,
    /** Changes to a directory and loads its project as the CLI does. Each option is `NAME=VALUE`. */
    async loadProject(directory: string, ...options: readonly string[]) {
      process.chdir(directory);
      const lists = options.map((option) => {
        const [name = "", ...value] = option.split("=");
        return { name, value: value.join("=") };
      });
      const { configuration, variables, diagnostics } = await readConfiguration({ lists });
      return { configuration, variables, diagnostics, variableOptions: [], statePath: undefined };
    },
    async store(project: Project, keyPath = alice.path): Promise<RunReference> {
      const signer = await loadSigner(process.env, keyPath);
      const bundle = await storeBundle({ objects, project, request, version: "1.2.3", signer });
      return { id: request.id, workspace: request.workspace, version: "1.2.3", bundle };
    },
    open: (run: RunReference, allowedSigners = onlyAlice, directory = makeDirectory()) =>
      openBundle({ objects, run, allowedSigners, directory }),
  };
}

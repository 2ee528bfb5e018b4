/** @module Provides an attacker-controlled checkout, an operator's directory next to it, and an in-process host. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { bundleProgram, type Program } from "../../support/program.ts";

/** File contents, or targets of symbolic links, by path relative to the checkout. */
export type Files = Readonly<Record<string, string | { readonly link: string }>>;

/** Creates an empty `checkout`, `outside` and `home` for each test. Call it once at the top of a test file. */
export function useCheckout(loadProgram: () => Program | Promise<Program> = bundleProgram) {
  let program: Program;
  let host: DemoHost;
  let base: string;
  const path = (name: string): string => join(base, "checkout", name);
  const add = (files: Files): void => {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(path(name)), { recursive: true });
      if (typeof content === "string") writeFileSync(path(name), content);
      else symlinkSync(content.link, path(name));
    }
  };
  beforeAll(async () => {
    [program, host] = await Promise.all([loadProgram(), startDemoHost()]);
  });
  afterAll(() => host.close());
  beforeEach(() => {
    base = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-checkout-")));
    for (const name of ["checkout", "outside"]) mkdirSync(join(base, name));
    add({ "../home/.ssh/id_ed25519": host.privateKey });
  });
  afterEach(() => rmSync(base, { recursive: true }));
  return {
    path,
    add,
    host: () => host,
    program: () => program,
    /** Runs `conn3x` in the checkout. `output` has both streams, without line breaks and frames. */
    async run(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
      const options = { cwd: path("."), env: { HOME: path("../home"), ...env } };
      const { status, stdout, stderr } = await program.run(args, options);
      return { status, output: `${stdout}${stderr}`.replace(/[\s│]+/g, " ") };
    },
    /** Returns the names, modes and contents below a directory. */
    snapshot: (directory: string) =>
      readdirSync(path(directory), { recursive: true, encoding: "utf8" }).map((name) => {
        const file = join(path(directory), name);
        const status = statSync(file);
        return [name, status.mode, status.isFile() ? readFileSync(file, "utf8") : ""];
      }),
    /** Returns a circuit for the host. @param login further settings of the host; the default pins its key */
    circuit: (steps: string, login = `host_key = "${host.hostKey}"`): string => `circuit "web" {
  hosts = {
    web1 = { address = "${host.address}", port = ${host.port}, user = "${host.user}", ${login} }
  }
${steps}
}
`,
  };
}

/** Returns a step with one setting on each line. */
export const step = (kind: string, ...settings: readonly string[]): string =>
  `step "${kind}" {\n${kind} {\n${settings.join("\n")}\n}\n}\n`;

/** @module Provides a configuration directory with encrypted files, and finds secrets that were stored in it. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import AdmZip from "adm-zip";
import { onTestFinished } from "vitest";
import { openSite } from "../../integration/cli/site.ts";
import { listFilesBelow } from "../../support/list-files.ts";
import { bundleProgram } from "../../support/program.ts";
import { findEngines, withTitles } from "../engine.ts";

/** The embedded engine and each installed engine, with a title. */
export const allEngines: readonly (readonly [title: string, engine: string])[] = [
  ["the embedded engine", "embedded"],
  ...withTitles(findEngines()).map(([title, { program }]) => [title, program] as const),
];

/** Returns the content of a file. A saved plan of any engine is decompressed. */
function readDecoded(path: string): string {
  const bytes = readFileSync(path);
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) {
    const text = gunzipSync(bytes).toString();
    const encoded = text.match(/[\w+/]{20,}/g) ?? [];
    return [text, ...encoded.map((part) => Buffer.from(part, "base64").toString("latin1"))].join("\n");
  }
  if (bytes.toString("latin1", 0, 2) !== "PK") return bytes.toString("latin1");
  return new AdmZip(bytes)
    .getEntries()
    .map((entry) => entry.getData().toString("latin1"))
    .join("\n");
}

/** Opens a site for the current test. Every planted secret must contain `HUSH`. */
export async function openSecretSite(engine: string, files: Readonly<Record<string, string | Buffer>>) {
  const [program, site] = await Promise.all([bundleProgram(), openSite()]);
  onTestFinished(() => site.remove());
  const { directory, host } = site;
  const put = (name: string, content: string | Buffer): void => {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  };
  for (const [name, content] of Object.entries(files)) put(name, content);
  mkdirSync(join(directory, "tmp"));
  let printed = "";
  return {
    ...site,
    put,
    /** The `hosts` argument and the `ssh` block of a circuit. */
    login: (more = "") => `hosts = { web1 = "${host.address}" }
  ssh {
    port             = ${host.port}
    host_key         = "${host.hostKey}"
    user             = "${host.user}"
    agent            = false
    ${more || 'private_key_file = "key"'}
  }`,
    readHostFile: (name: string): string => readFileSync(site.path(name), "utf8"),
    /** Runs a command. Its output has no line breaks, so that a test can search it for a sentence. */
    async conn3x(env: Readonly<Record<string, string>>, ...args: readonly string[]) {
      const { status, stdout, stderr } = await program.run(args, {
        cwd: directory,
        env: { CONN3X_ENGINE: engine, HOME: directory, TMPDIR: join(directory, "tmp"), ...env },
      });
      printed += stdout + stderr;
      return { status, output: (stdout + stderr).replace(/[\s│]+/g, " ") };
    },
    /** Returns the names of the files that contain a secret, and `output` if any command has printed one. */
    findLeaks: (secret = "HUSH"): readonly string[] => [
      ...(printed.includes(secret) ? ["output"] : []),
      ...listFilesBelow(directory).filter((name) => readDecoded(join(directory, name)).includes(secret)),
    ],
  };
}

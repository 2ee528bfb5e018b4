/** Checks the error for a local file that is modified between the plan and the apply. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { bundleProvider } from "../../provider/testing/bundle.ts";
import { listFlaggedSettings } from "../../src/resources/framework/hook-requests.ts";
import { kinds } from "../../src/resources/index.ts";
import { openSite, type Site } from "../integration/cli/site.ts";
import { reusedProgram as program } from "../support/program.ts";
import { compileDirectory } from "./compile-directory.ts";
import { findEngines, withTitles } from "./engine.ts";
import { openWorkspace } from "./workspace.ts";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 120_000 });

let provider: { readonly directory: string };
let site: Site;
beforeAll(async () => {
  provider = await bundleProvider("provider/main.ts");
});
afterAll(() => rmSync(provider.directory, { recursive: true, force: true }));
beforeEach(async () => {
  site = await openSite();
});
afterEach(() => site.remove());

/** One row for each kind that reads local files. `copy` is the file on the host that receives the text. */
const sources = [
  { kind: "file", source: "local/text", copy: "file", error: "The local file local/text was modified" },
  { kind: "template", source: "local/text", copy: "template", error: 'The value of "content" differs' },
  { kind: "tree", source: "local", copy: "tree/text", error: "The local directory local was modified" },
  { kind: "archive", source: "a.tar", copy: "archive/text", error: "The local file a.tar was modified" },
  {
    kind: "release_directory",
    source: "b.tar",
    copy: "release_directory/releases/VERSION/text",
    error: "The local file b.tar was modified",
  },
];

function writeSources(text: string): void {
  mkdirSync(join(site.directory, "local"), { recursive: true });
  writeFileSync(join(site.directory, "local/text"), text);
  for (const archive of ["a.tar", "b.tar"])
    execFileSync("tar", ["-cf", archive, "-C", "local", "text"], { cwd: site.directory });
}

/** Writes one circuit for each kind, so that the failure of one step does not skip the others. */
function writeCircuits(version: string): void {
  const login = /^ {2}hosts = .*?(?=^ {2}step)/ms.exec(site.circuit)![0];
  const circuits = sources.map(
    ({ kind, source }) => `circuit "${kind}" {
  concurrent = true
${login}
  step "copy" {
    ${kind} {
      path   = "${site.path(kind)}"
      source = "${source}"
      ${kind === "release_directory" ? `version = "${version}"` : ""}
    }
  }
}
`,
  );
  site.write(circuits.join("\n"));
}

/** Reads the copy of each source. For a release, that is the copy in the newest version. */
const readCopies = () =>
  sources.map(({ copy }) => {
    const path = ["2", "1"].map((version) => site.path(copy.replace("VERSION", version))).find(existsSync);
    return path && readFileSync(path, "utf8");
  });

test("the table covers every kind that reads local files", () => {
  const readers = [...kinds.values()].filter(
    (kind) =>
      listFlaggedSettings(kind, "localFile").length > 0 ||
      listFlaggedSettings(kind, "localDirectory").length > 0,
  );
  expect(sources.map(({ kind }) => kind)).toEqual(expect.arrayContaining(readers.map(({ name }) => name)));
});

describe.each(withTitles(findEngines()))("%s", (_, engine) => {
  for (const [way, before] of [
    ["directly", undefined],
    ["with -engine", "applied\n"],
  ] as const) {
    test(`${way}: rejects a saved ${before ? "update" : "creation"} whose sources were edited`, async () => {
      const { directory } = site;
      writeCircuits("1");
      await compileDirectory(directory);
      const workspace = openWorkspace({ engine, directory, files: {}, provider });
      const run = async (status: number, command: string, ...args: string[]) => {
        const result = await (way === "directly"
          ? workspace.run([command, "-no-color", ...args])
          : program.run([command, `-engine=${engine.program}`, ...args], {
              cwd: directory,
              env: { TF_CLI_CONFIG_FILE: "/dev/null" },
            }));
        const output = (result.stdout + result.stderr).replace(/\s+/g, " ");
        expect(result.status, output).toBe(status);
        return output;
      };
      if (before !== undefined) {
        writeSources(before);
        await run(0, "apply", "-auto-approve");
        // A complete release is never overwritten, so an update needs a new version.
        writeCircuits("2");
        await compileDirectory(directory);
      }
      writeSources("reviewed\n");
      await run(0, "plan", "-out=tfplan");
      writeSources("edited\n");
      const output = await run(1, "apply", "tfplan");
      expect(output).not.toMatch(/inconsistent final plan|bug in the provider/i);
      for (const { error } of sources) expect(output).toContain(error);
      expect(readCopies()).toEqual(sources.map(() => before));

      await run(0, "plan", "-out=tfplan");
      await run(0, "apply", "tfplan");
      expect(readCopies()).toEqual(sources.map(() => "edited\n"));
    });
  }
});

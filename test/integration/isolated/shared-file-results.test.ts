/** @module Compares runs with and without shared results for a built-in kind, which has plan hooks and claims. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import { describeRun, readStateText } from "../../../src/engine/testing/describe-run.ts";
import { kinds } from "../../../src/resources/index.ts";
import { withoutCaching } from "../../../src/values/caching/caching-switch.ts";
import { simulatedHosts } from "../../bench/simulated-hosts.ts";

const addresses = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
const contents = ['"x"', '"x"', '"y"', "host.name", 'host.name == "h2" ? sensitive("x") : "x"'];
const paths = ['"/srv/c"', '"/srv/c"', '"/srv//a"', 'host.name == "h2" ? "/srv/a" : "/srv/c"'];

const round = fc.record({
  contents: fc.array(fc.constantFrom(...contents), { minLength: 3, maxLength: 3 }),
  lastPath: fc.constantFrom(...paths),
  /** The content of all files on each host. */
  found: fc.array(fc.constantFrom("x", "x", "x", "y", undefined), { minLength: 3, maxLength: 3 }),
});

test("plans and applies files in the same way with and without shared results", {
  timeout: 120_000,
}, async () => {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-sharing-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const statePath = join(directory, "terraform.tfstate");
  const seen = new Set<string>();
  const property = fc.asyncProperty(fc.array(round, { minLength: 3, maxLength: 3 }), async (rounds) => {
    writeFileSync(statePath, "");
    for (const { contents, lastPath, found } of rounds) {
      const steps = ['"/srv/a"', '"/srv/b"', lastPath].map(
        (path, i) =>
          `step "s${i}" {\nfile {\npath = ${path}\ncontent = ${contents[i]}\non_remove = "keep"\n}\n}\n`,
      );
      const hosts = addresses.map((address, i) => `h${i} = "${address}"`).join(", ");
      writeFileSync(
        join(directory, "main.circuit.hcl"),
        `circuit "c" {\nhosts = { ${hosts} }\n${steps.join("")}}\n`,
      );
      const configuration = await loadConfiguration(directory, { kinds });
      const state = readStateText(statePath);
      const run = () => {
        writeFileSync(statePath, state);
        const { sessions } = simulatedHosts((address) => found[addresses.indexOf(address)]);
        const provider = createProvider({ sessions });
        return describeRun({ configuration, provider, statePath });
      };
      const expected = await withoutCaching(run);
      expect(await run()).toEqual(expected);
      for (const action of expected.actions ?? ["error"]) seen.add(action);
    }
  });
  await fc.assert(property, { numRuns: 15, seed: 1, endOnFailure: true });
  expect([...seen]).toEqual(expect.arrayContaining(["create", "error", "none", "update"]));
});

/** @module A temporary test project that is planned and applied against in-memory hosts. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { loadConfiguration } from "../../compiler/index.ts";
import { startRun } from "../embedded/run.ts";
import type { RunOptions } from "../run-options.ts";
import { memoryHosts, memoryKinds } from "./memory-hosts.ts";

/** Returns the HCL of a step that manages a `thing` with the step's name. The content defaults to `var.v`. */
export const thingStep = (name: string, more = "", content = "var.v"): string =>
  `step "${name}" {\n${more}\nthing {\nname = "${name}"\ncontent = ${content}\n}\n}\n`;

/** Returns the HCL of a handler that restarts the service `unitN`. */
export const unitHandler = (name: string, unit: number): string =>
  `handler "${name}" {\nservice {\nname = "unit${unit}"\naction = "restart"\n}\n}\n`;

/**
 * Creates a project in a temporary directory. Call it inside a test, because the directory is removed when the test
 * ends.
 */
export function memoryProject(addresses: readonly string[]) {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-project-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const fleet = memoryHosts(addresses);
  const write = (text: string, name = "main.circuit.hcl"): void => {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  };
  /** Plans with the given value for `var.v`, and applies the plan if planning succeeds. */
  const apply = async (v: string, more: Partial<RunOptions> = {}) => {
    write(`variable "v" {\ndefault = "${v}"\n}\n`, "variables.tf");
    const run = await startRun({
      configuration: await loadConfiguration(directory, { kinds: memoryKinds }),
      provider: fleet.provider(),
      variables: [],
      statePath: join(directory, "terraform.tfstate"),
      mode: "normal",
      refresh: true,
      lockTimeout: 0,
      events: () => undefined,
      parallelism: 4,
      ...more,
    });
    const outcome = run.plan && (await run.apply());
    await run.close();
    const done = fleet.done.splice(0).map((line) => line.split(" "));
    return {
      plan: run.plan,
      outcome,
      problems: [...run.diagnostics, ...(outcome?.diagnostics ?? [])].map(
        (one) => `${one.summary}: ${one.detail}`,
      ),
      /** The host of each change, in order. */
      hosts: done.map(([host]) => host!),
      /** Returns the names of the objects and units that were changed on a host, in order. */
      on: (host: string): string =>
        done.flatMap(([where, , name]) => (where === host ? [name] : [])).join(" "),
      /** The names of the objects that were read. */
      read: new Set(fleet.reads.splice(0).flatMap((line) => line.split(" ").slice(2))),
    };
  };
  return { directory, hosts: fleet.hosts, reads: fleet.reads, provider: fleet.provider, write, apply };
}

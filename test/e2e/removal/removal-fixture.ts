/**
 * @module A configuration directory for tests that move objects with data between steps on a lab host.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

/** An object that holds data which Conn3x cannot recreate. The scripts run directly on the host as root. */
export interface RemovalCase {
  readonly kind: string;
  /** The step's settings in HCL. `on_remove = "delete"` is added to them. */
  readonly settings: string;
  /** Different settings that identify the same object. Defaults to `settings`. */
  readonly respelled?: string;
  /** A script that writes data to the object. */
  readonly fill: string;
  /** A script that succeeds if the object still contains that data. */
  readonly hasData: string;
  /** The words after "all data in" in a plan that deletes the object. If unset, the plan reports no data loss. */
  readonly location?: string;
}

/**
 * Returns the HCL of a step that manages the object.
 * @param meta HCL for the step outside its kind's block, such as `when = false`
 */
export const step = (
  name: string,
  { kind, settings }: Pick<RemovalCase, "kind" | "settings">,
  meta = "",
): string => `step "${name}_${kind}" {\n${meta}\n${kind} {\n${settings}\non_remove = "delete"\n}\n}\n`;

export const respell = (row: RemovalCase): RemovalCase => ({
  ...row,
  settings: row.respelled ?? row.settings,
});

/** Returns two steps for each object, of which only the named one is enabled. */
export const alternativeSteps = (
  rows: readonly RemovalCase[],
  enabled: "first" | "second" | "neither",
): string =>
  rows
    .flatMap((row) => ["first", "second"].map((name) => step(name, row, `when = ${name === enabled}`)))
    .join("");

/**
 * Creates a configuration directory that is deleted when the current test finishes. Must be called inside a test.
 * @param flags options to add to each command, such as `-engine=tofu`
 */
export function setUpRemovalTest(lab: ReturnType<typeof labHosts>, flags: readonly string[] = []) {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-removal-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const configure = (steps: string, circuit = "test"): void =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "${circuit}" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}\n}\n`,
    );
  /** Runs conn3x, asserts its exit status and returns its output as one line. */
  const run = async (commandLine: string, expected = 0): Promise<string> => {
    const [command, ...args] = commandLine.split(" ");
    const { status, output } = await conn3x(directory, command!, ...flags, ...args);
    expect(status, output).toBe(expected);
    return oneLine(output);
  };
  return {
    directory,
    configure,
    run,
    apply(steps: string, circuit?: string): Promise<string> {
      configure(steps, circuit);
      return run("apply -auto-approve");
    },
  };
}

/**
 * Renames the object's step, switches it to the `respelled` settings and asserts that the data survives. Must be called
 * inside a test.
 */
export async function expectKeptWhenRespelled(
  lab: ReturnType<typeof labHosts>,
  row: RemovalCase,
): Promise<void> {
  const { apply } = setUpRemovalTest(lab);
  await apply(step("old", row));
  await lab.hosts[0]!.must(row.fill);
  await apply(step("new", { ...row, settings: row.respelled ?? row.settings }));
  await lab.hosts[0]!.must(row.hasData);
}

export const oneLine = (output: string): string => output.replace(/[\s│╵╷]+/g, " ");

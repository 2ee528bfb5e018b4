/**
 * @module A configuration directory for tests that move objects with data between steps on a lab host.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { labHosts } from "../../support/lab/for-tests.ts";
import type { Bundled } from "../bundled.ts";
import { fleetBlocks } from "../faults/interrupted-circuit.ts";

/** An object with state that Conn3x cannot recreate. The scripts run as root, without Conn3x. */
export interface RemovalCase {
  readonly kind: string;
  /** HCL. `on_remove = "delete"` is added. */
  readonly settings: string;
  /** Other settings for the same object. Default: `settings`. */
  readonly respelled?: string;
  /** Puts data into the object. */
  readonly fill: string;
  /** Succeeds while the object has that data. */
  readonly hasData: string;
  /** Deletes the object. It fails if the object does not exist. */
  readonly remove: string;
  /** The words after "all data in" in a plan that deletes it. Unset: the plan reports no data loss. */
  readonly location?: string;
}

/** @param meta HCL of the step outside its kind's block, such as `when = false` */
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
export const alternatives = (rows: readonly RemovalCase[], enabled: "first" | "second" | "neither"): string =>
  rows
    .flatMap((row) => ["first", "second"].map((name) => step(name, row, `when = ${name === enabled}`)))
    .join("");

/** Call it in a test. @param flags added to each command, such as `-engine=tofu` */
export function removalStage(
  lab: ReturnType<typeof labHosts>,
  program: Bundled,
  flags: readonly string[] = [],
) {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-removal-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const configure = (steps: string, circuit = "test"): void =>
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "${circuit}" {\n${fleetBlocks(lab.lab, lab.hosts)}${steps}\n}\n`,
    );
  /** Expects the exit status, and returns the output on one line. */
  const run = async (commandLine: string, expected = 0): Promise<string> => {
    const [command, ...args] = commandLine.split(" ");
    const { status, output } = await program.run(directory, [command!, ...flags, ...args]);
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

/** Renames the object's step while it changes to the other spelling, and expects the data to stay. Call it in a test. */
export async function expectKeptWhenRespelled(
  lab: ReturnType<typeof labHosts>,
  program: Bundled,
  row: Omit<RemovalCase, "remove">,
): Promise<void> {
  const { apply } = removalStage(lab, program);
  await apply(step("old", row));
  await lab.hosts[0]!.must(row.fill);
  await apply(step("new", { ...row, settings: row.respelled ?? row.settings }));
  await lab.hosts[0]!.must(row.hasData);
}

export const oneLine = (output: string): string => output.replace(/[\s│╵╷]+/g, " ");

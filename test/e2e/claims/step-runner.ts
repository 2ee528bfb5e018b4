/** @module Runs commands on a configuration whose steps change from one command to the next. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { TestHosts } from "../../support/lab/host.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { conn3xJson } from "../conn3x.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";

/** A kind, and its settings in HCL, separated by semicolons. `meta` is the rest of the step, such as `when`. */
export type Step = readonly [kind: string, settings: string, meta?: string];

/** The steps of a circuit, by name. */
export type Steps = Readonly<Record<string, Step>>;

/** Two valid public keys. */
export const publicKeys = [
  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB one",
  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgIC two",
] as const;

/**
 * Creates a configuration directory. Call it inside a test.
 *
 * @param handler the HCL of a handler named `notified`, which every step then notifies
 */
export function createStepRunner(lab: TestHosts, handler?: string) {
  const { directory } = createCircuitFixture(lab, "STEPS");
  const file = join(directory, "main.circuit.hcl");
  const template = readFileSync(file, "utf8");
  const render = ([name, [kind, settings, meta = ""]]: readonly [string, Step]) =>
    step(name, kind, settings).replace(
      /}\n$/,
      `${meta}\n${handler ? "notify = [handler.notified]\n" : ""}}\n`,
    );
  return {
    directory,
    /** Writes the steps, runs a command, asserts its exit status, and returns its diagnostics. */
    async run(steps: Steps, commandLine: string, status: number | "any" = 0) {
      const blocks = [...Object.entries(steps).map(render), handler ?? ""];
      writeFileSync(file, template.split("STEPS").join(blocks.join("\n")));
      const [name, ...rest] = commandLine.split(" ");
      const { status: actual, diagnostics } = await conn3xJson(directory, name!, ...rest);
      if (status !== "any")
        expect(actual, `${commandLine}: ${JSON.stringify(diagnostics, ["code", "detail"])}`).toBe(status);
      return diagnostics;
    },
  };
}

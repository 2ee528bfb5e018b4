/** @module Applies a circuit with one step to a contract host, with the embedded engine. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { startRun } from "../../../src/engine/embedded/run.ts";
import type { Plan } from "../../../src/engine/plan.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { kinds } from "../../../src/resources/index.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";

export interface StepRun {
  /** The settings of the step. If they are undefined, the circuit has no step. */
  readonly settings: PlainObject | undefined;
  /** Further lines of the `step` block, such as `when = false`. */
  readonly lines?: string;
  readonly mode?: Plan["mode"];
  /** Whether to force a replacement, as `-replace` does. */
  readonly replaces?: boolean;
}

interface StepProject {
  readonly kind: string;
  readonly ssh: PlainObject;
  /** The directory for the configuration and the state. */
  readonly directory: string;
}

/** A JSON value is also an HCL expression. */
const formatSettings = (settings: PlainObject): string =>
  Object.entries(settings)
    .map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`)
    .join("");

function formatCircuit({ kind, ssh }: StepProject, { settings, lines = "" }: StepRun): string {
  const { address, port, host_key, ...login } = ssh;
  const step = settings && `step "marked" {\n${kind} {\n${formatSettings(settings)}}\n${lines}\n}\n`;
  return `circuit "web" {
hosts = { h1 = ${JSON.stringify({ address, port, host_key })} }
ssh {\n${formatSettings(login)}}
${step ?? ""}}\n`;
}

const listErrors = (diagnostics: readonly Diagnostic[]): readonly string[] =>
  diagnostics.flatMap(({ severity, summary, detail }) =>
    severity === "error" ? `${summary}: ${detail}` : [],
  );

/** Plans and applies the circuit over a new connection. Returns the errors of the plan or the apply. */
export async function runStep(project: StepProject, step: StepRun): Promise<readonly string[]> {
  const { kind, directory } = project;
  writeFileSync(join(directory, "web.circuit.hcl"), formatCircuit(project, step));
  const configuration = await loadConfiguration(directory, { kinds });
  // A mistake in a test case must not pass as a refusal.
  expect(listErrors(configuration.diagnostics)).toEqual([]);
  const provider = createProvider({ sessions: createSessionPool() });
  try {
    const run = await startRun({
      configuration,
      provider,
      variables: [],
      statePath: join(directory, "terraform.tfstate"),
      mode: step.mode ?? "normal",
      refresh: true,
      lockTimeout: 0,
      events: () => {},
      parallelism: 10,
      ...(step.replaces && { replace: [`conn3x_${kind}.web__marked["h1"]`] }),
    });
    try {
      const refusals = listErrors(run.diagnostics);
      return refusals.length > 0 ? refusals : listErrors((await run.apply()).diagnostics);
    } finally {
      await run.close();
    }
  } finally {
    await provider.close();
  }
}

/** @module Runs the embedded engine and describes everything that it produced, so that two runs can be compared. */

import { existsSync, readFileSync } from "node:fs";
import { CompactEntries } from "../../values/compact-entries.ts";
import { startRun } from "../embedded/run.ts";
import type { RunOptions } from "../run-options.ts";

/** The options of a run with a local state. */
export type DescribedRunOptions = Pick<RunOptions, "configuration" | "provider"> &
  Partial<RunOptions> & { readonly statePath: string };

/** Returns the text of a state file, or the empty string if it does not exist. */
export const readStateText = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "");

/**
 * Plans and applies, and returns the plan, the diagnostics and the new state as plain data. Revisions that are not in
 * the previous state are random, so they are replaced with a placeholder.
 */
export async function describeRun(options: DescribedRunOptions) {
  const before = readStateText(options.statePath);
  const run = await startRun({
    variables: [],
    mode: "normal",
    refresh: true,
    lockTimeout: 0,
    events: () => undefined,
    parallelism: 1,
    ...options,
  });
  const outcome = run.plan && (await run.apply());
  await run.close();
  const toData = (value: unknown): unknown =>
    JSON.parse(
      JSON.stringify(value ?? null, serialize).replace(/"[\da-f]{16}"/g, (revision) =>
        before.includes(revision) ? revision : '"new revision"',
      ),
    );
  const { resources } = JSON.parse(readStateText(options.statePath) || "{}") as { resources?: unknown };
  return {
    actions: run.plan?.changes.map(({ decision }) => decision.action),
    plan: toData(run.plan && { ...run.plan, planTime: undefined }),
    diagnostics: toData([run.diagnostics, outcome?.diagnostics]),
    state: toData(resources),
  };
}

function serialize(name: string, value: unknown): unknown {
  // The types of values and the texts of source files are large, and do not depend on the instance.
  if (name === "file") return undefined;
  if (name === "type" && typeof value === "object") return (value as { kind?: string } | null)?.kind;
  if (value instanceof Uint8Array) return Buffer.from(value).toString();
  if (value instanceof Map || value instanceof CompactEntries || value instanceof Set) return [...value];
  return typeof value === "bigint" ? String(value) : value;
}

/**
 * @module Compares the run times of commands. Runs are interleaved, so that changes in machine speed affect all
 * commands equally.
 */
import { must } from "../support/lab/run.ts";

export type Command = readonly [program: string, ...args: string[]];

export interface Candidate {
  readonly name: string;
  readonly command: Command;
}

export interface Measurement {
  readonly name: string;
  /** Wall time of each run in milliseconds, in order. */
  readonly runs: readonly number[];
}

/**
 * Runs every candidate once as a warm-up, and then times `rounds` interleaved runs of each.
 * @throws LabError if a run fails
 */
export async function measure(
  candidates: readonly Candidate[],
  rounds: number,
): Promise<readonly Measurement[]> {
  const runs = candidates.map(() => [] as number[]);
  for (let round = -1; round < rounds; round++) {
    for (const [i, candidate] of candidates.entries()) {
      const elapsed = await timeCommand(candidate);
      if (round >= 0) runs[i]!.push(elapsed);
    }
  }
  return candidates.map(({ name }, i) => ({ name, runs: runs[i]! }));
}

export function median(numbers: readonly number[]): number {
  const sorted = [...numbers].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

/** Formats a table of each candidate's median, minimum and maximum time, and its median relative to the first row. */
export function formatTimingTable(measurements: readonly Measurement[]): string {
  const base = median(measurements[0]!.runs);
  const rows = measurements.map(({ name, runs }) => [
    name,
    ...[median(runs), Math.min(...runs), Math.max(...runs)].map((time) => `${Math.round(time)} ms`),
    (median(runs) / base).toFixed(2),
  ]);
  const all = [["", "median", "min", "max", "ratio"], ...rows];
  const widths = all[0]!.map((_, column) => Math.max(...all.map((row) => row[column]!.length)));
  return all
    .map((row) =>
      row
        .map((cell, column) => (column === 0 ? cell.padEnd(widths[0]!) : cell.padStart(widths[column]!)))
        .join("  ")
        .trimEnd(),
    )
    .join("\n");
}

async function timeCommand({ command }: Candidate): Promise<number> {
  const started = performance.now();
  await must(command);
  return performance.now() - started;
}

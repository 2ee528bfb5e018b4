/** @module Takes and compares snapshots of a lab host. */
import type { LabHost } from "../../support/lab/host.ts";
import type { Inspector } from "./inspector.ts";

/** Maps paths and the keys of a theme's probe, such as `passwd:alice`, to their state. */
export type Snapshot = Readonly<Record<string, string>>;

export interface Difference {
  readonly key: string;
  readonly before: string;
  readonly after: string;
}

/** Takes a snapshot of the files that differ from the inspector's checkpoint, and of the output of `probe`. */
export async function takeSnapshot(host: LabHost, inspector: Inspector, probe?: string): Promise<Snapshot> {
  const output = probe === undefined ? "" : (await host.exec(probe)).stdout;
  const snapshot = { ...(await inspector.changes()) };
  for (const line of output.split("\n").filter(Boolean)) {
    const key = line.split(" ", 1)[0]!;
    snapshot[key] = `${snapshot[key] ?? ""}${line.slice(key.length + 1)}\n`;
  }
  return snapshot;
}

/** Lists the differences between two snapshots. */
export async function compareSnapshots(
  inspector: Inspector,
  before: Snapshot,
  after: Snapshot,
): Promise<readonly Difference[]> {
  const keys = Object.keys({ ...before, ...after })
    .filter((key) => before[key] !== after[key])
    .sort();
  const originals = await inspector.original(keys);
  return keys.map((key, index) => ({
    key,
    before: before[key] ?? originals[index]!,
    after: after[key] ?? originals[index]!,
  }));
}

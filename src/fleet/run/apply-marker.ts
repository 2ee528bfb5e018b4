/** @module Records the last apply that had changes, so that a drift check can tell whether it is older or overlaps it. */
import type { ObjectStore } from "../storage/fleet-storage.ts";

export interface ApplyMarker {
  readonly run: string;
  /** The start of the latest stage, or the end of the apply, in RFC 3339 format. */
  readonly time: string;
  readonly isFinished: boolean;
}

const key = "last-apply";

/** The time in milliseconds after the start of its latest stage at which an unfinished apply counts as abandoned. */
const maxStageTime = 3_600_000;

export async function readApplyMarker(objects: ObjectStore): Promise<ApplyMarker | undefined> {
  const stored = await objects.read(key);
  return stored && JSON.parse(stored.text);
}

/** Records that a stage is about to change hosts or the state. */
export async function markApplyStage(objects: ObjectStore, run: string): Promise<void> {
  await objects.write(key, formatMarker(run, false));
}

/** Records the end of an apply, unless it had no changes or another apply has started since. */
export async function markApplyEnd(objects: ObjectStore, run: string): Promise<void> {
  const stored = await objects.read(key);
  const marker: ApplyMarker | undefined = stored && JSON.parse(stored.text);
  if (marker?.run === run && !marker.isFinished)
    await objects.write(key, formatMarker(run, true), stored!.version);
}

const formatMarker = (run: string, isFinished: boolean): string =>
  JSON.stringify({ run, time: new Date().toISOString(), isFinished } satisfies ApplyMarker);

export const isApplyRunning = (marker: ApplyMarker | undefined): boolean =>
  marker !== undefined && !marker.isFinished && Date.now() - Date.parse(marker.time) < maxStageTime;

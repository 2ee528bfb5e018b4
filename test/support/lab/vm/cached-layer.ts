/** @module Caches the build stages of the virtual machine under a hash of their definitions. */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { cacheDirectory } from "../base.ts";
import { withLock } from "../lock.ts";
import { unmountAll } from "../mounts.ts";

/** Receives progress messages for slow operations. */
export type Log = (line: string) => void;

export interface Layer {
  /** The kind of layer, which is part of its directory's name. */
  readonly name: string;
  /** All inputs of the build as JSON data, including the directory of the previous layer. */
  readonly definition: unknown;
  /** Fills an empty directory, which is renamed afterwards. */
  build(directory: string): Promise<void>;
}

/** Returns the directory of a layer, and builds the layer first if it is not cached. */
export async function ensureLayer(layer: Layer, log: Log): Promise<string> {
  const hash = createHash("sha256").update(JSON.stringify(layer.definition)).digest("hex").slice(0, 16);
  const directory = join(cacheDirectory(), `vm-${layer.name}-${hash}`);
  if (existsSync(directory)) return directory;
  await withLock(`${directory}.lock`, async () => {
    if (existsSync(directory)) return;
    log(`Building ${directory}. This takes a few minutes and is only needed once.`);
    const temporary = `${directory}.building`;
    await discard(temporary);
    try {
      await mkdir(temporary);
      await layer.build(temporary);
      await rename(temporary, directory);
    } finally {
      await discard(temporary);
    }
  });
  return directory;
}

/** Removes an incomplete layer, including the mounts that a killed build left in it. */
async function discard(directory: string): Promise<void> {
  await unmountAll(directory);
  await rm(directory, { recursive: true, force: true });
}

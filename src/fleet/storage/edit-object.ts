/** @module Changes an object that several processes write. */
import type { ObjectStore } from "./fleet-storage.ts";

/**
 * Replaces an object without losing a concurrent change.
 * @param edit returns the new text. It is called again if another process has written the object in the meantime.
 */
export async function editObject(
  objects: ObjectStore,
  key: string,
  edit: (text: string | undefined) => string,
): Promise<void> {
  for (;;) {
    const stored = await objects.read(key);
    if (await objects.write(key, edit(stored?.text), stored?.version ?? null)) return;
  }
}

/**
 * @module Stores the state and journal of one shard of a procedure among the objects of its run, apart from the real state.
 *
 * The texts are immutable objects, and take effect when the head object refers to them. The head names the token of the
 * latest lease and is only written conditionally, so a worker that has lost its lease can change nothing.
 */

import { randomUUID } from "node:crypto";
import { createFencedError } from "../../engine/state/backend/reservation.ts";
import type { StateBackend } from "../../engine/state/state-backend.ts";
import { createShardBackend } from "./drivers/shard-backend.ts";
import { editObject } from "./edit-object.ts";
import type { ObjectStore } from "./fleet-storage.ts";

interface Head {
  readonly token: number;
  /** The keys of the texts, by the name of a journal segment or by {@link stateName}. */
  readonly keys: Readonly<Record<string, string>>;
}

const stateName = "state";

const parseHead = (text: string | undefined): Head =>
  text === undefined ? { token: -1, keys: {} } : JSON.parse(text);

/**
 * Opens a scratch state. With the token of a lease, it also fences the holders of all earlier leases.
 *
 * @param prefix the beginning of the keys, which includes the run and the shard
 * @param token the fencing token. Without it, the state is read-only.
 * @throws BackendError if the backend fails, or if the holder of a later lease has opened the state
 */
export async function openScratchState(
  objects: ObjectStore,
  prefix: string,
  token = -1,
): Promise<StateBackend> {
  const headKey = `${prefix}head`;
  const readKeys = async () => parseHead((await objects.read(headKey))?.text).keys;
  const readText = async (key: string | undefined) => key && (await objects.read(key))?.text;
  /** Replaces the keys of some names, and deletes the texts that they had. */
  async function update(names: readonly string[], added: Head["keys"] = {}): Promise<void> {
    let obsolete: readonly string[] = [];
    await editObject(objects, headKey, (text) => {
      const head = parseHead(text);
      if (token < 0 || head.token > token) throw createFencedError(`the scratch state ${prefix}`);
      obsolete = names.flatMap((name) => head.keys[name] ?? []);
      const kept = Object.entries(head.keys).filter(([name]) => !names.includes(name));
      return JSON.stringify({ token, keys: { ...Object.fromEntries(kept), ...added } } satisfies Head);
    });
    if (obsolete.length > 0) await objects.remove(obsolete);
  }
  async function write(name: string, text: string): Promise<void> {
    const key = prefix + randomUUID();
    await objects.write(key, text);
    await update([name], { [name]: key });
  }
  if (token >= 0) await update([]);
  return createShardBackend(
    {
      name: `the scratch state ${prefix}`,
      async read() {
        const text = await readText((await readKeys())[stateName]);
        return text === undefined ? undefined : Buffer.from(text);
      },
      write: (content) => write(stateName, content.toString()),
      delete: () => update([stateName]),
      segments: {
        name: `the journal of ${prefix}`,
        list: async () => Object.keys(await readKeys()).filter((name) => name !== stateName),
        async read(names) {
          const keys = await readKeys();
          return Promise.all(names.map((name) => readText(keys[name])));
        },
        write,
        delete: (names) => update(names),
      },
    },
    // The object store encrypts the texts.
    { isRoot: false, listWorkspaces: async () => [], encrypt: (backend) => backend },
  );
}

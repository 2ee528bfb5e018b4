/** @module Reads and writes an encrypted state and its journal in the working directory. */
import { readdirSync, readFileSync } from "node:fs";
import { vi } from "vitest";
import { editState } from "../../state/edit.ts";
import { fileBackend } from "../../state/file-backend.ts";
import { openStore } from "../../state/open-store.ts";
import { peekState } from "../../state/read-without-lock.ts";
import type { StateBackend } from "../../state/state-backend.ts";
import type { StateStore } from "../../state/store.ts";
import { aesMethod, encryptWith, target } from "./settings.ts";

export const journal = ".state.journal";
export const current = aesMethod("a") + target("aes_gcm.a");

export const open = async (settings: string, backend = fileBackend("state")) =>
  (await encryptWith(settings))(backend);
export const readFiles = () =>
  Object.fromEntries(readdirSync(".").map((name) => [name, readFileSync(name, "latin1")]));
export const setOutput = (store: StateStore, text: string) =>
  store.setOutputs(new Map([["o", { value: JSON.stringify(text), type: '"string"', sensitive: false }]]));

export async function edit(backend: StateBackend, change: (store: StateStore) => void) {
  const found = await editState({ path: backend, operation: "test", lockTimeout: 0 }, (store) => {
    change(store);
    return [];
  });
  return found.map(({ code, detail }) => `${code}: ${detail}`).join();
}

export const write = async (settings: string, text: string) =>
  edit(await open(settings), (store) => setOutput(store, text));

/** Returns the stored output, or the code of the error. */
export async function read(settings: string, path = "state"): Promise<string> {
  const { file, problem } = await peekState(await open(settings, fileBackend(path)));
  return problem?.code ?? JSON.parse(file!.outputs.get("o")?.value ?? '"none"');
}

/** Leaves a journal with one entry for each string, as a killed run does. */
export async function interrupt(settings: string, ...texts: readonly string[]): Promise<void> {
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  const backend = await open(settings);
  const { lock } = await backend.lock({ operation: "test", timeout: 0 });
  const { store } = await openStore(backend);
  for (const text of texts) setOutput(store!, text);
  await backend.journal.close();
  await lock!.release();
  vi.useRealTimers();
}

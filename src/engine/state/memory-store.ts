/** @module A state store that starts empty and is never saved. Procedures and tests run against it. */
import { emptyStateFile, MutableState } from "./state.ts";
import type { StateStore } from "./store.ts";
import { UnfinishedChanges } from "./unfinished-changes.ts";

/** Creates an empty store. It keeps no journal, because no later run can resume from it. */
export function createMemoryStore(): StateStore {
  const state = new MutableState(emptyStateFile);
  return {
    state,
    file: emptyStateFile,
    identity: { lineage: "", serial: 0, hash: "none" },
    problem: undefined,
    begun: new UnfinishedChanges(),
    begin: () => {},
    beginUpdate: () => {},
    settle: () => {},
    put: (type, name, instance, module) => state.put(type, name, instance, module),
    remove: (resource, key, deposed) => state.remove(resource, key, deposed),
    setOutputs: (outputs) => state.setOutputs(outputs),
    setSharded: () => {},
    setBarriers: () => {},
    needsReencryption: false,
    notes: [],
    addNote: () => {},
    clearNotes: () => {},
    reencrypt: () => undefined,
    setCheckResults: (text) => state.setCheckResults(text),
    hasRemoteJournal: false,
    mayLoseJournal: false,
    requireInBackend() {},
    isSaved: true,
    durable: async () => {},
    close: async () => [],
  };
}

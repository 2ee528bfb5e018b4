/**
 * @module Tracks the resource types and processes of a configuration's plug-ins, so that they can be cleaned up
 * together.
 */

import type { Kind } from "../resources/framework/kind.ts";
import { addKind, removeKind } from "../resources/index.ts";
import type { SynchronousPluginClient } from "./program/synchronous-plugin-client.ts";

export class PluginSet {
  readonly #types: string[] = [];
  readonly #processes: SynchronousPluginClient[] = [];

  addKind(kind: Kind): void {
    addKind(kind);
    this.#types.push(kind.type);
  }

  addProcess(plugin: SynchronousPluginClient): void {
    this.#processes.push(plugin);
  }

  /**
   * Unregisters the plug-ins' resource types and stops their processes. Unregistering is synchronous, so the next run
   * can register the same types while the old processes are still exiting.
   */
  async close(): Promise<void> {
    for (const type of this.#types) removeKind(type);
    await Promise.all(this.#processes.map((plugin) => plugin.close()));
  }
}

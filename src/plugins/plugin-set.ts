/**
 * @module The kinds and processes that the plug-ins of one configuration have added, to be taken away together.
 */

import type { Kind } from "../resources/framework/kind.ts";
import { addKind, removeKind } from "../resources/index.ts";
import type { BlockingPlugin } from "./program/blocking-plugin.ts";

export class PluginSet {
  readonly #types: string[] = [];
  readonly #processes: BlockingPlugin[] = [];

  addKind(kind: Kind): void {
    addKind(kind);
    this.#types.push(kind.type);
  }

  addProcess(plugin: BlockingPlugin): void {
    this.#processes.push(plugin);
  }

  /** The kinds are removed at once, so that the next run can add its own while the processes end. */
  async close(): Promise<void> {
    for (const type of this.#types) removeKind(type);
    await Promise.all(this.#processes.map((plugin) => plugin.close()));
  }
}

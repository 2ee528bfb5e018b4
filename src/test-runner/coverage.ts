import type { Configuration } from "../compiler/index.ts";
import { getAction } from "./result-values.ts";
import type { InstanceResult } from "./test-state.ts";

/** Records which steps and handlers of the module under test the runs have exercised. */
export class Coverage {
  readonly #declared = new Set<string>();
  readonly #exercised = new Set<string>();

  record({ sources }: Configuration, instances: readonly InstanceResult[]): void {
    const blocks = sources
      .flatMap(({ body }) => body.items)
      .flatMap((item) => (item.kind === "block" && item.type === "circuit" ? item.body.items : []));
    for (const block of blocks)
      if (block.kind === "block" && (block.type === "step" || block.type === "handler"))
        this.#declared.add(`${block.type}.${block.labels[0]?.value}`);
    for (const one of instances)
      if (one.role === "handler" ? getAction(one) === "run" : getAction(one) !== "skip")
        this.#exercised.add(`${one.role}.${one.member}`);
  }

  /** Returns the steps that no run has enabled and the handlers that no run has notified, in source order. */
  listUnexercised(): readonly string[] {
    return [...this.#declared].filter((name) => !this.#exercised.has(name));
  }
}

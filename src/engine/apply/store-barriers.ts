/**
 * @module Keeps the barriers of the circuits (rule C23) in the state. The embedded engine does not need them, but the
 * next plan of OpenTofu or Terraform would otherwise create them.
 */

import { barrierType, buildBarrierInput, getBarrierName } from "../../compiler/index.ts";
import { evaluate } from "../../lang/eval/evaluate.ts";
import { inModule } from "../../values/address.ts";
import type { UnmanagedStateResource } from "../state/state.ts";
import type { ApplyContext } from "./apply-context.ts";

/** Saves the barriers. An outdated one is dropped while removals remain, because its creation also waits for them. */
export function storeBarriers({ decided, loaded, store, scopes, shard }: ApplyContext): void {
  const { mode, isPartial } = decided.plan;
  if (mode === "refresh-only" || shard !== undefined || loaded.configuration.procedure !== undefined) return;
  const stored = new Map((store.file.barriers ?? []).map((barrier) => [barrier.address, barrier]));
  const isComplete =
    !isPartial && decided.deletes.every(({ resource, key }) => !store.state.get(resource, key));
  const barriers = (mode === "destroy" ? [] : loaded.modules).flatMap((module) =>
    module.configuration.circuits.flatMap((circuit) => {
      const name = getBarrierName(circuit);
      if (name === undefined) return [];
      const expression = buildBarrierInput(circuit, module.configuration);
      const input = evaluate(expression, scopes.scope({}, undefined, module)).value.data;
      if (typeof input !== "string") return [];
      const barrier = toStateResource(module.address, name, input);
      const old = stored.get(barrier.address);
      return old?.json.includes(input) ? old : isComplete ? barrier : [];
    }),
  );
  if (barriers.length !== stored.size || barriers.some((barrier) => stored.get(barrier.address) !== barrier))
    store.setBarriers(barriers);
}

function toStateResource(module: string, name: string, input: string): UnmanagedStateResource {
  const head = { mode: "managed", type: barrierType, name };
  const value = { value: input, type: "string" };
  const json = JSON.stringify({
    ...(module !== "" && { module }),
    ...head,
    provider: 'provider["terraform.io/builtin/terraform"]',
    instances: [
      {
        schema_version: 0,
        attributes: { id: name, input: value, output: value, triggers_replace: null },
        sensitive_attributes: [],
      },
    ],
  });
  return { ...head, module, address: inModule(module, `${barrierType}.${name}`), json };
}

/**
 * @module Keeps the objects of unchanged steps out of a client's memory. They are most of a large plan, and only analyzers
 * and the JSON form of a plan read them.
 */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Plan, PlannedChange } from "../../index.ts";

const loadOriginal = Symbol("load the original change");

type DeferredChange = PlannedChange & { readonly [loadOriginal]: (address: string) => PlannedChange };

/** All changes share these getters, because V8 would otherwise give each change a property table of its own. */
const defineSide = (side: "before" | "after"): PropertyDescriptor => ({
  enumerable: true,
  get(this: DeferredChange) {
    return this[loadOriginal](this.address)[side];
  },
});

const sides = { before: defineSide("before"), after: defineSide("after") };

const isUnchangedStep = ({ role, decision, stored }: PlannedChange): boolean =>
  role === "step" && decision.action === "none" && stored === undefined;

/**
 * Decodes the plan of a shard. If most of its steps are unchanged, their `before` and `after` are decoded again from a
 * compressed copy of the text when the first of them is read.
 */
export function deferUnchangedValues(text: string, decode: (text: string) => Plan): Plan {
  const plan = decode(text);
  if (plan.changes.filter(isUnchangedStep).length <= plan.changes.length / 2) return plan;
  const descriptors = {
    [loadOriginal]: { value: createLoader(deflateRawSync(text, { level: 1 }), decode) },
    ...sides,
  };
  const changes = plan.changes.map((change) => {
    if (!isUnchangedStep(change)) return change;
    const { before: _, after: __, ...rest } = change;
    return Object.defineProperties(rest, descriptors) as PlannedChange;
  });
  return { ...plan, changes };
}

/** Is a separate function, so that its closure does not retain the text or the decoded plan. */
function createLoader(
  compressed: Buffer,
  decode: (text: string) => Plan,
): DeferredChange[typeof loadOriginal] {
  let originals: ReadonlyMap<string, PlannedChange> | undefined;
  return (address) => {
    originals ??= new Map(
      decode(inflateRawSync(compressed).toString())
        .changes.filter(isUnchangedStep)
        .map((change) => [change.address, change]),
    );
    return originals.get(address)!;
  };
}

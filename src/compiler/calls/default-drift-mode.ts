/** @module Passes the `drift` block of a module call to the steps of the module, as the default for their mode. */

import { type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { isLiveRead } from "../../resources/framework/kind.ts";
import type { CircuitDeclaration, StepDeclaration } from "../declare/declaration.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import { driftVariable } from "./module-interface-names.ts";

const buildInheritedModes = (hostName: Expression, build: SyntaxNodeBuilder): Expression =>
  build.call("try", build.index(build.path("var", driftVariable), hostName), build.tuple([]));

/**
 * Builds one host's entry in {@link driftVariable}.
 *
 * @param own the resolved `mode` of the call, which takes precedence over the mode of an enclosing call
 * @returns undefined if the call neither sets a mode nor can inherit one
 */
export function buildDefaultModes(
  own: Expression | undefined,
  { isCalled }: CircuitDeclaration,
  hostName: Expression,
  build: SyntaxNodeBuilder,
): Expression | undefined {
  const inherited = isCalled ? buildInheritedModes(hostName, build) : undefined;
  if (own === undefined) return inherited;
  const enabled = build.string("enabled");
  const mode = build.call("coalesce", own, ...(inherited ? [build.call("one", inherited)] : []), enabled);
  return build.call("setsubtract", build.tuple([mode]), build.tuple([enabled]));
}

/**
 * Returns the `drift` block of a step in a module, with the caller's mode unless the step sets its own. A host without a
 * default gets no block, because even an empty one would change the stored object.
 */
export function withDefaultMode(
  drift: Block | undefined,
  { kind, nameRange }: StepDeclaration,
  { isCalled, isInProcedure }: CircuitDeclaration,
): Block | undefined {
  const canDrift = kind?.schema.blocks.drift !== undefined && !isLiveRead(kind);
  if (!isCalled || isInProcedure || !canDrift || findAttribute(drift?.body, "mode")) return drift;
  const build = buildAt(nameRange);
  const modes = buildInheritedModes(build.path("host", "name"), build);
  if (drift !== undefined)
    return build.block("drift", [build.attribute("mode", build.call("one", modes)), ...drift.body.items]);
  const content = build.block("content", [build.attribute("mode", build.path("drift", "value"))]);
  const dynamic = build.block("dynamic", [build.attribute("for_each", modes), content]);
  return { ...dynamic, labels: [{ ...nameRange, value: "drift", quoted: true }] };
}

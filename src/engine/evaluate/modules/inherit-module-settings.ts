/**
 * @module Passes the settings of a `module` block, such as `tags` and `run_once`, down to the steps inside the module.
 * This cannot happen at compile time, because each module is compiled independently of its callers.
 */

import { type ModuleCall, type Resource, readyMadeName } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Attribute, HclBody } from "../../../lang/hcl/syntax-tree.ts";
import type { SshSettingsArgument } from "../resources/setting-source-range.ts";

/**
 * Returns the resource with the `run_once` and `tags` settings that it inherits from the enclosing module calls. It also
 * marks the members of ready-made modules.
 *
 * @param callers the enclosing module calls, innermost first
 */
export function withCallSettings(
  resource: Resource,
  callers: readonly { readonly call: ModuleCall }[],
): Resource {
  if (resource.origin === undefined || callers.length === 0) return resource;
  const isReadyMade = callers.some(({ call }) => readyMadeName(call.source ?? "") !== undefined);
  const origin = { ...resource.origin, ...(isReadyMade && { isReadyMade }) };
  const members = callers.flatMap(({ call }) => call.member ?? []);
  if (members.length === 0) return { ...resource, origin };
  const all = [origin, ...members];
  const tags = origin.role === "step" ? [...new Set(all.flatMap((one) => one.tags ?? []))] : [];
  return {
    ...resource,
    body: withLoginRanges(resource.body, new Map(members.toReversed().flatMap(({ login }) => [...login]))),
    origin: { ...origin, runOnce: all.some(({ runOnce }) => runOnce), tags },
  };
}

/**
 * Makes errors about an inherited SSH setting point to its definition in the calling module. An invalid setting is then
 * reported once, instead of for every step that inherits it.
 */
function withLoginRanges(body: HclBody, ranges: ReadonlyMap<string, SourceRange>): HclBody {
  const annotate = (argument: Attribute): SshSettingsArgument => ({ ...argument, inheritedRanges: ranges });
  const items = body.items.map((item) =>
    item.kind === "attribute" && item.name === "ssh" ? annotate(item) : item,
  );
  return { ...body, items };
}

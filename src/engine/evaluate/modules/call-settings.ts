/**
 * @module What the `module` blocks in circuits mean for each resource below them. A module is compiled without its callers, so
 * this is added for each of its instances.
 */
import type { ModuleCall, Resource } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import type { Body } from "../../../lang/hcl/tree.ts";

/**
 * The resource with the `run_once` and `tags` of its modules.
 *
 * @param callers the innermost first
 */
export function withCallSettings(
  resource: Resource,
  callers: readonly { readonly call: ModuleCall }[],
): Resource {
  const { origin } = resource;
  const members = callers.flatMap(({ call }) => call.member ?? []);
  if (origin === undefined || members.length === 0) return resource;
  const all = [origin, ...members];
  const tags = origin.role === "step" ? [...new Set(all.flatMap((one) => one.tags ?? []))] : [];
  return {
    ...resource,
    body: withLoginRanges(resource.body, new Map(members.toReversed().flatMap(({ login }) => [...login]))),
    origin: { ...origin, runOnce: all.some(({ runOnce }) => runOnce), tags },
  };
}

/** A wrong login setting is reported once, where the caller has it, and not at each step that is handed it. */
function withLoginRanges(body: Body, ranges: ReadonlyMap<string, SourceRange>): Body {
  const items = body.items.map((ssh) => {
    if (ssh.kind !== "block" || ssh.type !== "ssh") return ssh;
    const settings = ssh.body.items.map((item) => {
      // What the module does not set itself has the range of the generated block.
      if (item.kind !== "attribute" || item.expression.start !== ssh.start) return item;
      const { file, start, end } = ranges.get(item.name) ?? item.expression;
      return { ...item, expression: { ...item.expression, file, start, end } };
    });
    return { ...ssh, body: { ...ssh.body, items: settings } };
  });
  return { ...body, items };
}

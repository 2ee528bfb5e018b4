/** @module Finds the dependencies of a resource: the resources that it reads, waits for or is notified by. */
import { collectBodyExpressions, type Resource } from "../../../compiler/index.ts";
import type { HclBody } from "../../../lang/hcl/syntax-tree.ts";
import { inModule } from "../../../values/address.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { ResourceDependencyLookup } from "../names/reference-index.ts";
import type { BlockBodyDecoder } from "./body-decoder.ts";
import type { Lifecycle } from "./lifecycle.ts";

/** The addresses of the resources that one resource depends on, grouped by the type of dependency. */
export interface ResourceReferences {
  /** All resources that the expressions refer to, directly or through locals, variables and outputs. */
  readonly references: readonly string[];
  /** The referenced resources whose values are needed, as opposed to those that only affect ordering. */
  readonly uses: readonly string[];
  /** The steps that notify this handler. The list is empty if the resource is not a handler. */
  readonly notifiers: readonly string[];
}

export function findResourceReferences(
  { forEach, count, enabled, body, origin }: Resource,
  { decoder, lifecycle }: { readonly decoder: BlockBodyDecoder; readonly lifecycle: Lifecycle },
  module: ModuleInstance,
  index: ResourceDependencyLookup,
): ResourceReferences {
  const { preconditions, postconditions, replaceTriggeredBy } = lifecycle;
  const meta = [forEach, count, enabled].filter((expression) => expression !== undefined);
  const conditions = [...preconditions, ...postconditions].flatMap((one) => [one.condition, one.message]);
  const expressions = [...meta, ...decoder.expressions, ...conditions];
  const triggers = replaceTriggeredBy.map(({ resource }) => inModule(module.address, resource));
  const withTriggers = (addresses: readonly string[]) => [...new Set([...addresses, ...triggers])];
  const references = withTriggers(index.resourcesOf(module, expressions));
  if (origin?.role !== "handler")
    return { references, uses: withTriggers(index.valuesOf(module, expressions)), notifiers: [] };
  const part = (which: CompiledHandlerSection) =>
    collectBodyExpressions({
      ...body,
      items: body.items.filter((item) => classifyHandlerItem(item) === which),
    });
  const notifiers = index.valuesOf(module, part("triggers"));
  // Inside a module, a handler's `when` also includes the `when` of the module call. Resources referenced there are
  // ordinary dependencies and must not count as notifying the handler.
  const callDependencies = index
    .valuesOf(module, part("when"))
    .filter((address) => !notifiers.includes(address));
  const uses = [...new Set([...index.valuesOf(module, [...meta, ...part("written")]), ...callDependencies])];
  return { references, uses, notifiers };
}

/**
 * The parts of a compiled handler. The compiler generates the `triggers` and `when` arguments from the steps that
 * notify the handler (rule C7). `written` stands for everything that the user wrote.
 */
type CompiledHandlerSection = "triggers" | "when" | "written";

const classifyHandlerItem = (item: HclBody["items"][number]): CompiledHandlerSection =>
  item.kind === "attribute" && (item.name === "triggers" || item.name === "when") ? item.name : "written";

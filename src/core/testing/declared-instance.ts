/** @module Builds instances for the tests that compare steps in memory. */
import { toObjectRequest } from "../../resources/framework/hook-requests.ts";
import { kinds } from "../../resources/index.ts";
import { noChangeDecision } from "../../revision/decide-instance-action.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import type { DeclaredInstance } from "../claims/model-step.ts";
import { plainObject } from "../terraform-value-conversion.ts";

/**
 * Returns a new instance of the resource `conn3x_KIND.NAME` that is applied after the given resources.
 *
 * @param kind the name of a built-in kind, or of one that was passed to `addKind`
 * @param settings must include `id` for the claims that the ID implies, because it is not computed here
 */
export function declareInstance(
  kind: string,
  name: string,
  settings: PlainObject,
  predecessors: readonly string[] = [],
): DeclaredInstance & { readonly predecessors: readonly string[] } {
  const type = `conn3x_${kind}`;
  const resource = `${type}.${name}`;
  const definition = kinds.get(type)!;
  const after = fromPlain({ ssh: { address: "10.0.0.1" }, ...settings }, schemaType(definition.schema));
  const edited =
    definition.role === "step" &&
    definition.occupies.editedFile?.(toObjectRequest(definition, plainObject(after)));
  return {
    type,
    after,
    marks: [],
    subject: { address: resource },
    resource,
    predecessors,
    ...(typeof edited === "string" && { currentFiles: { [edited]: { content: Buffer.alloc(0) } } }),
    decision: { ...noChangeDecision, action: "create" },
  };
}

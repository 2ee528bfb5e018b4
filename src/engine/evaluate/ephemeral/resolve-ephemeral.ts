/** @module Resolves references to ephemeral resources. */
import { ephemeralResourceSchemas } from "../../../core/index.ts";
import type { ReferenceResolution } from "../../../lang/eval/scope.ts";
import { inModule } from "../../../values/address.ts";
import { withMark } from "../../../values/marks.ts";
import type { PathStep } from "../../../values/path.ts";
import { schemaType } from "../../../values/schema/schema.ts";
import { dynamicType } from "../../../values/type.ts";
import { unknownValue } from "../../../values/value.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { EvaluationContext } from "../names/evaluation-context.ts";
import { undeclaredReferenceError } from "../names/reference-errors.ts";

/** Resolves `ephemeral.TYPE.NAME`. The value is unknown if the command has not opened the resource. */
export function resolveEphemeral(
  { ephemeralValues }: EvaluationContext,
  type: string,
  name: PathStep | undefined,
  module: ModuleInstance,
): ReferenceResolution {
  if (name === undefined || !("attribute" in name))
    return {
      code: "incomplete-reference",
      summary: "Incomplete reference to an ephemeral resource",
      detail: `A reference to an ephemeral resource must include its name, as in ephemeral.${type}.NAME.`,
    };
  const address = `ephemeral.${type}.${name.attribute}`;
  const opened = ephemeralValues.get(inModule(module.address, address));
  if (opened !== undefined) return { value: opened, consumed: 2 };
  const { ephemeralResources = [] } = module.configuration;
  const resource = ephemeralResources.find((one) => one.address === address);
  if (resource === undefined)
    return undeclaredReferenceError(
      "ephemeral resource",
      address,
      ephemeralResources.map((one) => one.address),
    );
  const isSingle = resource.forEach === undefined && resource.count === undefined;
  const unknown = unknownValue(isSingle ? schemaType(ephemeralResourceSchemas.get(type)!) : dynamicType);
  return { value: withMark(unknown, "ephemeral"), consumed: 2 };
}

/**
 * @module Protects a secret that a step writes into part of a file from the other steps on that file. The provider cannot
 * do this, because a partial run or an apply under OpenTofu does not pass it the step that has the secret.
 */
import { type Attribute, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { removeExtraSlashes } from "../../../values/host-path.ts";
import { memoize } from "../../../values/memoize.ts";
import { listSecretForms } from "../../../values/schema/attribute-flags.ts";
import type { CircuitDeclaration, StepDeclaration } from "../../declare/declaration.ts";
import { buildAt } from "../syntax-builder.ts";
import { spell } from "./path-spelling.ts";

const isSet = ({ settings }: StepDeclaration, name: string): boolean =>
  findAttribute(settings?.body, name) !== undefined;

/** Returns the steps of a circuit that set a secret form, such as `secret_line`. */
const listSecretEdits = memoize(({ steps }: CircuitDeclaration): readonly StepDeclaration[] =>
  steps.filter(
    (step) => step.kind && listSecretForms(step.kind.schema.attributes).some(({ name }) => isSet(step, name)),
  ),
);

/** Returns the `path` of a step, or undefined if it is not a literal. */
function getLiteralPath({ settings }: StepDeclaration): string | undefined {
  const path = findAttribute(settings?.body, "path");
  const text = path && spell(path.expression);
  return text === undefined || text.includes("\0") ? undefined : removeExtraSlashes(text);
}

/** Checks whether another step of the circuit may write a secret into a step's file. Only literal paths are known to differ. */
export const maySharePathWithSecret = (step: StepDeclaration, circuit: CircuitDeclaration): boolean =>
  listSecretEdits(circuit).some((other) => {
    const [own, theirs] = [step, other].map(getLiteralPath);
    return other !== step && (own === undefined || theirs === undefined || own === theirs);
  });

/** Builds the argument `hide_validation_output` for a step whose validation command could quote another step's secret. */
export function buildHiddenValidation(
  step: StepDeclaration,
  circuit: CircuitDeclaration,
): Attribute | undefined {
  const name = "hide_validation_output";
  const isApplicable = step.kind?.schema.attributes[name] && isSet(step, "validate") && !isSet(step, name);
  if (!isApplicable || !maySharePathWithSecret(step, circuit)) return undefined;
  const build = buildAt(step.settings!);
  return build.attribute(name, build.keyword(true));
}

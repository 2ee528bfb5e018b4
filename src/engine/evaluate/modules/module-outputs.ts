/** @module Resolves references to the outputs of child modules. */
import type { OutputBlock } from "../../../compiler/index.ts";
import type { ReferenceResolution } from "../../../lang/eval/scope.ts";
import { inModule } from "../../../values/address.ts";
import { containsMark, withMark } from "../../../values/marks.ts";
import type { PathStep } from "../../../values/path.ts";
import { dynamicType } from "../../../values/type.ts";
import { objectValue, tupleValue, unknownValue, type Value } from "../../../values/value.ts";
import { toDirectLookups } from "../hosts/optimize-step-references.ts";
import { evaluateInModule, type NamedValueResolver } from "../names/named-values.ts";
import { undeclaredReferenceError, unknownInstanceError } from "../names/reference-errors.ts";
import { qualifiedValueName } from "../names/reference-index.ts";
import { instanceKeyFromStep } from "../names/traversal.ts";
import { hasKey } from "../resources/instance-expansion.ts";
import type { RecordedResourceReference } from "../resources/resource-values.ts";
import { ephemeralOutputError } from "../variables/ephemeral-values.ts";
import { evaluateMapEntry } from "./evaluate-map-entry.ts";
import type { ModuleInstance } from "./module-instance.ts";

/** Resolves a `module.NAME` reference, including the instance key and output name if they follow it. */
export function resolveModule(
  resolver: NamedValueResolver,
  steps: readonly PathStep[],
  name: string,
  from: ModuleInstance,
  accesses: RecordedResourceReference[] | undefined,
): ReferenceResolution {
  const calls = from.configuration.modules;
  if (!calls.has(name)) return undeclaredReferenceError("module", name, calls.keys());
  const { expansion, instances } = from.called(name) ?? { expansion: "unknown" };
  if (expansion === "unknown") return { value: unknownValue(dynamicType), consumed: 1 };
  const whole = (module: ModuleInstance): Value => evaluateAllOutputs(resolver, module, accesses);
  const key = expansion.kind === "single" ? undefined : instanceKeyFromStep(expansion.kind, steps[1]);
  if (expansion.kind !== "single" && key === undefined) {
    const all = [...instances!].map(([one, module]) => [String(one), whole(module)] as const);
    const value =
      expansion.kind === "count" ? tupleValue(all.map(([, one]) => one)) : objectValue(new Map(all));
    return { value, consumed: 1 };
  }
  if (!hasKey(expansion, key)) return unknownInstanceError(inModule(from.address, `module.${name}`), key);
  const module = instances!.get(key)!;
  const consumed = expansion.kind === "single" ? 1 : 2;
  const step = steps[consumed];
  if (step === undefined || "index" in step) return { value: whole(module), consumed };
  const wanted = "attribute" in step ? step.attribute : step.key;
  const { outputs } = module.configuration;
  const output = outputs.get(wanted);
  if (output === undefined) return undeclaredReferenceError(`module.${name} output`, wanted, outputs.keys());
  const entry = evaluateOutputEntry(resolver, output, module, steps[consumed + 1], accesses);
  if (entry !== undefined) return { value: entry, consumed: consumed + 2 };
  return { value: evaluateOutput(resolver, output, module, accesses), consumed: consumed + 1 };
}

/**
 * Evaluates a single entry of a map output, such as `module.a.ports["web1"]`. Returns undefined if the caller should
 * evaluate the whole output instead, for example because it is constant and can be cached.
 */
function evaluateOutputEntry(
  { evalContext, scope }: NamedValueResolver,
  { name, expression, sensitive, ephemeral }: OutputBlock,
  module: ModuleInstance,
  step: PathStep | undefined,
  accesses: RecordedResourceReference[] | undefined,
): Value | undefined {
  if (ephemeral || evalContext.isFixed(qualifiedValueName(module, "output", name))) return undefined;
  const entry = evaluateMapEntry(expression, step, (own) => scope({}, own, module), accesses);
  return entry !== undefined && sensitive ? withMark(entry, "sensitive") : entry;
}

const evaluateOutput = (
  resolver: NamedValueResolver,
  output: OutputBlock,
  module: ModuleInstance,
  accesses: RecordedResourceReference[] | undefined,
): Value =>
  resolver.named(qualifiedValueName(module, "output", output.name), accesses, (own) => {
    const value = evaluateInModule(resolver, toDirectLookups(output.expression), module, {}, own);
    const shown = output.sensitive ? withMark(value, "sensitive") : value;
    if (output.ephemeral) return withMark(shown, "ephemeral");
    if (!containsMark(value, "ephemeral")) return shown;
    resolver.report(
      ephemeralOutputError(
        output,
        "Set ephemeral = true in the output block, or wrap the value in ephemeralasnull().",
      ),
    );
    return unknownValue(dynamicType);
  });

const evaluateAllOutputs = (
  resolver: NamedValueResolver,
  module: ModuleInstance,
  accesses: RecordedResourceReference[] | undefined,
): Value =>
  objectValue(
    new Map(
      [...module.configuration.outputs.values()].map((output) => [
        output.name,
        evaluateOutput(resolver, output, module, accesses),
      ]),
    ),
  );

/** @module Reads a `module` block that is nested in a `circuit` block. */

import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { trustSettings } from "../../host/login/index.ts";
import { type Attribute, type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { driftBlock } from "../../resources/framework/settings.ts";
import { checkBoolean } from "../check/literal-values.ts";
import { checkSettings } from "../check/settings.ts";
import { declareAllowances } from "../declare/allow-findings.ts";
import { readSingleBlock } from "../declare/body-reader.ts";
import type { ModuleCallDeclaration } from "../declare/declaration.ts";
import { fleetAttributes } from "../declare/host-execution-settings.ts";
import { readNameLabel } from "../declare/labels.ts";
import { declareModule } from "../declare/opentofu-blocks/module.ts";
import { readReferenceList } from "../declare/reference-list.ts";
import { declareSsh } from "../declare/ssh.ts";
import { readLiteralFlag, readNotifications } from "../declare/step.ts";
import { declareTags } from "../declare/tags.ts";
import { isNullLiteral } from "../hosts/literal-expressions.ts";
import type { Configuration } from "../model.ts";
import { checkCallable, circuitCallArguments, selectCalledCircuit } from "./check-module-calls.ts";

const setInStepsAdvice = "Set this argument in the steps of the module instead.";
const setInCircuitAdvice =
  "Move this setting to the top-level circuit. It then also applies to all modules that the circuit calls.";

/**
 * Hints for arguments such as `count`, which a `module` block inside a circuit does not support. A module may still
 * declare an input variable with one of these names.
 */
const unsupportedArgumentAdvice: ReadonlyMap<string, string> = new Map([
  ["count", 'Use for_each to create multiple instances, or "when" to make the module conditional.'],
  ["hosts", 'The module runs on the hosts of the calling circuit. Use "when" to exclude some of them.'],
  [
    "ssh",
    "The module uses the login settings of the calling circuit. To override them, add an ssh block to the circuit inside the module.",
  ],
  ...["rollout", ...fleetAttributes].map((name) => [name, setInCircuitAdvice] as const),
  ["run_on", setInStepsAdvice],
  ["on_remove", setInStepsAdvice],
  ["ignore_errors", setInStepsAdvice],
  ["retries", setInStepsAdvice],
  ["drift", 'Write it as a block, without an equals sign: drift { mode = "warn" }.'],
  ["lifecycle", setInStepsAdvice],
]);

/**
 * Reads a `module` block inside a circuit.
 *
 * @param known the configurations of local modules, keyed by `source` as written
 * @returns undefined if the block has no valid name
 */
export function declareCall(
  block: Block,
  known: ReadonlyMap<string, Configuration>,
  report: DiagnosticCallback,
): ModuleCallDeclaration | undefined {
  const name = readNameLabel(block, "module", report);
  if (name === undefined) return undefined;
  const call = readPlainCall(block, known, report);
  const argument = (wanted: string): Attribute | undefined =>
    block.body.items.find(
      (item): item is Attribute =>
        item.kind === "attribute" && item.name === wanted && !isNullLiteral(item.expression),
    );
  const [when, notify, dependsOn] = ["when", "notify", "depends_on"].map(argument);
  checkBoolean("when", when?.expression, report);
  const trusted = trustSettings.flatMap((setting) => argument(setting) ?? []);
  return {
    name: name.value,
    nameRange: name,
    block,
    call,
    circuit: selectCalledCircuit(call, argument("circuit"), report),
    engineArguments: ["source", "version", "providers"].flatMap((one) => argument(one) ?? []),
    forEach: call.forEach,
    when,
    driftMode: readDriftMode(block, report),
    runOnce: readLiteralFlag(argument("run_once"), report),
    notify: notify === undefined ? [] : readNotifications(notify, report),
    dependsOn: dependsOn === undefined ? [] : readReferenceList(dependsOn, report),
    allowances: declareAllowances(argument("allow_findings"), report),
    ssh: declareSsh(new Map(trusted.map((one) => [one.name, one])), [], "a module", report),
    tags: declareTags(argument("tags"), report),
  };
}

const isDriftBlock = (item: Attribute | Block): item is Block & { type: "drift" } =>
  item.kind === "block" && item.type === "drift";

/** Returns the `mode` in the `drift` block of a call. The names in `ignore` would depend on the kind of each step. */
function readDriftMode({ body }: Block, report: DiagnosticCallback): Expression | undefined {
  const block = readSingleBlock(body.items.filter(isDriftBlock), "a module", report);
  if (block === undefined) return undefined;
  const schema = { ...driftBlock, attributes: { mode: driftBlock.attributes.mode! } };
  const where = { blockName: "drift", block, misplacedAdvice: { ignore: setInStepsAdvice } };
  return findAttribute(checkSettings(block.body, schema, where, report), "mode")?.expression;
}

/**
 * Reads the block as an ordinary OpenTofu module call, ignoring Conn3x's extra arguments such as `when` and `notify`.
 */
function readPlainCall(
  block: Block,
  known: ReadonlyMap<string, Configuration>,
  report: DiagnosticCallback,
): ModuleCallDeclaration["call"] {
  const unchecked = declareModule(block, known, () => undefined)!;
  // The module cannot be called here and the error has been reported. Skip checking its inputs to avoid cascading
  // errors.
  if (!checkCallable(unchecked, report)) return { ...unchecked, configuration: undefined, count: undefined };
  const variables = unchecked.configuration?.variables;
  const isInput = (name: string) =>
    name !== "count" && (variables?.has(name) ?? true) && !variables?.get(name)?.isGenerated;
  const items = block.body.items.filter((item) => {
    if (isDriftBlock(item)) return false;
    const [name, range] = item.kind === "block" ? [item.type, item.typeRange] : [item.name, item.nameRange];
    const advice =
      item.kind === "attribute" && isInput(name) ? undefined : unsupportedArgumentAdvice.get(name);
    if (advice !== undefined)
      report(
        errorDiagnostic(
          "unsupported-module-argument",
          `Unsupported argument "${name}" for a module in a circuit`,
          advice,
          {
            range,
          },
        ),
      );
    return advice === undefined && (item.kind === "block" || !circuitCallArguments.includes(name));
  });
  return declareModule({ ...block, body: { ...block.body, items } }, known, report)!;
}

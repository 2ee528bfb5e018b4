/** @module Finds the nested block that determines the resource type of a step or handler, such as `file { … }`. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { type Attribute, type Block, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { formatResourceType } from "../../resources/framework/kind.ts";
import { templateStep } from "../../resources/index.ts";
import { maintenanceRecordType } from "../../revision/handlers/maintenance-action.ts";
import { type BlockSchema, isConfigurable } from "../../values/schema/schema.ts";
import { factsType } from "../generated-names.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import { kindByAnsibleModule } from "./ansible-keywords.ts";
import type { KindRegistry, ResourceTypeDeclaration } from "./declaration.ts";
import { findGeneratedSettingAdvice } from "./generated-setting-advice.ts";
import { convertTemplateToFile } from "./template.ts";

/** The resource types that only the compiler adds to a circuit. */
const generatedTypes = [factsType, maintenanceRecordType];

export interface DeclaredResourceType {
  readonly kind: ResourceTypeDeclaration | undefined;
  readonly settings: Block | undefined;
}

/**
 * Finds the block that selects the kind (resource type) of a step or handler, such as `file { … }`. Reports an error if
 * that block is missing or unknown, or if more than one is present.
 *
 * @param member the `step`, `handler`, `before` or `after` block
 * @param blocks the nested blocks, excluding those with a fixed meaning such as `ssh`
 * @param memberNames the arguments and blocks of the member itself, which are reported if the kind's block has them
 */
export function declareKind(
  member: Block,
  role: "step" | "handler" | "action",
  blocks: readonly Block[],
  kinds: KindRegistry,
  report: DiagnosticCallback,
  memberNames: readonly string[] = [],
): DeclaredResourceType {
  const manual = blocks.find((block) => block.type === "manual");
  if (manual !== undefined) {
    reportManualTask(member, manual, role, report);
    return { kind: undefined, settings: undefined };
  }
  const wanted = role === "step" ? "step" : "action";
  const isUsable = (kind: ResourceTypeDeclaration) =>
    kind.role === wanted && !generatedTypes.includes(kind.type);
  const findKind = (name: string): ResourceTypeDeclaration | undefined => {
    if (role === "step" && name === templateStep.name) return kinds.get(templateStep.type);
    const kind = kinds.get(formatResourceType(wanted, name));
    return kind && isUsable(kind) ? kind : undefined;
  };
  // This loads every kind, so it is only for errors.
  const listNames = () =>
    [...[...kinds.values()].filter(isUsable), templateStep]
      .map(({ name }) => name)
      .filter(findKind)
      .sort();
  const found = blocks.filter((block) => findKind(block.type));
  for (const block of blocks) {
    const advice = findKind(block.type) ? undefined : findKindSettingAdvice(member, block.type, kinds);
    if (advice !== undefined) report(misplacedError(block, advice));
    else if (!findKind(block.type)) reportUnknownKind(block, role, listNames(), report);
    else if (block.labels.length > 0) reportLabel(block, report);
  }
  const [first, second] = found;
  if (second !== undefined) {
    report(
      errorDiagnostic(
        "multiple-kinds",
        `Multiple kind blocks in ${role}`,
        `This ${role} already has a "${first!.type}" block. ${role === "step" ? "Put each block in a separate step. Steps run in the order in which they are written." : `Put each block in a separate ${role}.`}`,
        { range: second.header },
      ),
    );
    return { kind: undefined, settings: undefined };
  }
  if (first === undefined) {
    // Avoid a second error if the block type was misspelt, or was written as an argument (`file = { … }`).
    const isArgument = member.body.items.some((item) => item.kind === "attribute" && findKind(item.name));
    if (blocks.length === 0 && !isArgument) reportMissingKind(member, role, listNames(), report);
    return { kind: undefined, settings: undefined };
  }
  const kind = findKind(first.type)!;
  const misplaced = first.body.items.filter((item) => {
    const name = getItemName(item);
    // Moving `on_remove` would not help, because a step accepts it only if its kind does.
    return memberNames.includes(name) && name !== "on_remove" && !hasSetting(kind.schema, name);
  });
  for (const item of misplaced)
    report(misplacedError(item, `It belongs to the ${role}. Move it out of the "${first.type}" block.`));
  const items = first.body.items.filter((item) => !misplaced.includes(item));
  const block = misplaced.length === 0 ? first : { ...first, body: { ...first.body, items } };
  return { kind, settings: first.type === templateStep.name ? convertTemplateToFile(block, report) : block };
}

const getItemName = (item: Attribute | Block): string => (item.kind === "block" ? item.type : item.name);

const hasSetting = ({ attributes, blocks }: BlockSchema, name: string): boolean =>
  Object.hasOwn(blocks, name) || (Object.hasOwn(attributes, name) && isConfigurable(attributes[name]!));

const misplacedError = (item: Attribute | Block, advice: string): Diagnostic =>
  errorDiagnostic("misplaced-setting", `Misplaced setting ${quoted(getItemName(item))}`, advice, {
    range: item.kind === "block" ? item.typeRange : item.nameRange,
  });

/** Returns the advice for a name in a step or handler if it is a setting of the member's kind. */
export function findKindSettingAdvice(member: Block, name: string, kinds: KindRegistry): string | undefined {
  const role = member.type === "step" ? "step" : "action";
  for (const item of member.body.items) {
    if (item.kind !== "block") continue;
    const kind =
      item.type === templateStep.name ? templateStep : kinds.get(formatResourceType(role, item.type));
    if (kind === undefined || !hasSetting(kind.schema, name)) continue;
    return findGeneratedSettingAdvice(kind.schema, name) ?? `Move it into the "${getItemName(item)}" block.`;
  }
  return undefined;
}

/** Reports the `manual` block that `conn3x migrate ansible` writes for a task that it cannot translate. */
function reportManualTask(member: Block, manual: Block, role: string, report: DiagnosticCallback): void {
  const reason = findAttribute(manual.body, "reason")?.expression;
  report(
    errorDiagnostic(
      "manual-task",
      `Untranslated ${role} ${quoted(member.labels[0]?.value ?? "")}`,
      `${(reason && literalString(reason)) ?? "This task must be translated by hand."} Replace the manual block with a block that does the task's work, or delete the ${role}.`,
      { range: manual.header },
    ),
  );
}

function reportUnknownKind(
  block: Block,
  role: string,
  known: readonly string[],
  report: DiagnosticCallback,
): void {
  const equivalent = kindByAnsibleModule.get(block.type);
  const hasEquivalent = equivalent !== undefined && known.includes(equivalent);
  const advice = hasEquivalent
    ? `The equivalent of Ansible's ${block.type} module is "${equivalent}".`
    : suggestOrListChoices(block.type, known);
  report(
    errorDiagnostic(
      "unknown-kind",
      `Unknown ${role} kind ${quoted(block.type)}`,
      `No ${role} kind with this name exists. ${block.type === "facts" ? "Facts are gathered automatically, so you can refer to host.facts without adding a step." : advice}`,
      { range: block.typeRange, ...(hasEquivalent && { replacement: equivalent }) },
    ),
  );
}

function reportLabel(block: Block, report: DiagnosticCallback): void {
  report(
    errorDiagnostic(
      "unexpected-block-label",
      `Unexpected label on ${quoted(block.type)} block`,
      "The name belongs on the enclosing step or handler. Remove the label from this block.",
      { range: block.labels[0]! },
    ),
  );
}

function reportMissingKind(
  member: Block,
  role: string,
  known: readonly string[],
  report: DiagnosticCallback,
): void {
  report(
    errorDiagnostic(
      "missing-kind",
      `Missing kind block in ${role}`,
      `${role === "action" ? "An" : "A"} ${role} must contain exactly one block that defines its action. Add one of these: ${known.map((name) => `${name} { … }`).join(", ")}.`,
      { range: member.header },
    ),
  );
}

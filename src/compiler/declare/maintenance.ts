/** @module Reads a `maintenance` block and its `before` and `after` actions. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { trustSettings } from "../../host/login/index.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { declareAllowances } from "./allow-findings.ts";
import { type BlockBodySchema, readBody } from "./body-reader.ts";
import type {
  KindRegistry,
  MaintenanceDeclaration,
  ModuleCallDeclaration,
  StepDeclaration,
} from "./declaration.ts";
import { declareDelegation, delegationArguments } from "./delegation.ts";
import { readNameLabel, removeDuplicateNames } from "./labels.ts";
import { readReferenceList } from "./reference-list.ts";
import { declareKind } from "./resource-type-block.ts";
import { declareSsh } from "./ssh.ts";

export const maintenanceRules: BlockBodySchema = {
  where: "a maintenance block",
  attributes: ["watch"],
  nullable: ["watch"],
  blocks: ["before", "after"],
  advice: (name) =>
    actionArguments.includes(name) ? 'Move this argument into a "before" or "after" block.' : undefined,
};

const actionArguments = [...delegationArguments, "when", "ssh", "allow_findings", ...trustSettings];

export const actionRules: BlockBodySchema = {
  where: "a maintenance action",
  attributes: actionArguments,
  nullable: actionArguments,
  blocks: ["ssh"],
  otherBlocks: true,
  advice: (name) =>
    name === "triggers" || name === "depends_on"
      ? "The actions run in the order in which they are written, whenever a step or handler in watch changes the host."
      : undefined,
};

/**
 * Reads the `maintenance` blocks of a circuit.
 *
 * @param calls the circuit's module calls. A block cannot share a name with one, because both prefix step names.
 */
export function declareMaintenanceBlocks(
  blocks: readonly Block[],
  calls: readonly ModuleCallDeclaration[],
  kinds: KindRegistry,
  report: DiagnosticCallback,
): readonly MaintenanceDeclaration[] {
  const declared = blocks.flatMap((block) => declareMaintenance(block, kinds, report) ?? []);
  const namesakes = declared.flatMap(({ name }) => calls.find((call) => call.name === name) ?? []);
  const unique = removeDuplicateNames([...new Set(namesakes), ...declared], "maintenance", report);
  return declared.filter((block) => unique.includes(block));
}

function declareMaintenance(
  block: Block,
  kinds: KindRegistry,
  report: DiagnosticCallback,
): MaintenanceDeclaration | undefined {
  const name = readNameLabel(block, "maintenance", report);
  if (name === undefined) return undefined;
  const { attributes, blocks } = readBody(block.body, maintenanceRules, report);
  const actions = removeDuplicateNames(
    blocks.flatMap((action) => declareAction(action, name.value, kinds, report) ?? []),
    "action",
    report,
  );
  if (block.body.gaps === undefined && !blocks.some(({ type }) => type === "after"))
    report(missingAfterError(block, name.value));
  const watch = attributes.get("watch");
  return {
    name: name.value,
    nameRange: name,
    block,
    watch: watch && { range: watch.expression, items: readReferenceList(watch, report) },
    before: actions.filter((action) => action.block.type === "before"),
    after: actions.filter((action) => action.block.type === "after"),
  };
}

function declareAction(
  block: Block,
  parent: string,
  kinds: KindRegistry,
  report: DiagnosticCallback,
): StepDeclaration | undefined {
  const name = readNameLabel(block, "action", report);
  if (name === undefined) return undefined;
  const { attributes, blocks } = readBody(block.body, actionRules, report);
  const logins = blocks.filter(({ type }) => type === "ssh");
  const others = blocks.filter(({ type }) => type !== "ssh");
  // A kind from a plug-in program lacks the `maintenance` setting, so its resource cannot run on deletion.
  const usable = new Map([...kinds].filter(([, { schema }]) => "maintenance" in schema.attributes));
  const delegation = declareDelegation(attributes, report);
  return {
    name: `${parent}/${name.value}`,
    nameRange: name,
    block,
    ...declareKind(block, "action", others, usable, report),
    allowances: declareAllowances(attributes.get("allow_findings"), report),
    ssh: declareSsh(attributes, logins, "a maintenance action", report),
    when: attributes.get("when"),
    ...plainStepSettings,
    ...delegation,
    forEach: delegation.targets,
  };
}

/** The settings of a step that runs once on each host and has no other options. */
export const plainStepSettings = {
  forEach: undefined,
  runOnce: false,
  drift: undefined,
  retries: undefined,
  ignoreErrors: undefined,
  notify: [],
  onRemove: undefined,
  dependsOn: [],
  tags: [],
  lifecycle: undefined,
} satisfies Partial<StepDeclaration>;

const missingAfterError = ({ header }: Block, name: string) =>
  errorDiagnostic(
    "missing-after-action",
    `Missing "after" block in maintenance "${name}"`,
    'A maintenance block needs at least one "after" action, which returns the host to service.',
    { range: header },
  );

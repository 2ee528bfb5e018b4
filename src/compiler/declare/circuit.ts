/**
 * @module Reads a `circuit` block.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { trustSettings } from "../../host/login/index.ts";
import type { Block } from "../../lang/hcl/syntax-tree.ts";
import { declareCall } from "../calls/read-module-call.ts";
import type { Configuration } from "../model.ts";
import { declareAllowances } from "./allow-findings.ts";
import { playKeywordAdvice } from "./ansible-keywords.ts";
import { type BlockBodyContent, type BlockBodySchema, readBody } from "./body-reader.ts";
import { declareCircuitMove } from "./circuit-moved-blocks.ts";
import type { CircuitDeclaration, KindRegistry } from "./declaration.ts";
import { declareHandler } from "./handler.ts";
import { declareFleet, fleetAttributes } from "./host-execution-settings.ts";
import { readNameLabel, removeDuplicateNames } from "./labels.ts";
import { declareMaintenanceBlocks } from "./maintenance.ts";
import { declareLocals } from "./opentofu-blocks/locals-and-outputs.ts";
import { readReferenceList } from "./reference-list.ts";
import { declareSsh } from "./ssh.ts";
import { declareStep } from "./step.ts";

const optionalArguments = [
  "ssh",
  "depends_on",
  "allow_findings",
  "on_remove",
  ...fleetAttributes,
  ...trustSettings,
];

export const circuitRules: BlockBodySchema = {
  where: "a circuit",
  attributes: ["hosts", ...optionalArguments],
  nullable: optionalArguments,
  blocks: ["ssh", "step", "module", "handler", "maintenance", "rollout", "moved", "locals"],
  advice: (name) => playKeywordAdvice.get(name),
};

/**
 * Reads a `circuit` block, including its steps, modules and handlers.
 *
 * @param modules the configurations of local modules, keyed by `source` as written
 * @returns undefined if the block has no valid name
 */
export function declareCircuit(
  block: Block,
  kinds: KindRegistry,
  modules: ReadonlyMap<string, Configuration>,
  report: DiagnosticCallback,
): CircuitDeclaration | undefined {
  const name = readNameLabel(block, "circuit", report);
  if (name === undefined) return undefined;
  const content = readBody(block.body, circuitRules, report);
  const { attributes, blocks } = content;
  const ofType = (type: string) => blocks.filter((candidate) => candidate.type === type);
  const hosts = attributes.get("hosts")?.expression;
  const isBlock = block.body.items.some((item) => item.kind === "block" && item.type === "hosts");
  const isCalled = hosts === undefined && !isBlock && block.body.gaps === undefined;
  if (isCalled) rejectFleetSettings(name.value, content, report);
  const calls = ofType("module").flatMap((call) => declareCall(call, modules, report) ?? []);
  const steps = ofType("step").flatMap((step) => declareStep(step, kinds, report) ?? []);
  const handlers = ofType("handler").flatMap((handler) => declareHandler(handler, kinds, report) ?? []);
  const dependsOn = attributes.get("depends_on");
  return {
    name: name.value,
    nameRange: name,
    block,
    hosts,
    isCalled,
    allowances: declareAllowances(attributes.get("allow_findings"), report),
    ssh: declareSsh(attributes, ofType("ssh"), "a circuit", report),
    dependsOn: dependsOn === undefined ? [] : readReferenceList(dependsOn, report),
    fleet: declareFleet(content, report),
    onRemove: attributes.get("on_remove")?.expression,
    moves: ofType("moved").flatMap((moved) => declareCircuitMove(moved, report) ?? []),
    locals: ofType("locals").flatMap((locals) => declareLocals(locals, report)),
    steps: removeDuplicateNames(steps, "step", report),
    calls: removeDuplicateNames(calls, "module", report),
    handlers: removeDuplicateNames(handlers, "handler", report),
    maintenance: isCalled ? [] : declareMaintenanceBlocks(ofType("maintenance"), calls, kinds, report),
  };
}

/**
 * Rejects settings such as `rollout` and `order` in a `circuit` block that is called as a module. The caller supplies
 * the hosts, so it also controls these settings.
 */
function rejectFleetSettings(
  circuit: string,
  { attributes, blocks }: BlockBodyContent,
  report: DiagnosticCallback,
): void {
  const written = [
    ...fleetAttributes.flatMap((name) => attributes.get(name) ?? []),
    ...blocks.flatMap(({ type, typeRange }) =>
      type === "rollout" || type === "maintenance" ? [{ name: type, nameRange: typeRange }] : [],
    ),
  ];
  for (const { name, nameRange: range } of written) {
    const detail = `Circuit "${circuit}" has no hosts, so it runs only as a module and inherits this setting from the outermost calling circuit. Move the setting to that circuit, or add hosts to this one.`;
    report(
      errorDiagnostic(
        "setting-requires-hosts",
        `"${name}" is not allowed in a circuit without hosts`,
        detail,
        { range },
      ),
    );
  }
}

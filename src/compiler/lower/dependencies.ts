/** @module Resolves the `depends_on` arguments of circuits, steps and module calls to resource and module addresses. */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { maintenanceRecordType } from "../../revision/handlers/maintenance-action.ts";
import type { CircuitDeclaration, HandlerDeclaration, StepOrModuleCall } from "../declare/declaration.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { resourceName } from "../generated-names.ts";
import { mayHaveSkippedMember } from "../source/syntax-error-ranges.ts";
import { orderMembers } from "./execution-order.ts";
import { type EarlierStepsAndModules, selectMembers } from "./scope.ts";

export type CircuitDeclarationsByName = ReadonlyMap<string, CircuitDeclaration>;

/**
 * Returns the addresses that `depends_on = [circuit.NAME]` compiles to. Depending on that block's last step, handler or
 * module call is enough, because it depends on all earlier ones. For an empty block, its own dependencies are returned.
 */
function findFinalAddresses(
  circuit: CircuitDeclaration,
  circuits: CircuitDeclarationsByName,
): readonly string[] {
  const [outermost] = circuit.maintenance;
  if (outermost !== undefined)
    return [`${maintenanceRecordType}.${resourceName(circuit.name, outermost.name)}`];
  const last = orderMembers(circuit).at(-1)?.member;
  if (last !== undefined) return getMemberAddress(circuit, last);
  return resolveCircuitDependencies(circuit, circuits, () => undefined);
}

/**
 * Resolves the `depends_on` argument of a `circuit` block to resource and module addresses. The caller must remove
 * dependency cycles first.
 */
export const resolveCircuitDependencies = (
  circuit: CircuitDeclaration,
  circuits: CircuitDeclarationsByName,
  report: DiagnosticCallback,
): readonly string[] =>
  unique(
    circuit.dependsOn.flatMap((item) =>
      resolveDependency(
        item,
        circuits,
        selectMembers(circuit, () => false),
        circuit,
        report,
      ),
    ),
  );

/** Resolves the `depends_on` of a step or module call to addresses. */
export const resolveStepDependencies = (
  step: StepOrModuleCall,
  earlier: EarlierStepsAndModules,
  circuit: CircuitDeclaration,
  circuits: CircuitDeclarationsByName,
  report: DiagnosticCallback,
): readonly string[] =>
  unique(step.dependsOn.flatMap((item) => resolveDependency(item, circuits, earlier, circuit, report)));

/**
 * Returns the address of a step, handler or module call as a one-element list. The list is empty if the resource type
 * is invalid.
 */
export function getMemberAddress(
  circuit: CircuitDeclaration,
  member: StepOrModuleCall | HandlerDeclaration,
): readonly string[] {
  const type = "call" in member ? "module" : member.kind?.type;
  return type === undefined ? [] : [`${type}.${resourceName(circuit.name, member.name)}`];
}

/**
 * Returns the call that a `depends_on` entry such as `module.nginx` refers to, or undefined if it is not in `calls`.
 */
function findNamedCall(item: Expression, calls: CircuitDeclaration["calls"]): StepOrModuleCall | undefined {
  const [root, name] = getReferencePath(item)!;
  return root === "module" ? calls.find((call) => call.name === name) : undefined;
}

function resolveDependency(
  item: Expression,
  circuits: CircuitDeclarationsByName,
  { steps, modules }: EarlierStepsAndModules,
  circuit: CircuitDeclaration,
  report: DiagnosticCallback,
): readonly string[] {
  const [root, name] = getReferencePath(item)!;
  const fail = (code: string, summary: string, detail: string): readonly string[] => {
    report(errorDiagnostic(code, summary, detail, { range: item }));
    return [];
  };
  if (name === undefined || valueRoots.includes(root!)) {
    return fail(
      "invalid-dependency",
      `Invalid dependency on "${root}"`,
      "Each element of depends_on must refer to an object such as circuit.base, aws_instance.web or module.network.",
    );
  }
  if (root === "circuit") {
    const other = circuits.get(name);
    return other === undefined
      ? fail(
          "unknown-circuit",
          `Unknown circuit ${quoted(name)}`,
          `No circuit with this name is declared in this directory. ${suggestOrListChoices(name, [...circuits.keys()])}`,
        )
      : findFinalAddresses(other, circuits);
  }
  if (root === "step") {
    const step = steps.get(name);
    if (step !== undefined) return getMemberAddress(circuit, step);
    const exists = circuit.steps.some((one) => one.name === name);
    if (!exists && mayHaveSkippedMember(circuit, "step", name)) return [];
    return exists
      ? fail(
          "invalid-dependency",
          `Invalid dependency on "step.${name}"`,
          "A step can be listed in depends_on only by steps and modules that come after it in the same circuit. Move the step earlier, or remove the dependency.",
        )
      : fail(
          "unknown-step",
          `Unknown step "${name}"`,
          `Circuit "${circuit.name}" has no step with this name. ${suggestOrListChoices(name, [...steps.keys()])}`,
        );
  }
  const call = findNamedCall(item, circuit.calls);
  if (call !== undefined) {
    return modules.has(name)
      ? getMemberAddress(circuit, call)
      : fail(
          "invalid-dependency",
          `Invalid dependency on "module.${name}"`,
          "A module in a circuit can be listed in depends_on only by steps and modules that come after it in that circuit. Move the module earlier, or remove the dependency.",
        );
  }
  return root === "handler"
    ? resolveHandlerDependency(item, name, circuit, fail)
    : [getReferencedAddress(item)];
}

function resolveHandlerDependency(
  item: Expression,
  name: string,
  circuit: CircuitDeclaration,
  fail: (code: string, summary: string, detail: string) => readonly string[],
): readonly string[] {
  if (circuit.dependsOn.includes(item)) {
    return fail(
      "invalid-dependency",
      "A circuit cannot depend on a handler",
      "To run a step after the handler, add the handler to that step's depends_on. To wait for a handler of another circuit, depend on that circuit with circuit.NAME.",
    );
  }
  const handler = circuit.handlers.find((one) => one.name === name);
  if (handler !== undefined) return getMemberAddress(circuit, handler);
  if (mayHaveSkippedMember(circuit, "handler", name)) return [];
  const names = circuit.handlers.map((one) => one.name);
  return fail(
    "unknown-handler",
    `Unknown handler ${quoted(name)}`,
    `Circuit "${circuit.name}" has no handler with this name. ${suggestOrListChoices(name, names)}`,
  );
}

/**
 * The first segments of references such as `each.key`. They name values rather than resources, so `depends_on` rejects
 * them.
 */
const valueRoots: readonly string[] = ["host", "each", "self", "count", "path", "terraform", "tofu"];

/**
 * Returns the `depends_on` entries that refer to ordinary resources and modules, such as `aws_instance.web`, keyed by
 * address.
 * @param calls the module calls inside the same `circuit` block, which are excluded from the result
 */
export const findDirectDependencies = (
  items: readonly Expression[],
  calls: CircuitDeclaration["calls"] = [],
): ReadonlyMap<string, Expression> =>
  new Map(
    items.flatMap((item): (readonly [string, Expression])[] => {
      const [root, name] = getReferencePath(item)!;
      const inside = name === undefined || [...valueRoots, "circuit", "step", "handler"].includes(root!);
      return inside || findNamedCall(item, calls) !== undefined ? [] : [[getReferencedAddress(item), item]];
    }),
  );

/**
 * Returns the address part of a reference without keys or attributes, such as `aws_instance.web` or `data.aws_ami.x`.
 */
export function getReferencedAddress(item: Expression): string {
  const path = getReferencePath(item)!;
  return path.slice(0, path[0] === "data" || path[0] === "ephemeral" ? 3 : 2).join(".");
}

const unique = (addresses: readonly string[]): readonly string[] => [...new Set(addresses)];

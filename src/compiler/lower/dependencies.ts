/**
 * @module `depends_on` of circuits and steps → addresses of resources.
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestion } from "../../diagnostics/nearest.ts";
import { quoted } from "../../diagnostics/quoted.ts";
import type { Expression } from "../../lang/hcl/tree.ts";
import type { CircuitDeclaration, HandlerDeclaration, StepOrCall } from "../declare/declaration.ts";
import { getReferencePath } from "../declare/reference-list.ts";
import { resourceName } from "../names.ts";
import { mayHaveSkippedMember } from "../source/gaps.ts";
import { orderMembers } from "./member-order.ts";
import { type EarlierMembers, indexEarlierMembers } from "./scope.ts";

export type Circuits = ReadonlyMap<string, CircuitDeclaration>;

/**
 * Addresses that finish last in the circuit: its last member, which waits for all others; for a circuit
 * without any, what it depends on itself.
 */
function findFinalAddresses(circuit: CircuitDeclaration, circuits: Circuits): readonly string[] {
  const last = orderMembers(circuit).at(-1)?.member;
  if (last !== undefined) return getMemberAddress(circuit, last);
  return resolveCircuitDependencies(circuit, circuits, () => undefined);
}

/** Addresses for the `depends_on` of a circuit. Circuits must not depend on each other in a cycle. */
export const resolveCircuitDependencies = (
  circuit: CircuitDeclaration,
  circuits: Circuits,
  report: Report,
): readonly string[] =>
  unique(
    circuit.dependsOn.flatMap((item) =>
      resolveDependency(item, circuits, indexEarlierMembers([]), circuit, report),
    ),
  );

/** Addresses for the `depends_on` of a step or module. */
export const resolveStepDependencies = (
  step: StepOrCall,
  earlier: readonly StepOrCall[],
  circuit: CircuitDeclaration,
  circuits: Circuits,
  report: Report,
): readonly string[] =>
  unique(
    step.dependsOn.flatMap((item) =>
      resolveDependency(item, circuits, indexEarlierMembers(earlier), circuit, report),
    ),
  );

/** None for a member without a usable kind, which was reported. */
function getMemberAddress(
  circuit: CircuitDeclaration,
  member: StepOrCall | HandlerDeclaration,
): readonly string[] {
  const type = "call" in member ? "module" : member.kind?.type;
  return type === undefined ? [] : [`${type}.${resourceName(circuit.name, member.name)}`];
}

/** The circuit's own module that an element of a `depends_on` names. */
function findNamedCall(item: Expression, calls: CircuitDeclaration["calls"]): StepOrCall | undefined {
  const [root, name] = getReferencePath(item)!;
  return root === "module" ? calls.find((call) => call.name === name) : undefined;
}

function resolveDependency(
  item: Expression,
  circuits: Circuits,
  { steps, modules }: EarlierMembers,
  circuit: CircuitDeclaration,
  report: Report,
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
          `No circuit with this name is declared in this directory. ${suggestion(name, [...circuits.keys()])}`,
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
          "Only later steps and modules in the same circuit can depend on a step. Reorder them, or remove the dependency.",
        )
      : fail(
          "unknown-step",
          `Unknown step "${name}"`,
          `Circuit "${circuit.name}" has no step with this name. ${suggestion(name, [...steps.keys()])}`,
        );
  }
  const call = findNamedCall(item, circuit.calls);
  if (call !== undefined) {
    return modules.has(name)
      ? getMemberAddress(circuit, call)
      : fail(
          "invalid-dependency",
          `Invalid dependency on "module.${name}"`,
          "Only later steps and modules in the same circuit can depend on this module. Reorder them, or remove the dependency.",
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
      "List the handler in the depends_on of the step that must follow it. To wait for a handler of another circuit, depend on that circuit with circuit.NAME.",
    );
  }
  const handler = circuit.handlers.find((one) => one.name === name);
  if (handler !== undefined) return getMemberAddress(circuit, handler);
  if (mayHaveSkippedMember(circuit, "handler", name)) return [];
  const names = circuit.handlers.map((one) => one.name);
  return fail(
    "unknown-handler",
    `Unknown handler ${quoted(name)}`,
    `Circuit "${circuit.name}" has no handler with this name. ${suggestion(name, names)}`,
  );
}

/** Names of values, which nothing has to wait for. */
const valueRoots: readonly string[] = ["host", "each", "self", "count", "path", "terraform", "tofu"];

/** The elements of a `depends_on` that name resources and modules, by address. @param calls the circuit's own, which are left out */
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

/** `aws_instance.web`, `data.aws_ami.x`, `module.network`: without what follows. */
export function getReferencedAddress(item: Expression): string {
  const path = getReferencePath(item)!;
  return path.slice(0, path[0] === "data" || path[0] === "ephemeral" ? 3 : 2).join(".");
}

const unique = (addresses: readonly string[]): readonly string[] => [...new Set(addresses)];

/**
 * @module Reads and checks `moved` blocks in a circuit, which rename a step, handler, module, host or the circuit
 * itself.
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { Attribute, Block, Expression } from "../../lang/hcl/syntax-tree.ts";
import { parseFullName } from "../address.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import { mayHaveSkippedMember } from "../source/syntax-error-ranges.ts";
import { readBody } from "./body-reader.ts";
import type {
  CircuitDeclaration,
  CircuitMovedBlock,
  CircuitRenameBlock,
  StepOrModuleRenameBlock,
} from "./declaration.ts";
import { checkNoLabels, formatFileAndLine } from "./labels.ts";

type RenameBlock = Exclude<CircuitMovedBlock, { of: "name" }>;

const movableTypes = ["step", "handler", "module", "host", "circuit"] as const;

/** The parsed `from` or `to` address of a `moved` block, such as `step.config` or `host.web1`. */
interface MovedBlockAddress {
  readonly type: (typeof movableTypes)[number];
  readonly name: string;
  readonly range: Expression;
}

/**
 * Reads a `moved` block in a circuit. Reports an error and returns undefined if `from` or `to` is missing or invalid,
 * or if their types differ, as in a move from a step to a host.
 */
export function declareCircuitMove(block: Block, report: DiagnosticCallback): CircuitMovedBlock | undefined {
  checkNoLabels(block, report);
  const { attributes } = readBody(
    block.body,
    { where: "a moved block", attributes: ["from", "to"], blocks: [] },
    report,
  );
  for (const name of ["from", "to"]) {
    if (attributes.has(name)) continue;
    report(
      errorDiagnostic(
        "missing-argument",
        `Missing required argument "${name}" in "moved"`,
        `Add ${name} = step.NAME to the block.`,
        {
          range: block.header,
        },
      ),
    );
  }
  const [source, target] = ["from", "to"].map((name) => {
    const range = attributes.get(name)?.expression;
    const path = range && parseFullName(range);
    return path && { path, range };
  });
  if (source && target) return { of: "name", from: source, to: target, block };
  const [from, to] = ["from", "to"].map((name) => readEndpoint(attributes.get(name), report));
  if (from === undefined || to === undefined) return undefined;
  if (from.type !== to.type) {
    report(
      errorDiagnostic(
        "move-kind-mismatch",
        `Cannot move a ${from.type} to a ${to.type}`,
        'The "from" and "to" addresses must refer to the same type of object: two steps, handlers, modules, hosts or circuits.',
        { range: to.range },
      ),
    );
    return undefined;
  }
  const { type } = from;
  if (type === "host") return { of: "host", from: from.name, to: to.name, block };
  if (type === "circuit") {
    const ranges = { fromRange: from.range, toRange: to.range };
    return { of: "circuit", from: from.name, to: to.name, ...ranges, block };
  }
  const member = ({ name, range }: MovedBlockAddress) => ({ role: type, name, range });
  return { of: "member", from: member(from), to: member(to), block };
}

function readEndpoint(
  attribute: Attribute | undefined,
  report: DiagnosticCallback,
): MovedBlockAddress | undefined {
  if (attribute === undefined) return undefined;
  const { expression } = attribute;
  const [root, name] = splitAddress(expression) ?? [];
  const type = movableTypes.find((one) => one === root);
  if (name !== undefined && type !== undefined) return { type, name, range: expression };
  report(
    errorDiagnostic(
      "invalid-move-address",
      `Invalid "${attribute.name}" address`,
      "Inside a circuit, the address must be step.NAME, handler.NAME, module.NAME, host.NAME or circuit.NAME. Alternatively, both addresses can be full names, such as web / nginx / config. For other addresses, use a moved block outside the circuit.",
      { range: expression },
    ),
  );
  return undefined;
}

/** Splits an address such as `step.config` or `host["web1.example.org"]` into its root and name. */
function splitAddress(expression: Expression): readonly [string, string] | undefined {
  if (expression.kind === "attributeAccess" && expression.object.kind === "variable")
    return [expression.object.name, expression.name];
  if (expression.kind !== "index" || expression.collection.kind !== "variable") return undefined;
  const key = literalString(expression.key);
  return key === undefined ? undefined : [expression.collection.name, key];
}

/**
 * Returns the valid renames within a circuit. It is an error if `to` does not exist, if `from` still exists, or if
 * two blocks have the same `from`.
 */
export function checkMoves(
  circuit: CircuitDeclaration,
  circuits: ReadonlyMap<string, CircuitDeclaration>,
  report: DiagnosticCallback,
): readonly CircuitMovedBlock[] {
  const first = new Map<string, RenameBlock>();
  return circuit.moves.filter((move) => {
    if (move.of === "name") return false;
    const [from, to] = formatEndpoints(move);
    const earlier = first.get(from);
    if (earlier !== undefined) {
      report(repeatedSourceDiagnostic(from, to, formatEndpoints(earlier)[1], earlier.block, move.block));
      return false;
    }
    first.set(from, move);
    if (move.of === "host") return true;
    return move.of === "member"
      ? checkMemberMove(move, circuit, report)
      : checkCircuitRename(move, circuit, circuits, report);
  });
}

/** Formats the source and destination of a move as addresses such as `host.web1` or `step.config`. */
const formatEndpoints = (move: RenameBlock): readonly [from: string, to: string] =>
  move.of === "member"
    ? [`${move.from.role}.${move.from.name}`, `${move.to.role}.${move.to.name}`]
    : [`${move.of}.${move.from}`, `${move.of}.${move.to}`];

function repeatedSourceDiagnostic(
  from: string,
  to: string,
  before: string,
  first: Block,
  second: Block,
): Diagnostic {
  const range = second.header;
  return to === before
    ? warningDiagnostic(
        "duplicate-move",
        `Duplicate move of ${from}`,
        `The same move is already declared at ${formatFileAndLine(first.header)}. Remove one of the blocks.`,
        {
          range,
        },
      )
    : errorDiagnostic(
        "ambiguous-move-source",
        `Ambiguous move of ${from}`,
        `The block at ${formatFileAndLine(first.header)} moves the object to ${before}, but this block moves it to ${to}. An object can have only one destination, so remove or correct one of the blocks.`,
        { range },
      );
}

function checkMemberMove(
  { from, to }: StepOrModuleRenameBlock,
  circuit: CircuitDeclaration,
  report: DiagnosticCallback,
): boolean {
  const members = { step: circuit.steps, handler: circuit.handlers, module: circuit.calls };
  const known = members[to.role].map(({ name }) => name);
  if (!known.includes(to.name) && to.role !== "module" && mayHaveSkippedMember(circuit, to.role, to.name))
    return false;
  if (!known.includes(to.name)) {
    report(
      errorDiagnostic(
        "unknown-move-destination",
        `Unknown ${to.role} "${to.name}"`,
        `Circuit "${circuit.name}" has no ${to.role} with this name. ${suggestOrListChoices(to.name, known)}`,
        { range: to.range },
      ),
    );
    return false;
  }
  if (!known.includes(from.name)) return true;
  report(
    stillDeclaredError(
      { step: "Step", handler: "Handler", module: "Module" }[from.role],
      from.name,
      from.range,
    ),
  );
  return false;
}

function checkCircuitRename(
  { from, to, fromRange, toRange }: CircuitRenameBlock,
  circuit: CircuitDeclaration,
  circuits: ReadonlyMap<string, CircuitDeclaration>,
  report: DiagnosticCallback,
): boolean {
  if (to !== circuit.name) {
    report(
      errorDiagnostic(
        "move-to-other-circuit",
        `Cannot move to another circuit "${to}"`,
        `A moved block that renames a circuit must be inside the renamed circuit. Use to = circuit.${circuit.name}, or put the block in circuit "${to}".`,
        { range: toRange },
      ),
    );
    return false;
  }
  if (!circuits.has(from)) return true;
  report(stillDeclaredError("Circuit", from, fromRange));
  return false;
}

const stillDeclaredError = (
  type: string,
  name: string,
  range: MovedBlockAddress["range"] | CircuitRenameBlock["fromRange"],
) =>
  errorDiagnostic(
    "moved-object-still-declared",
    `${type} "${name}" is still declared`,
    'The "from" address must be an old name that is no longer in use. Remove either the moved block or the declaration with the old name.',
    { range },
  );

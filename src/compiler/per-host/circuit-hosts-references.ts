/**
 * @module Rewrites `circuit.NAME.hosts` to a generated local value. There are two such values for each circuit, with
 * and without facts, so that reading a name or an address does not make a run depend on that host.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import type { LoopVariableNames } from "../../lang/hcl/subexpressions.ts";
import type { Block, Expression, TemplatePart } from "../../lang/hcl/syntax-tree.ts";
import type { DeclarationContext } from "../declare/collect-declarations.ts";
import type { CircuitHostsReference } from "../declare/declaration.ts";
import { hostObjectsLocalName } from "../generated-names.ts";
import { type ExpressionReplacer, rewriteExpression, visitExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { ParsedFile } from "../model.ts";
import { getSourceType } from "../source/configuration-files.ts";
import { readNamedReference } from "./host-values.ts";

/**
 * Rewrites the references in all files, and reports the invalid ones. A procedure is skipped unless it is being
 * compiled, so that its references do not make the circuits gather facts.
 *
 * @returns the rewritten files and the valid references
 */
export function resolveCircuitHosts(
  files: readonly ParsedFile[],
  { report, procedure }: DeclarationContext,
): { readonly sources: readonly ParsedFile[]; readonly references: readonly CircuitHostsReference[] } {
  const names = files.flatMap(({ body }) =>
    body.items.flatMap((item) =>
      item.kind === "block" && (item.type === "circuit" || item.header === procedure?.header)
        ? (item.labels[0]?.value ?? [])
        : [],
    ),
  );
  const references: CircuitHostsReference[] = [];
  const accept = (reference: CircuitHostsReference): boolean => {
    const problem = checkReference(reference, names, "hosts");
    if (problem === undefined) references.push(reference);
    else report(problem);
    return problem === undefined;
  };
  const sources = files.map((source) => {
    const items = source.body.items.map((item) =>
      item.kind === "block" && (item.type !== "procedure" || item.header === procedure?.header)
        ? rewriteCircuitHosts(item, accept)
        : item,
    );
    return { ...source, body: { ...source.body, items } };
  });
  return { sources, references };
}

/** Returns an error if a reference is in an OpenTofu file, or if its circuit is not among `names`. */
export function checkReference(
  { circuit, range }: Pick<CircuitHostsReference, "circuit" | "range">,
  names: readonly string[],
  attribute: CircuitAttribute,
): Diagnostic | undefined {
  if (getSourceType(range.file.name) !== "circuit")
    return errorDiagnostic(
      "extension-in-opentofu-file",
      `circuit.${circuit}.${attribute} is not allowed in an OpenTofu file`,
      "OpenTofu reads this file directly and does not support this reference. Assign it to a local value in a file whose name ends in .circuit.hcl, and use that local value here.",
      { range },
    );
  if (names.includes(circuit)) return undefined;
  return errorDiagnostic(
    "unknown-circuit",
    `Unknown circuit ${quoted(circuit)}`,
    `No circuit with this name is declared in this directory. ${suggestOrListChoices(circuit, names)}`,
    { range },
  );
}

/**
 * Rewrites the references in a block. Returns the same object if the block has none.
 *
 * @param accept receives each reference, and returns false to replace it with an error placeholder
 */
export function rewriteCircuitHosts(
  block: Block,
  accept: (reference: CircuitHostsReference) => boolean = () => true,
): Block {
  return rewriteCircuitReferences(block, "hosts", (expression) => {
    const withoutFacts = findUsesWithoutFacts(expression);
    return (node, bound) => {
      const circuit = readCircuitName(node, bound);
      if (circuit === undefined) return undefined;
      const [build, needsFacts] = [buildAt(node), !withoutFacts.has(node)];
      return accept({ circuit, needsFacts, range: node })
        ? build.path("local", hostObjectsLocalName(circuit, needsFacts))
        : build.broken();
    };
  });
}

type CircuitAttribute = "hosts" | "steps";

/** Rewrites the arguments that refer to an attribute of a circuit. Returns the same object if the block has none. */
export function rewriteCircuitReferences(
  block: Block,
  attribute: CircuitAttribute,
  createReplacer: (argument: Expression) => ExpressionReplacer,
): Block {
  const items = block.body.items.map((item) => {
    if (item.kind === "block") return rewriteCircuitReferences(item, attribute, createReplacer);
    // These arguments have their own rules for `circuit`.
    const isExempt =
      item.name === "depends_on" || (item.name === "hosts" && ["circuit", "procedure"].includes(block.type));
    if (isExempt || !hasReference(item.expression, attribute)) return item;
    return { ...item, expression: rewriteExpression(item.expression, createReplacer(item.expression)) };
  });
  const isSame = items.every((item, index) => item === block.body.items[index]);
  return isSame ? block : { ...block, body: { ...block.body, items } };
}

/** Returns the NAME of `circuit.NAME.ATTRIBUTE`, or undefined for any other expression. */
export function readCircuitName(
  node: Expression,
  bound: LoopVariableNames,
  attribute: CircuitAttribute = "hosts",
): string | undefined {
  if (node.kind !== "attributeAccess" || node.name !== attribute) return undefined;
  const { root, name } = readNamedReference(node.object, bound) ?? {};
  return root === "circuit" ? name : undefined;
}

function hasReference(expression: Expression, attribute: CircuitAttribute): boolean {
  let found = false;
  visitExpression(expression, (node, bound) => {
    found ||= readCircuitName(node, bound, attribute) !== undefined;
  });
  return found;
}

/**
 * Returns the subexpressions that, if they are maps of hosts, are certainly used without their facts. Any other use
 * may need the facts, such as passing a host to a function or assigning it to a local value.
 */
function findUsesWithoutFacts(expression: Expression): ReadonlySet<Expression> {
  const found = new Set<Expression>();
  const add = (hosts: Expression): void => {
    found.add(hosts.kind === "call" && hosts.name === "values" ? (hosts.args[0] ?? hosts) : hosts);
  };
  visitExpression(expression, (node) => {
    if (node.kind === "call" && ["keys", "length"].includes(node.name)) node.args.forEach(add);
    else if (node.kind === "attributeAccess" && node.name !== "facts") {
      if (node.object.kind === "index") add(node.object.collection);
      else if (node.object.kind === "attributeAccess") add(node.object.object);
    } else if (node.kind === "splat") {
      const [first] = node.steps;
      if (node.source.kind === "call" && first && "name" in first && first.name !== "facts") add(node.source);
    } else for (const { collection } of listLoopsWithoutFacts(node)) add(collection);
  });
  return found;
}

/** Returns the loops of a `for` expression or a template that do not read the facts of their elements. */
function listLoopsWithoutFacts(node: Expression) {
  const loops = node.kind === "for" ? [node] : listLoops(node.kind === "template" ? node.parts : []);
  return loops.filter(({ valueName }) => !mayReadFacts(valueName, node));
}

const listLoops = (parts: readonly TemplatePart[]): readonly (TemplatePart & { readonly kind: "for" })[] =>
  parts.flatMap((part) => {
    if (part.kind === "for") return [part, ...listLoops(part.body)];
    return part.kind === "if" ? listLoops([...part.then, ...(part.otherwise ?? [])]) : [];
  });

/** Checks whether a loop variable is used in any other way than to read an attribute other than `facts`. */
function mayReadFacts(variable: string, loop: Expression): boolean {
  const isVariable = (node: Expression): boolean => node.kind === "variable" && node.name === variable;
  let uses = 0;
  visitExpression(loop, (node) => {
    if (isVariable(node)) uses++;
    else if (node.kind === "attributeAccess" && node.name !== "facts" && isVariable(node.object)) uses--;
  });
  return uses > 0;
}

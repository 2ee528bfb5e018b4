/**
 * @module Reports references to variables, local values, modules and resources that no file declares.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { nearest, suggestion, suggestName, suggestText } from "../../diagnostics/nearest.ts";
import { quoted } from "../../diagnostics/quoted.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { AttributeAccess, Expression, Variable } from "../../lang/hcl/tree.ts";
import { invalidExpressionRoot } from "../../lang/hcl/tree.ts";
import { typeAddress } from "../../values/address.ts";
import { isGeneratedName } from "../calls/interface.ts";
import { collectIteratorNames, collectResourceExpressions } from "../lower/expressions.ts";
import { visitExpression } from "../lower/rewrite.ts";
import type { Configuration, SkippedDeclarations } from "../model.ts";
import { isHostsLocalName } from "../names.ts";

export type DeclaredObjects = Pick<
  Configuration,
  "resources" | "variables" | "locals" | "outputs" | "modules" | "checks" | "analyzers" | "foreign"
>;

/**
 * Whether an undeclared name may belong to a declaration that was not understood.
 *
 * @param root the name before it: `var`, `module`, a type
 */
export function mayBeSkippedDeclaration(
  root: string,
  name: string,
  { blocks, members }: SkippedDeclarations,
): boolean {
  if (blocks.has("anything")) return true;
  if (root === "var") return blocks.has("variable");
  if (root === "local") return blocks.has("local");
  if (root === "module") return blocks.has("module");
  return blocks.has("resource") || members.has(name);
}

/**
 * One error for each reference to something undeclared.
 *
 * @param lost declarations that were not understood
 */
export function findUndeclared(
  declared: DeclaredObjects,
  expressions: readonly Expression[],
  lost: SkippedDeclarations,
): readonly Diagnostic[] {
  const resources = groupResourceNames(declared);
  const iterators = new Set(declared.resources.flatMap(({ body }) => collectIteratorNames(body)));
  const found: Diagnostic[] = [];
  for (const expression of expressions) {
    visitExpression(expression, (node, hidden) => {
      if (
        node.kind === "variable" &&
        ![hidden, iterators].some((own) => own.has(node.name)) &&
        !isRoot(node.name)
      )
        found.push(unknownRootError(node));
      const root = node.kind === "attributeAccess" ? getRootName(node) : undefined;
      if (node.kind !== "attributeAccess" || root === undefined || hidden.has(root)) return;
      if (mayBeSkippedDeclaration(root, node.name, lost)) return;
      const problem = checkReference(node, root, declared, resources);
      if (problem !== undefined) found.push(problem);
    });
  }
  return found;
}

/** Root names that are valid everywhere. */
const globalRoots: readonly string[] = ["var", "local", "module", "data", "path", "terraform", "tofu"];

/** Root names that are valid in some positions only; their use elsewhere is reported when they are evaluated. */
const contextualRoots: readonly string[] = ["each", "count", "self", "ephemeral", invalidExpressionRoot];

/** Root names of circuits. The compiler has replaced them wherever they are valid. */
const circuitRoots: readonly string[] = ["host", "step", "handler", "circuit"];

/** Resource types start with the name of their provider and an underscore. */
const isRoot = (name: string): boolean =>
  globalRoots.includes(name) || contextualRoots.includes(name) || name.includes("_");

/** @param node a name alone, or the root of a reference */
function unknownRootError({ name, ...range }: Variable): Diagnostic {
  if (circuitRoots.includes(name)) {
    const detail = `The "${name}" object is available only in the steps and handlers of a circuit.`;
    return errorDiagnostic("reference-not-allowed", `"${name}" cannot be used outside a circuit`, detail, {
      range,
    });
  }
  const near = nearest(name, [...globalRoots, "each", "host", "step"]);
  const advice =
    near === undefined ? `If you meant a string, put it in quotes: "${name}".` : suggestName(near);
  return errorDiagnostic(
    "undeclared-reference",
    "Unknown variable",
    `There is no variable named "${name}". ${advice}`,
    { range },
  );
}

/** The root name: `var` for `var.x`, `data` for `data.aws_ami.x`; undefined for accesses further from the root. */
function getRootName({ object }: AttributeAccess): string | undefined {
  if (object.kind === "variable") return object.name === "data" ? undefined : object.name;
  const isData =
    object.kind === "attributeAccess" && object.object.kind === "variable" && object.object.name === "data";
  return isData ? "data" : undefined;
}

/**
 * One error for each element of a `depends_on` that names an undeclared module or resource.
 *
 * @param lost declarations that were not understood
 */
export function findUndeclaredDependencies(
  declared: DeclaredObjects,
  lost: SkippedDeclarations,
): readonly Diagnostic[] {
  const resources = groupResourceNames(declared);
  const found: Diagnostic[] = [];
  for (const { dependsOnRanges } of [...declared.resources, ...declared.modules.values()]) {
    for (const [address, range] of dependsOnRanges ?? []) {
      const names = address.split(".");
      const [type, name] = [names.slice(0, -1).join("."), names.at(-1)!];
      if (mayBeSkippedDeclaration(type, name, lost)) continue;
      const problem =
        type === "module"
          ? checkModuleDeclared(name, declared.modules, range)
          : names.length > 1 && !valueRoots.includes(type)
            ? checkNameDeclared(name, type, resources.get(type) ?? noNames, range)
            : undefined;
      if (problem !== undefined) found.push(problem);
    }
  }
  return found;
}

/** Roots of values. In a `depends_on` OpenTofu takes them as references to what the value depends on. */
const valueRoots: readonly string[] = ["var", "local"];

/** Names by type (`conn3x_file`, `data.aws_ami`), with resources that the embedded engine does not support. */
function groupResourceNames({ resources, foreign }: DeclaredObjects): ReadonlyMap<string, NameSet> {
  const names = new Map<string, Set<string>>();
  const add = (type: string, name: string) => names.set(type, (names.get(type) ?? new Set()).add(name));
  for (const resource of resources) add(typeAddress(resource), resource.name);
  for (const { block } of foreign) {
    const [type, name] = block.labels;
    if (type === undefined || name === undefined) continue;
    if (block.type === "resource") add(type.value, name.value);
    else if (block.type === "data" || block.type === "ephemeral")
      add(`${block.type}.${type.value}`, name.value);
  }
  return names;
}

function checkReference(
  node: AttributeAccess,
  root: string,
  { variables, locals, modules }: DeclaredObjects,
  resources: ReadonlyMap<string, NameSet>,
): Diagnostic | undefined {
  if (root === "var") return checkAccessDeclared(node, "variable", variables);
  if (root === "local") return checkAccessDeclared(node, "local value", locals);
  if (root === "module") return checkModuleDeclared(node.name, modules, node);
  if (root === "data") {
    const type = `data.${(node.object as AttributeAccess).name}`;
    return checkAccessDeclared(node, type, resources.get(type) ?? noNames);
  }
  // Only resource types have an underscore after a provider's name.
  if (!root.includes("_")) return undefined;
  const names = resources.get(root);
  return names === undefined
    ? undeclaredTypeError(node, root, [...resources.keys()])
    : checkAccessDeclared(node, root, names);
}

/** A module in a circuit has its short name in the members of that circuit only. */
function checkModuleDeclared(
  name: string,
  modules: DeclaredObjects["modules"],
  range: SourceRange,
): Diagnostic | undefined {
  if (modules.has(name)) return undefined;
  const byShortName = new Map([...modules.values()].map((call) => [call.member?.name ?? call.name, call]));
  const call = byShortName.get(name);
  if (call?.member === undefined) return checkNameDeclared(name, "module", byShortName, range);
  return errorDiagnostic(
    "module-in-other-circuit",
    `Module "${name}" is in circuit "${call.member.circuit}"`,
    `Outside the steps, modules and handlers of that circuit, refer to the module as module.${call.name}.`,
    { range },
  );
}

function undeclaredTypeError(node: AttributeAccess, type: string, types: readonly string[]): Diagnostic {
  const near = nearest(type, types);
  return errorDiagnostic(
    "undeclared-reference",
    `Undeclared ${type} ${quoted(node.name)}`,
    near === undefined
      ? "No resource of this type is declared in this directory."
      : `No resource of this type is declared in this directory. ${suggestText(`${near}.${node.name}`)}`,
    { range: node },
  );
}

/** Declared names. */
type NameSet = Pick<ReadonlySet<string>, "has" | "keys">;

const noNames: NameSet = new Set();

const checkAccessDeclared = (
  node: AttributeAccess,
  category: string,
  names: NameSet,
): Diagnostic | undefined => checkNameDeclared(node.name, category, names, node);

function checkNameDeclared(
  name: string,
  category: string,
  names: NameSet,
  range: SourceRange,
): Diagnostic | undefined {
  if (names.has(name)) return undefined;
  const all = [...names.keys()].filter((one) => !isGeneratedName(one));
  const written = category === "local value" ? all.filter((one) => !isHostsLocalName(one)) : all;
  return errorDiagnostic(
    "undeclared-reference",
    `Undeclared ${category} ${quoted(name)}`,
    `No ${category} with this name is declared in this directory. ${suggestion(name, written)}`,
    { range },
  );
}

/** Every expression of the configuration that is evaluated. */
export const collectAllExpressions = ({
  resources,
  variables,
  locals,
  outputs,
  modules,
  checks,
  analyzers,
}: DeclaredObjects): readonly Expression[] => [
  ...analyzers.flatMap(({ settings }) => [...settings.values()]),
  ...resources.flatMap(collectResourceExpressions),
  ...[...variables.values()].flatMap(({ validations }) =>
    validations.flatMap(({ condition, message }) => [condition, message]),
  ),
  ...[...modules.values()].flatMap(({ forEach, count, inputs }) => [
    ...[forEach, count].filter((expression) => expression !== undefined),
    ...inputs.values(),
  ]),
  ...[...locals.values(), ...outputs.values()].map(({ expression }) => expression),
  ...checks.flatMap(({ assertions }) => assertions.flatMap(({ condition, message }) => [condition, message])),
];

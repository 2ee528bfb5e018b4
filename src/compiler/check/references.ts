/** @module Reports references to undeclared variables, local values, modules and resources. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import {
  findClosestName,
  suggestEscape,
  suggestName,
  suggestOrListChoices,
  suggestText,
} from "../../diagnostics/suggestions.ts";
import type { AttributeAccess, Expression, VariableExpression } from "../../lang/hcl/syntax-tree.ts";
import { invalidExpressionRoot } from "../../lang/hcl/syntax-tree.ts";
import { typeAddress } from "../../values/address.ts";
import { isInternalName } from "../calls/module-interface-names.ts";
import { isHostsLocalName, splitCircuitLocalName } from "../generated-names.ts";
import {
  collectEphemeralExpressions,
  collectIteratorNames,
  collectResourceExpressions,
} from "../lower/expressions.ts";
import { visitExpression } from "../lower/rewrite-expression.ts";
import type { Configuration, SkippedDeclarations } from "../model.ts";

/** The parts of a configuration that can contain references or be referred to. */
export type DeclaredObjects = Pick<
  Configuration,
  | "resources"
  | "ephemeralResources"
  | "variables"
  | "locals"
  | "outputs"
  | "modules"
  | "checks"
  | "analyzers"
  | "unsupportedBlocks"
>;

/**
 * Checks whether an undeclared name may belong to a declaration that was skipped because of an error.
 *
 * @param root the part of the reference before the name: `var`, `local`, `module` or a resource type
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
 * Returns an error for each reference to an undeclared object.
 *
 * @param skipped the declarations that were skipped because of errors. References to them are not reported.
 */
export function findUndeclared(
  declared: DeclaredObjects,
  expressions: readonly Expression[],
  skipped: SkippedDeclarations,
): readonly Diagnostic[] {
  const resources = groupResourceNames(declared);
  const iterators = new Set(declared.resources.flatMap(({ body }) => collectIteratorNames(body)));
  const found: Diagnostic[] = [];
  for (const expression of expressions) {
    visitExpression(expression, (node, bound) => {
      if (
        node.kind === "variable" &&
        ![bound, iterators].some((own) => own.has(node.name)) &&
        (!isRoot(node.name) || (node.name !== "self" && suggestEscape(node.name, node) !== ""))
      )
        found.push(unknownRootError(node, declared));
      const root = node.kind === "attributeAccess" ? getRootName(node) : undefined;
      if (node.kind !== "attributeAccess" || root === undefined || bound.has(root) || iterators.has(root))
        return;
      if (mayBeSkippedDeclaration(root, node.name, skipped)) return;
      const problem = checkReference(node, root, declared, resources);
      if (problem !== undefined) found.push(problem);
    });
  }
  return found;
}

/** The names that can start a reference in any block, such as `var` in `var.region`. */
const globalRoots: readonly string[] = [
  "var",
  "local",
  "module",
  "data",
  "ephemeral",
  "path",
  "terraform",
  "tofu",
];

/**
 * The names that can start a reference only in certain blocks, such as `each` and `self`. Misuse is reported during
 * evaluation.
 */
const contextualRoots: readonly string[] = ["each", "count", "self", invalidExpressionRoot];

/**
 * The names that can start a reference only inside a `circuit` block. The compiler has already rewritten their valid
 * uses, so any remaining use is an error.
 */
const circuitRoots: readonly string[] = ["host", "step", "handler", "circuit"];

/** Checks whether a name can start a reference. A name with an underscore is assumed to be a resource type. */
const isRoot = (name: string): boolean =>
  globalRoots.includes(name) || contextualRoots.includes(name) || name.includes("_");

/** Creates the error for a reference that starts with an unknown name, such as `foo` or `foo.bar`. */
function unknownRootError({ name, ...range }: VariableExpression, declared: DeclaredObjects): Diagnostic {
  const escaping = suggestEscape(name, range);
  if (circuitRoots.includes(name) && escaping === "") {
    const detail =
      name === "circuit"
        ? "Outside a circuit, only circuit.NAME.hosts and circuit.NAME.steps.STEP are available. They contain the circuit's hosts and the results of a step, by host name."
        : `The "${name}" object is available only in the steps and handlers of a circuit.`;
    return errorDiagnostic("reference-not-allowed", `"${name}" cannot be used outside a circuit`, detail, {
      range,
    });
  }
  const root = declared.variables.has(name) ? "var" : declared.locals.has(name) ? "local" : undefined;
  const near = root ? `${root}.${name}` : findClosestName(name, [...globalRoots, "each", "host", "step"]);
  // In a template, quotes would turn a forgotten declaration into literal text.
  const isInterpolated = /\$\{~?\s*$/.test(range.file.text.slice(Math.max(0, range.start - 20), range.start));
  const quoting = isInterpolated ? "" : ` If you meant a string, put it in quotes: "${name}".`;
  const advice = near === undefined || near === name ? quoting : ` ${suggestName(near)}`;
  return errorDiagnostic(
    "undeclared-reference",
    "Unknown variable",
    `There is no variable named "${name}".${advice}${escaping}`,
    { range, ...(near === undefined && !isInterpolated && { replacement: `"${name}"` }) },
  );
}

/**
 * Returns the root name of a reference, such as `var` for `var.x` or `data` for `data.aws_ami.x`. Returns undefined for
 * a longer or incomplete reference, such as `var.x.y` or `data.aws_ami`.
 */
function getRootName({ object }: AttributeAccess): string | undefined {
  if (object.kind === "variable") return typedRoots.includes(object.name) ? undefined : object.name;
  const root =
    object.kind === "attributeAccess" && object.object.kind === "variable" ? object.object.name : "";
  return typedRoots.includes(root) ? root : undefined;
}

/** The root names that are followed by a resource type and a name. */
const typedRoots: readonly string[] = ["data", "ephemeral"];

/**
 * Returns an error for each `depends_on` element that names an undeclared module or resource.
 *
 * @param skipped the declarations that were skipped because of errors. References to them are not reported.
 */
export function findUndeclaredDependencies(
  declared: DeclaredObjects,
  skipped: SkippedDeclarations,
): readonly Diagnostic[] {
  const resources = groupResourceNames(declared);
  const found: Diagnostic[] = [];
  for (const { dependsOnRanges } of [
    ...declared.resources,
    ...(declared.ephemeralResources ?? []),
    ...declared.modules.values(),
  ]) {
    for (const [address, range] of dependsOnRanges ?? []) {
      const names = address.split(".");
      const [type, name] = [names.slice(0, -1).join("."), names.at(-1)!];
      if (mayBeSkippedDeclaration(type, name, skipped)) continue;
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

/**
 * The prefixes of variable and local value references. OpenTofu accepts these in `depends_on` and waits for the
 * resources that the value refers to.
 */
const valueRoots: readonly string[] = ["var", "local"];

/**
 * Returns the declared resource names, grouped by type (`conn3x_file`, `data.aws_ami`). This includes resources that
 * only OpenTofu or Terraform can manage.
 */
function groupResourceNames({
  resources,
  ephemeralResources = [],
  unsupportedBlocks,
}: DeclaredObjects): ReadonlyMap<string, DeclaredNameSet> {
  const names = new Map<string, Set<string>>();
  const add = (type: string, name: string) => names.getOrInsertComputed(type, () => new Set()).add(name);
  for (const resource of resources) add(typeAddress(resource), resource.name);
  for (const { type, name } of ephemeralResources) add(`ephemeral.${type}`, name);
  for (const { block } of unsupportedBlocks) {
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
  resources: ReadonlyMap<string, DeclaredNameSet>,
): Diagnostic | undefined {
  if (root === "var") return checkAccessDeclared(node, "variable", variables);
  if (root === "local") return checkLocalDeclared(node, locals);
  if (root === "module") return checkModuleDeclared(node.name, modules, node);
  if (typedRoots.includes(root)) {
    const type = `${root}.${(node.object as AttributeAccess).name}`;
    return checkAccessDeclared(node, type, resources.get(type) ?? noNames);
  }
  // Among the remaining root names, only resource types contain an underscore.
  if (!root.includes("_")) return undefined;
  const names = resources.get(root);
  return names === undefined
    ? undeclaredTypeError(node, root, [...resources.keys()])
    : checkAccessDeclared(node, root, names);
}

/** Returns an error if `local.NAME` is undeclared, or is declared only in a circuit. */
function checkLocalDeclared(
  node: AttributeAccess,
  locals: DeclaredObjects["locals"],
): Diagnostic | undefined {
  if (locals.has(node.name)) return undefined;
  const owner = [...locals.keys()].map(splitCircuitLocalName).find((one) => one?.local === node.name);
  if (owner === undefined) return checkAccessDeclared(node, "local value", locals);
  return errorDiagnostic(
    "undeclared-reference",
    `Local value "${node.name}" belongs to circuit "${owner.circuit}"`,
    "Only the steps, handlers, modules, local values and ssh settings of that circuit can use it. To use it here, move it to a top-level locals block.",
    { range: node },
  );
}

/**
 * Returns an error if `module.NAME` refers to an undeclared module. For example, a module "nginx" inside
 * `circuit "web"` must be referenced from outside that block as `module.web__nginx`.
 */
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
  const near = findClosestName(type, types);
  return errorDiagnostic(
    "undeclared-reference",
    `Undeclared ${type} ${quoted(node.name)}`,
    near === undefined
      ? "No resource of this type is declared in this directory."
      : `No resource of this type is declared in this directory. ${suggestText(`${near}.${node.name}`)}`,
    { range: node },
  );
}

/** A set of declared names, or a map that is keyed by them. */
type DeclaredNameSet = Pick<ReadonlySet<string>, "has" | "keys">;

const noNames: DeclaredNameSet = new Set();

const checkAccessDeclared = (
  node: AttributeAccess,
  category: string,
  names: DeclaredNameSet,
): Diagnostic | undefined => checkNameDeclared(node.name, category, names, node);

function checkNameDeclared(
  name: string,
  category: string,
  names: DeclaredNameSet,
  range: SourceRange,
): Diagnostic | undefined {
  if (names.has(name)) return undefined;
  const all = [...names.keys()].filter((one) => !isInternalName(one));
  const written =
    category === "local value"
      ? all.filter((one) => !isHostsLocalName(one)).map((one) => splitCircuitLocalName(one)?.local ?? one)
      : all;
  return errorDiagnostic(
    "undeclared-reference",
    `Undeclared ${category} ${quoted(name)}`,
    `No ${category} with this name is declared in this directory. ${suggestOrListChoices(name, written)}`,
    { range },
  );
}

/** Returns every expression in the configuration that the engine evaluates. */
export const collectAllExpressions = ({
  resources,
  ephemeralResources = [],
  variables,
  locals,
  outputs,
  modules,
  checks,
  analyzers,
}: DeclaredObjects): readonly Expression[] => [
  ...analyzers.flatMap(({ settings }) => [...settings.values()]),
  ...resources.flatMap(collectResourceExpressions),
  ...ephemeralResources.flatMap(collectEphemeralExpressions),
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

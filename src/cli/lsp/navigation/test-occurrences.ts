/** @module Finds the references from a test file to the modules that it tests. */
import { basename, dirname } from "node:path";
import { literalString, splitResourceName } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { type Attribute, type Block, type Expression, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import type { Document } from "../document.ts";
import { listBlocks, type Target, unquote } from "./declarations.ts";
import { toPathTarget } from "./file-occurrences.ts";
import type { ModuleIndex, ModuleScope } from "./module-index.ts";
import { type Occurrence, readSegments, sliceRange, visitReferences } from "./occurrence.ts";

/** The meaning of names at one place in a test file. */
interface TestScope {
  /** The module of the run, or outside a run the modules of all runs. */
  readonly modules: readonly ModuleScope[];
  /** The meanings of `var.NAME`. A value in the file's `variables` block can set a variable in several modules. */
  readonly variables: Map<string, readonly Target[]>;
}

/** Returns the directory of the module that a test file belongs to. */
export function findTestedDirectory(index: ModuleIndex, path: string): string {
  const directory = dirname(path);
  // A module may itself be named `tests`.
  const isFolder =
    index.listCircuits(directory).length === 0 || index.listCircuits(dirname(directory)).length > 0;
  return basename(directory) === "tests" && isFolder ? dirname(directory) : directory;
}

export function listTestOccurrences(index: ModuleIndex, { file, body }: Document): readonly Occurrence[] {
  const home = findTestedDirectory(index, file.name);
  const found: Occurrence[] = [];
  const add = (targets: readonly Target[], range: SourceRange, role: Occurrence["role"] = "reference") => {
    for (const target of targets) found.push({ target, range, role });
  };
  const runs = listBlocks(body, "run").map((block) => {
    const [call] = listBlocks(block.body, "module");
    const module = call === undefined ? index.enter(home) : index.enterCall(home, call);
    const source = findAttribute(call?.body, "source");
    if (module && source) add([toPathTarget(module.directory)], unquote(source.expression));
    return { block, modules: module === undefined ? [] : [module] };
  });
  const inModules = (
    modules: readonly ModuleScope[],
    kind: Target["kind"],
    name: string,
  ): readonly Target[] =>
    [...new Set(modules.map(({ directory }) => directory))]
      .map((directory) => ({ kind, directory, scope: "", name }))
      .filter((target) => index.find(target).length > 0);
  const own = (name: string): Target => ({ kind: "variable", directory: home, scope: file.name, name });

  function visitAttribute({ name, expression }: Attribute, { modules, variables }: TestScope): void {
    const addMembers = (kind: "step" | "handler", range: SourceRange, role?: Occurrence["role"]) => {
      for (const module of modules)
        for (const one of resolveMemberPath(index, module, kind, range)) add([one.target], one.range, role);
    };
    visitReferences(expression, (_, [root, first, second]) => {
      if (root === undefined || first === undefined) return;
      if (isStepRoot(root.name) && first.name) addMembers("step", first.range);
      if (root.name === "handler") addMembers("handler", first.range);
      if (root.name === "output") add(inModules(modules, "output", first.name), first.range);
      if (root.name === "var") {
        const isExpected = name === "expect_failures";
        add(
          isExpected ? inModules(modules, "variable", first.name) : (variables.get(first.name) ?? []),
          first.range,
        );
      }
      if (root.name === "run" && second !== undefined) {
        const run = runs.find(({ block }) => block.labels[0]?.value === first.name);
        add(inModules(run?.modules ?? [], "output", second.name), second.range);
      }
    });
    for (const { kind, range, role } of listMemberStrings(expression)) addMembers(kind, range, role);
    if (name === "reads" && expression.kind === "object")
      for (const { key } of expression.items) addMembers("step", unquote(key));
  }

  function visitBlock(block: Block, scope: TestScope): void {
    const blocks = listBlocks(block.body);
    for (const one of blocks) if (one.type === "variables") visitBlock(one, scope);
    for (const item of block.body.items) {
      if (item.kind === "block") continue;
      visitAttribute(item, scope);
      if (block.type !== "variables") continue;
      const targets = inModules(scope.modules, "variable", item.name);
      scope.variables.set(item.name, targets.length > 0 ? targets : [own(item.name)]);
      add(scope.variables.get(item.name)!, item.nameRange, targets.length > 0 ? "reference" : "declaration");
    }
    for (const one of blocks) if (one.type !== "variables") visitBlock(one, scope);
  }

  const fileScope: TestScope = { modules: runs.flatMap(({ modules }) => modules), variables: new Map() };
  for (const label of listBlocks(body, "variable").flatMap(({ labels }) => labels.slice(0, 1))) {
    fileScope.variables.set(label.value, [own(label.value)]);
    add([own(label.value)], unquote(label), "declaration");
  }
  for (const type of ["variable", "variables", "host"])
    for (const block of listBlocks(body, type)) visitBlock(block, fileScope);
  for (const { block, modules } of runs)
    visitBlock(block, { modules, variables: new Map(fileScope.variables) });
  return found;
}

const isStepRoot = (name: string | undefined): boolean => name === "step" || name === "action";

/**
 * Returns the strings in an expression that name a step or handler. A literal that is compared with `handlers` is a
 * reference. If the expression computes a name, each of its other strings is a guess.
 */
function listMemberStrings(expression: Expression) {
  const strings: Expression[] = [];
  const computed = new Set<"step" | "handler">();
  const compared = new Set<Expression>();
  visitReferences(expression, (node, [root, first]) => {
    if (node.kind === "template") strings.push(node);
    const operands = node.kind === "call" || node.kind === "binary" ? listOperands(node) : [];
    if (operands.some((one) => one.kind === "variable" && one.name === "handlers"))
      for (const one of operands) compared.add(one);
    if (root?.name === "handlers" && !compared.has(node)) computed.add("handler");
    if (isStepRoot(root?.name) && !first?.name) computed.add("step");
  });
  const found: { kind: "step" | "handler"; range: SourceRange; role: Occurrence["role"] }[] = [];
  for (const one of compared) {
    if (literalString(one) !== undefined)
      found.push({ kind: "handler", range: unquote(one), role: "reference" });
    else if (one.kind !== "number" && readSegments(one)[0]?.name !== "handlers") computed.add("handler");
  }
  for (const kind of computed)
    for (const one of strings)
      if (!compared.has(one)) found.push({ kind, range: unquote(one), role: "guess" });
  return found;
}

/** Returns the values that a comparison or call combines, as in `handlers == toset(["a", "b"])`. */
function listOperands(node: Expression): readonly Expression[] {
  const unwrap = (one: Expression): readonly Expression[] => {
    if (one.kind === "call") return one.args.flatMap(unwrap);
    if (one.kind === "tuple") return one.items.flatMap(unwrap);
    if (one.kind === "conditional") return [one.then, one.otherwise].flatMap(unwrap);
    return one.kind === "parentheses" ? unwrap(one.inner) : [one];
  };
  if (node.kind !== "binary") return unwrap(node);
  return node.operator === "==" || node.operator === "!=" ? [node.left, node.right].flatMap(unwrap) : [];
}

/** Resolves a name such as `inner["a"]/config`, or `nginx__reload` for the copy of an exposed handler. */
function resolveMemberPath(
  index: ModuleIndex,
  module: ModuleScope,
  kind: "step" | "handler",
  range: SourceRange,
): readonly Pick<Occurrence, "target" | "range">[] {
  const text = range.file.text.slice(range.start, range.end);
  const parts = [...text.matchAll(/([^/[]+)(?:\[[^\]]*\]?)?/g)].flatMap(({ 1: name = "", index: at }) => {
    const { circuit: call, member } = (kind === "handler" && splitResourceName(name)) || {};
    if (call === undefined || member === undefined) return { name, at };
    return [
      { name: call, at },
      { name: member, at: at + name.length - member.length },
    ];
  });
  let place: ModuleScope | undefined = module;
  return parts.flatMap(({ name, at }, position) => {
    if (place === undefined) return [];
    const target: Target = { ...place, kind: position === parts.length - 1 ? kind : "module", name };
    place = index.enterTarget(target);
    return { target, range: sliceRange(range, at, name.length) };
  });
}

/**
 * @module Gives each module that only circuits call a private copy below the root's `conn3x_circuits`, which contains
 * only the generated code that those calls use. The source of a module is not part of any address, so a call can switch
 * between the module and its copy without a change to the state.
 */
import { existsSync, realpathSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";
import { type ExpressionReference, findReferences } from "../../../lang/eval/references.ts";
import { type Block, type Expression, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { memoize } from "../../../values/memoize.ts";
import { callVariable, sshSettingsLocal } from "../../calls/module-interface-names.ts";
import { createSensitivityTest } from "../../check/may-be-sensitive.ts";
import { literalString } from "../../hosts/literal-expressions.ts";
import { collectBodyExpressions, collectResourceExpressions } from "../../lower/expressions.ts";
import type { Configuration, ModuleCall, ParsedFile } from "../../model.ts";
import { getSourceType, isOverride } from "../../source/configuration-files.ts";
import {
  generatedModulesDirectory,
  isLocalSource,
  readyMadeName,
  toCompiledSource,
} from "../../source/module-source.ts";
import { readCallerFeatures } from "./caller-features.ts";
import { foldUnusedFeatures } from "./fold-unused-features.ts";

/**
 * Returns the module tree in the form in which it is written for external engines. Only the emitters can use the result.
 * The files of a module that is compiled on its own must suit every caller, so such a module is returned unchanged.
 *
 * @param root a configuration without errors
 */
export const withPrivateCopies = memoize(
  (root: Configuration): Configuration =>
    root.isModule || root.circuits.some(({ isCalled }) => isCalled) ? root : copyCalledModules(root),
);

function copyCalledModules(caller: Configuration): Configuration {
  const modules = new Map(caller.modules);
  const mayBeSensitive = createSensitivityTest(caller);
  for (const [module, calls] of Map.groupBy([...modules.values()], ({ configuration }) => configuration)) {
    if (module === undefined || !calls.every((call) => mayUseCopy(call, caller))) continue;
    const folded = foldUnusedFeatures(relocateModule(calls[0]!, caller), readCallerFeatures(calls));
    const outputs = [...folded.outputs].filter(
      ([name, { isGenerated }]) =>
        !isGenerated || calls.some((call) => isUsed(caller, "module", call.name, name)),
    );
    const sensitiveInputs = new Set(
      calls.flatMap(({ inputs, forEach }) =>
        [...inputs.keys()].filter((name) => mayBeSensitive(inputs.get(name), forEach)),
      ),
    );
    const copy = withoutUnusedVariables(
      copyCalledModules({ ...folded, outputs: new Map(outputs), sensitiveInputs }),
    );
    for (const call of calls) modules.set(call.name, redirectCall(call, copy));
  }
  const { beforeOverrides } = caller;
  if (beforeOverrides === undefined) return { ...caller, modules };
  const isRedirected = (name: string) => modules.get(name) !== caller.modules.get(name);
  const calls = beforeOverrides.calls.map((call) =>
    isRedirected(call.name) ? modules.get(call.name)! : call,
  );
  return { ...caller, modules, beforeOverrides: { ...beforeOverrides, calls } };
}

function mayUseCopy({ name, source = "", configuration }: ModuleCall, caller: Configuration): boolean {
  // A top-level block with this name is a call outside a circuit, or an override that the engine merges itself.
  const isTopLevel = caller.sources.some(({ body }) =>
    body.items.some(
      (item) => item.kind === "block" && item.type === "module" && item.labels[0]!.value === name,
    ),
  );
  if (isTopLevel) return false;
  const { original, sources } = configuration!;
  return (
    original !== undefined ||
    (isLocalSource(source) && sources.every(isCopyable) && !isLinked(source, caller))
  );
}

/**
 * The engines merge or skip some files by their names, and need the provider's schema to parse `.tf.json`. An edit of the
 * version constraints in a `terraform` block must take effect without a compilation, and a computed `source` cannot be
 * relocated.
 */
const isCopyable = ({ file: { name }, body }: ParsedFile): boolean =>
  getSourceType(name) === "circuit" ||
  (name.endsWith(".tf") &&
    !isOverride(name) &&
    !body.items.some(
      (item) => item.kind === "block" && (item.type === "terraform" || hasComputedSource(item)),
    ));

function hasComputedSource({ type, body }: Block): boolean {
  const source = findAttribute(body, "source");
  return type === "module" && source !== undefined && literalString(source.expression) === undefined;
}

/** The engines resolve the symbolic links in a source, so a copy would have another `path.module`. */
function isLinked(source: string, caller: Configuration): boolean {
  const { directory } = caller.original ?? caller;
  const path = join(directory, source);
  return existsSync(path) && realpathSync(path) !== resolve(realpathSync(directory), source);
}

/** Moves the module of a call below its caller's directory, such as `./modules/web` to `conn3x_circuits/local/modules/web`. */
function relocateModule({ name, source, configuration }: ModuleCall, caller: Configuration): Configuration {
  const module = configuration!;
  const parent = join(caller.directory, generatedModulesDirectory);
  if (module.original !== undefined) return { ...module, directory: join(parent, name) };
  if (readyMadeName(source!) !== undefined)
    return { ...module, directory: join(caller.directory, toCompiledSource(source!)) };
  const path = relative((caller.original ?? caller).directory, module.directory).split(sep);
  const directory = join(parent, "local", ...path.map((part) => (part === ".." ? "_parent" : part)));
  return { ...module, directory, original: module };
}

function withoutUnusedVariables(module: Configuration): Configuration {
  const [variables, locals] = [new Map(module.variables), new Map(module.locals)];
  for (const { name, isGenerated } of module.variables.values())
    if (isGenerated && !isUsed(module, "var", name)) variables.delete(name);
  // Only the validations of these two variables use the list of SSH settings.
  if (!variables.has("hosts") && !variables.has("ssh")) locals.delete(sshSettingsLocal);
  const call = variables.get(callVariable);
  if (call !== undefined) variables.set(callVariable, { ...call, default: undefined });
  return { ...module, variables, locals };
}

/** Points a call to a copy, and omits the generated arguments that the copy does not read. */
function redirectCall(call: ModuleCall, copy: Configuration): ModuleCall {
  const inputs = new Map([...call.inputs].filter(([name]) => copy.variables.has(name)));
  const value = inputs.get(callVariable);
  if (value?.kind === "object") {
    // The path always stays, because the validation of `var.hosts` reads it too.
    const isRead = (key: Expression) =>
      key.kind === "variable" && (key.name === "path" || isUsed(copy, "var", callVariable, key.name));
    inputs.set(callVariable, { ...value, items: value.items.filter(({ key }) => isRead(key)) });
  }
  return { ...call, configuration: copy, inputs };
}

/**
 * Checks whether a module may read a variable or a module call.
 *
 * @param attribute restricts the check to one attribute or output. A reference to the whole object also counts.
 */
const isUsed = (module: Configuration, root: string, name: string, attribute?: string): boolean =>
  listReferences(module).some((reference) => {
    if (reference.root !== root) return false;
    const [first, ...rest] = [...reference.steps, ...(reference.remainingSteps ?? [])].map((step) =>
      step === undefined ? undefined : Object.values(step)[0],
    );
    const hasInstanceKey = root === "module" && module.modules.get(name)!.forEach !== undefined;
    const selected = rest[hasInstanceKey ? 1 : 0];
    return first === name && (attribute === undefined || selected === undefined || selected === attribute);
  });

/** Lists the references in the generated and the hand-written blocks of a module. */
const listReferences = memoize((module: Configuration): readonly ExpressionReference[] =>
  [
    ...[...module.resources, ...(module.beforeOverrides?.resources ?? [])].flatMap(
      collectResourceExpressions,
    ),
    ...[...module.modules.values()].flatMap(({ inputs, forEach }) =>
      [...inputs.values(), forEach ?? []].flat(),
    ),
    ...[...module.locals.values(), ...module.outputs.values()].map(({ expression }) => expression),
    ...module.sources.flatMap(({ body }) => collectBodyExpressions(body)),
  ].flatMap(findReferences),
);

/** @module Translates the use of a role into a `module` block, or into steps of the caller if a module cannot express it. */

import { join } from "node:path";
import { type Expr, literal, literalValue, reference } from "../expression/expr.ts";
import { conditional, firstValid, implies, not } from "../expression/logic.ts";
import { dependsOnChange, dependsOnItem } from "../expression/placeholders.ts";
import {
  type Assignment,
  type Binding,
  enterFrame,
  type Frame,
  findKeyword,
  getOwner,
  type Layer,
  type RoleModule,
} from "../frame.ts";
import { abandon, attempt, MigrationError } from "../migration-error.ts";
import { listUsedInputs } from "../output/print-directory.ts";
import { claimName, type Input } from "../output/unit.ts";
import type { Role } from "../project/role.ts";
import { parseRoleEntry } from "../project/role-entry.ts";
import { parseTask } from "../project/task.ts";
import { getEntries, getScalar, type YamlNode } from "../project/yaml-node.ts";
import { addManualTask, addMember } from "../steps/add-member.ts";
import { copyKeywords, enterManualTask } from "../steps/copy-keywords.ts";
import { bind, bindOptional, isUndefined, undefinedBinding, valueOrNull } from "../variables/binding.ts";
import { type Folder, findPath } from "../variables/controller-files.ts";
import { convertValue } from "../variables/convert-value.ts";
import { mayHoldFloat } from "../variables/floats.ts";
import { withDependencies } from "../variables/role-layers.ts";
import { isSecret, usesVariables } from "../variables/secret-values.ts";
import { createScope, getInput, lookupPlayDefault } from "../variables/variable-scope.ts";
import { computeRunCondition, isNeverRun, testsCheckMode } from "./conditions.ts";
import { countTask } from "./count-task.ts";
import { addRoleHandlers, describeValue, listHandlers, type TaskListTranslator } from "./handlers.ts";
import { getRoleModule, readEntry } from "./role-module.ts";
import { buildTags, findOptInName, listTags } from "./tags.ts";

interface RoleCall {
  readonly node: YamlNode;
  readonly name: string;
  /** The file of tasks with which the role starts. */
  readonly entry: string;
  /** Whether the call makes the role's variables available to the rest of the play. */
  readonly isPublic: boolean;
  /** The properties of an `include_role` or `import_role` task. */
  readonly include?: {
    /** Distinguishes the includes of a role that Ansible does not regard as duplicates. */
    readonly identity: string;
    readonly allowsDuplicates: boolean;
  };
}

/** Makes the variables of imported roles available to the earlier tasks too, as Ansible does when it parses a file. */
export function announceImports(frame: Frame, tasks: readonly YamlNode[]): void {
  const { play, roles, directory } = frame;
  const { project } = frame.run;
  for (const { node } of listHandlers(project.files, tasks, roles[0], directory))
    attempt(() => {
      const { module, parameters } = parseTask(node);
      if (module !== "import_role" || getScalar(parameters.get("public")) === false) return;
      const role = project.findRole(String(getScalar(parameters.get("name"))), play.play, roles[0]);
      play.roles.unshift(...withDependencies(frame, role));
    });
}

const entryLayers = new WeakSet<Layer>();

/**
 * Adds the variables of a role entry below those of includes and tasks, and above those of the enclosing entries.
 *
 * @param stronger further variables that override those of the enclosing entries
 */
function addEntryLayer(
  layers: readonly Layer[],
  own: Layer,
  stronger: readonly Layer[] = [],
): readonly Layer[] {
  const enclosing = layers.find((layer) => entryLayers.has(layer));
  const kept = [...(enclosing ?? [])].filter(([name]) => !stronger.some((layer) => layer.has(name)));
  const merged = new Map([...kept, ...own]);
  entryLayers.add(merged);
  return [...layers.filter((layer) => layer !== enclosing), merged];
}

/** Translates an entry of `roles` or `dependencies`. */
export function callRoleEntry(outer: Frame, node: YamlNode, translate: TaskListTranslator): void {
  const error = attempt(() => {
    const { name, keywords, parameters } = parseRoleEntry(node);
    const role = outer.run.project.findRole(name, outer.play.play, outer.roles[0]);
    const roleVars = withDependencies(outer, role).map(({ vars }) => vars);
    const frame = {
      ...enterFrame(outer, keywords),
      parameters: addEntryLayer(outer.parameters, parameters),
      vars: addEntryLayer(outer.vars, getEntries(keywords.get("vars")), roleVars),
      depth: outer.depth + 1,
    };
    callRole(frame, { node, name, entry: "main", isPublic: false }, translate);
  });
  if (error instanceof MigrationError)
    addManualTask(outer, node, error.message, (marker) => copyKeywords(enterManualTask(outer, node), marker));
}

/** Like {@link skipRepeatedCall}, for an include. Only other includes count as its duplicates. */
function skipRepeatedInclude(
  caller: Frame,
  role: Role,
  { identity, allowsDuplicates }: NonNullable<RoleCall["include"]>,
): Frame | undefined {
  const { run, play, body } = caller;
  const key = `${role.directory} ${identity}`;
  const earlier = play.includes.get(key) ?? [];
  const guard = attempt(() => computeRunCondition(caller));
  const isPlain =
    !(guard instanceof MigrationError || dependsOnChange(guard)) &&
    !(body.role || caller.loop || caller.notifiers) &&
    caller.section === "step";
  play.includes.set(key, [...earlier, isPlain ? guard : undefined]);
  if (allowsDuplicates) return caller;
  if (body.role) run.decisions.inlined.set(body.role, "It includes a role with allow_duplicates: false.");
  const guards = earlier.filter((one) => one !== undefined);
  if (guards.some((one) => literalValue(one) === true)) return undefined;
  if (!isPlain || guards.length < earlier.length)
    abandon("allow_duplicates is false, and the role may already have run. Call its module only once.");
  if (guards.some((one) => implies(guard, one))) return undefined;
  return { ...caller, conditions: [...caller.conditions, ...guards.map(not)] };
}

/**
 * Restricts a call to the hosts on which the role has not yet run with the same parameters.
 *
 * @returns undefined if there are no such hosts
 */
function skipRepeatedCall(caller: Frame, role: Role, call: RoleCall): Frame | undefined {
  const { play, body } = caller;
  if (call.include) return skipRepeatedInclude(caller, role, call.include);
  if (role.allowsDuplicates) return caller;
  const identity = `${role.directory} ${call.node.kind === "map" ? [...call.node.entries].filter(([key]) => key !== "role" && key !== "name").map(([key, node]) => key + describeValue(node)) : ""}`;
  const earlier = play.completed.get(identity) ?? [];
  // The condition of a call in another circuit refers to that circuit's values.
  const guards = earlier
    .filter((one) => one.body === body || literalValue(one.guard) === true)
    .map(({ guard }) => guard);
  if (guards.some((one) => literalValue(one) === true)) return undefined;
  const guard = attempt(() => computeRunCondition(caller));
  if (!(guard instanceof MigrationError)) {
    if (guards.some((one) => implies(guard, one))) return undefined;
    if (!dependsOnItem(guard) && !dependsOnChange(guard))
      play.completed.set(identity, [...earlier, { body, guard }]);
  }
  return { ...caller, conditions: [...caller.conditions, ...guards.map(not)] };
}

/** Translates the dependencies of a role, and then the role itself. */
export function callRole(outer: Frame, call: RoleCall, translate: TaskListTranslator): void {
  const { run, play, body } = outer;
  countTask(outer, call.node, outer.depth > 20);
  const role = run.project.findRole(call.name, play.play, outer.roles[0]);
  if (outer.depth > 20) abandon(`The role ${role.name} depends on itself.`);
  const caller = isNeverRun(outer, undefined) ? undefined : skipRepeatedCall(outer, role, call);
  if (caller === undefined) return;
  if (call.isPublic && !play.roles.includes(role)) play.roles.unshift(...withDependencies(outer, role));
  const frame: Frame = {
    ...caller,
    roles: [role, ...caller.roles],
    directory: join(role.directory, "tasks"),
  };
  for (const dependency of role.dependencies) callRoleEntry(frame, dependency, translate);
  addRoleHandlers(frame, role);
  const obstacle = run.decisions.inlined.get(role) ?? findObstacle(caller);
  const error = obstacle === undefined ? attempt(() => callModule(frame, role, call, translate)) : undefined;
  if (error instanceof MigrationError) run.decisions.inlined.set(role, error.message);
  if (obstacle === undefined) return;
  body.unit.pendingComments.push(` The role ${role.name} is not a module here. ${obstacle}`);
  run.outcomes.notes.add(
    `The tasks of the role ${role.name} are part of the circuit ${body.unit.name} instead of a module. ${obstacle}`,
  );
  play.roleFrames.set(role, frame);
  translate(frame, readEntry(frame, role, call.entry));
}

/** Returns the reason why a module cannot be called at a position. */
function findObstacle(frame: Frame): string | undefined {
  if (frame.body.role) return "Another role includes it.";
  if (frame.loop || frame.notifiers || frame.section !== "step" || findKeyword(frame, "notify"))
    return "It runs in a loop, in a handler or after an error, or its caller sets notify.";
  const guard = attempt(() => computeRunCondition(frame));
  if (guard instanceof MigrationError) return "Its condition has no translation.";
  if (dependsOnChange(guard) || frame.body.unit.dependsOnSteps(guard))
    return "Its condition uses the result of a task.";
  if (testsCheckMode(frame)) return "Its condition tests check mode.";
  return findOptInName(frame) ? "It has the tag never." : undefined;
}

/** Returns a layer whose variables, when they are used, make the next attempt translate the role without a module. */
function exportVariables({ run }: Frame, role: Role, layers: readonly Layer[], except?: string): Layer {
  const names = layers.flatMap((layer) => [...layer.keys()]).filter((name) => name !== except);
  const assign =
    (name: string): Assignment =>
    (_, next) => {
      run.decisions.inlined.set(role, `It sets ${name}, which is used outside the role.`);
      return next();
    };
  return new Map(names.map((name) => [name, assign(name)]));
}

function callModule(frame: Frame, role: Role, call: RoleCall, translate: TaskListTranslator): void {
  const { run, body } = frame;
  const when = computeRunCondition(frame);
  if (literalValue(when) !== true) run.decisions.conditional.add(role);
  const module = getRoleModule(frame, role, call.entry, translate);
  const { unit } = module.body;
  checkPrecedence(frame, module);
  for (const name of module.body.fixed) body.fixed.add(name);
  const used = listUsedInputs(unit);
  const settings = new Map<string, Expr>();
  for (const [name, input] of unit.inputs) {
    const value = used.has(input.name)
      ? findArgument(frame, module, name, input, literalValue(when) !== true)
      : undefined;
    if (value) settings.set(input.name, value);
  }
  for (const order of body.unit.keyOrders) unit.keyOrders.add(order);
  for (const order of body.unit.sortedKeys) unit.sortedKeys.add(order);
  const tags = buildTags(listTags(frame.keywords));
  const options = new Map([
    ["source", literal(`./${unit.directory}`)],
    ...(tags ? [["tags", tags] as const] : []),
  ]);
  const name = claimName(body.unit.memberNames, unit.name);
  body.facts.unshift(exportVariables(frame, role, module.body.facts));
  body.included.unshift(exportVariables(frame, role, module.body.included));
  const assignments = body.facts.length + body.included.length;
  if (unit.members.length > 0) {
    const member = {
      type: "module" as const,
      name,
      task: call.node,
      kind: "",
      settings,
      when,
      options,
      comments: [],
      blocks: [],
      notify: new Set<string>(),
      dependsOn: [],
    };
    frame.play.called.set(addMember(frame, member, getOwner(frame)), { ...module, assignments });
  }
  // Ansible evaluates the condition again for each task, so it is one of the uses of the role's assignments.
  computeRunCondition(frame);
}

/** Rejects a module if the caller overrides a variable that is not an input of the module. */
function checkPrecedence(frame: Frame, { role, body: inner }: RoleModule): void {
  const included = [role.vars, inner.taskVariables, ...inner.included];
  const contests: readonly (readonly [readonly Layer[], readonly Pick<Layer, "has">[]])[] = [
    [frame.parameters, [...included, inner.overwritten]],
    [frame.body.facts, included],
    [frame.body.included, [role.vars, inner.taskVariables]],
    [frame.vars, [role.vars]],
  ];
  for (const [winners, losers] of contests) {
    const name = winners
      .flatMap((layer) => [...layer.keys()])
      .find((one) => losers.some((layer) => layer.has(one)));
    if (name) abandon(`The play overrides ${name}, which the role sets itself.`);
  }
}

/** Returns the type of an input variable that accepts a value unchanged, or `null` if the value may be missing. */
function describeArgument({ value: { type, element, nullable }, defined, mayFail }: Binding): string {
  if (nullable || mayFail || literalValue(defined) !== true) return "null";
  return type === "map" || (type === "list" && element !== "string") ? "any" : type;
}

/** Returns the value that the play passes for a variable of a module, or undefined if the module's default applies. */
function findArgument(
  caller: Frame,
  { role, body: inner }: RoleModule,
  name: string,
  input: Input,
  isGuarded: boolean,
): Expr | undefined {
  const { run, body } = caller;
  const withOwn = (layers: readonly Layer[], own: readonly Layer[]) => [
    exportVariables(caller, role, own, name),
    ...layers,
  ];
  const frame = {
    ...caller,
    body: {
      ...body,
      facts: withOwn(body.facts, [...inner.facts, ...(inner.inputScopes.get(name) ?? [])]),
      included: withOwn(body.included, inner.included),
    },
  };
  const scope = createScope(frame, isGuarded || !input.isRequired);
  const fallback = input.default ? bind(input.default) : undefinedBinding;
  const bottom = (): Binding => {
    const provided = role.defaults.has(name) ? undefined : lookupPlayDefault(scope, name);
    if (provided) return provided;
    if (!input.isRequired)
      return run.decisions.extra.has(name) && !role.defaults.has(name)
        ? bindOptional(reference(`var.${getInput(frame, name).name}`))
        : fallback;
    Object.assign(getInput(frame, name), { isRequired: true, isSensitive: input.isSensitive });
    return bind(reference(`var.${getInput(frame, name).name}`));
  };
  const parameter = [...frame.parameters, ...frame.vars].find((layer) => layer.has(name))?.get(name);
  const isDirect =
    typeof parameter === "object" && !body.facts.concat(body.included).some((layer) => layer.has(name));
  const binding = isDirect ? convertValue(scope, parameter) : scope.lookupAbove(name, bottom, false);
  if (!input.default) run.decisions.passed.add(`${role.directory} ${name} ${describeArgument(binding)}`);
  if (isUndefined(binding) || binding === fallback) return undefined;
  const total =
    literalValue(fallback.value) === null
      ? valueOrNull(binding)
      : conditional(binding.defined, binding.value, fallback.value);
  const value =
    binding.mayFail && scope.isGuarded && binding.value.shape?.kind !== "try"
      ? firstValid(total, fallback.value)
      : total;
  if (binding.ran || dependsOnChange(value) || body.unit.dependsOnSteps(value))
    abandon(`Its variable ${name} is the result of a task.`);
  if (
    input.type !== "any" &&
    (value.type !== input.type ||
      (value.type === "list" && value.element !== "string" && value.source !== "[]"))
  )
    run.decisions.untyped.add(name);
  if (usesVariables(frame, value, run.decisions.supplied)) run.decisions.supplied.add(name);
  if (mayHoldFloat(frame, value)) run.decisions.floats.add(name);
  if (isSecret(frame, value)) run.decisions.secret.add(name);
  const folder = inner.fileInputs.get(input.name);
  if (folder && listStrings(frame, name, value).some((text) => isOutsideRole(caller, role, folder, text)))
    abandon(`Its variable ${name} names a file of the playbook.`);
  return value;
}

/** Returns the literal strings in an argument and in the inventory's values for it. */
function listStrings({ body, run }: Frame, name: string, value: Expr): readonly string[] {
  const inInventory = [...(run.inventory?.hosts.values() ?? [])].map(({ vars }) =>
    JSON.stringify(vars[name] ?? null, (_, one) => (typeof one === "bigint" ? 0 : one)),
  );
  const texts = new Set([...body.unit.withDependencies(value.source), ...inInventory]);
  return [...texts].flatMap((text) => [...text.matchAll(/"([^"\\]+)"/g)].map(([, one]) => one!));
}

function isOutsideRole(frame: Frame, role: Role, folder: Folder, name: string): boolean {
  const path = /^[./]*$/.test(name) ? undefined : findPath(frame, folder, name);
  return (
    path !== undefined && !path.startsWith(`${role.directory}/`) && (name.includes("/") || name.includes("."))
  );
}

/** @module Looks up variables with Ansible's precedence. Source: "Understanding variable precedence" in Ansible's documentation. */
import { controllerVariables } from "../../host/inventory/ansible-context/variable-names.ts";
import { scanString } from "../../lang/jinja/index.ts";
import { isPlainObject, type Plain } from "../../values/plain-data.ts";
import { call, type Expr, hcl, index, literal, reference, type StaticType } from "../expression/expr.ts";
import {
  type Assignment,
  type Binding,
  type Frame,
  getProjectText,
  type Layer,
  type Scope,
} from "../frame.ts";
import { abandon } from "../migration-error.ts";
import { type Input, toInputName } from "../output/unit.ts";
import type { Definition } from "../project/variable-file.ts";
import { getComments, getScalar } from "../project/yaml-node.ts";
import { bind, bindOptional, isUndefined, nameBinding, undefinedBinding, withFallback } from "./binding.ts";
import { describeValues } from "./constant-values.ts";
import { controllerLookup, hasOptionalLookups, mayLookUpSecret } from "./controller-lookups.ts";
import { convertString, convertValue, vaultPasswordVariable } from "./convert-value.ts";
import { expandManagedText } from "./expand-managed-text.ts";
import { inferInputType } from "./input-types.ts";
import {
  buildJinjaCall,
  collectJinjaInputs,
  findObstacle,
  inventoryVariables,
  scanPartially,
} from "./jinja-call.ts";
import { restoreValue } from "./restore-value.ts";
import { listRoleLayers } from "./role-layers.ts";
import { selectOwnHost } from "./select-host-values.ts";
import { getSpecialVariable } from "./special-variables.ts";
import { definePlaceholder } from "./unknown-values.ts";

export const vaultPasswordInput: Input = {
  name: "vault_password",
  type: "string",
  description: "The password for Ansible Vault.",
  isRequired: true,
  isSensitive: true,
  isEphemeral: true,
};

/** The variables that a play provides to its modules, although no task names them. */
const reservedInputs: ReadonlyMap<string, Input> = new Map([
  [vaultPasswordVariable, vaultPasswordInput],
  [
    inventoryVariables.plain,
    {
      name: "inventory",
      type: "any",
      description: "All hosts of the inventory, for run_on and for Jinja's groups and hostvars.",
      isRequired: true,
    },
  ],
  [
    inventoryVariables.withFacts,
    {
      name: "inventory_with_facts",
      type: "any",
      description: "All hosts of the inventory with their facts, for Jinja's hostvars.",
      isRequired: true,
    },
  ],
]);

/** Builds a pattern for the definition of a variable, and for the tests of its absence. */
const matchOptionalUse = (name: string): RegExp =>
  new RegExp(String.raw`\n${name}:|(?<![\w.])${name}(\s+is\s+(not\s+|un)?defined|\s*\|\s*(d|default))\b`);

/** Checks whether the user must supply a variable, because a step needs it and the project does not provide for its absence. */
function isMissing(frame: Frame, name: string): boolean {
  const { decisions, project } = frame.run;
  if (
    !decisions.missing.has(name) ||
    /\W/.test(name) ||
    project.roles.some(({ defaults }) => defaults.has(name))
  )
    return false;
  return ![project.roles, []].some((roles) => matchOptionalUse(name).test(getProjectText(frame, roles)));
}

/** Returns the input variable for a name, and declares it if necessary. */
export function getInput(frame: Frame, name: string): Input {
  const { unit } = frame.body;
  return unit.inputs.getOrInsertComputed(name, () => ({
    name: toInputName(name),
    type: "any",
    isRequired: isMissing(frame, name),
    ...reservedInputs.get(name),
  }));
}

function bindInput(input: Input): Binding {
  const { name, type } = input;
  const value: Expr = { ...reference(`var.${name}`, type), ...(type === "list" && { element: "string" }) };
  if (input.default === undefined) return input.isRequired ? bind(value) : bindOptional(value);
  return { ...bind({ ...value, nullable: input.default.nullable === true }), presumed: input.default.type };
}

/** Gives an optional variable of a module the type of the value that it overrides. */
export function adoptInputType({ body: { role, unit }, run }: Frame, name: string, sample: Expr): void {
  const input = unit.inputs.get(name);
  if (role && input?.type === "any" && input.default === undefined && !run.decisions.untyped.has(name))
    input.type = inferInputType(role, name, unit.expand(sample));
}

/** Returns the layers above the inventory, in order of decreasing precedence. */
export function listUpperLayers(frame: Frame): readonly Layer[] {
  const { body, play } = frame;
  return [
    ...frame.parameters,
    ...body.facts,
    ...body.included,
    ...frame.vars,
    ...listRoleLayers(frame, "vars"),
    ...(body.role ? [] : play.vars),
  ];
}

/**
 * Checks whether a variable of a role keeps its default, or stays undefined, instead of becoming an input. A variable
 * without a default that the role does not treat as optional must come from the command line.
 */
export function isFixed({ run, roles, body }: Frame, name: string): boolean {
  if (run.inputs.includes("all") || run.inputs.includes(name) || /^(ansible_|play_|item$)|\W/.test(name))
    return false;
  if (controllerVariables.has(name)) return false;
  if (body.role && run.decisions.provided.has(`${body.role.directory} ${name}`)) return false;
  if (run.decisions.extra.has(name)) return roles.some(({ defaults }) => defaults.has(name));
  const test = matchOptionalUse(name);
  // A macro may test its argument under another name.
  const argument = new RegExp(String.raw`\{\{-?\s*\w+\(([^()]*,)?\s*${name}\s*[,)]`);
  return roles.some(
    (role) =>
      role.defaults.has(name) ||
      test.test(role.yamlText) ||
      test.test(role.templateText) ||
      argument.test(role.templateText),
  );
}

const maximumNestedLookups = 10_000;

class VariableScope implements Scope {
  readonly frame: Frame;
  readonly isGuarded: boolean;
  /** The variables that are being looked up, to detect recursion. */
  readonly #active: readonly string[];

  /** The number of lookups that the outermost one has caused, which grows exponentially if variables use others twice. */
  readonly #nested: { count: number };

  constructor(frame: Frame, isGuarded: boolean, active: readonly string[], nested = { count: 0 }) {
    this.#nested = nested;
    this.frame = frame;
    this.isGuarded = isGuarded;
    this.#active = active;
  }

  get variable(): string | undefined {
    return this.#active.at(-1);
  }

  guarded(): Scope {
    return new VariableScope(this.frame, true, this.#active, this.#nested);
  }

  enter(frame: Frame): Scope {
    return createScope(frame, true);
  }

  lookup(name: string): Binding {
    return this.lookupAbove(name, (scope) => {
      const { body } = this.frame;
      if (!isFixed(this.frame, name)) return (body.role ? lookupInModule : lookupInPlay)(scope, name);
      body.fixed.add(name);
      return lookupDefault(scope, name) ?? undefinedBinding;
    });
  }

  /** Looks up a variable in the layers above the defaults of roles. `bottom` supplies the value if they have none. */
  lookupAbove(name: string, bottom: (scope: Scope) => Binding, namesDefault = true): Binding {
    if (this.#active.includes(name) || this.#active.length > 50)
      abandon(`The variable ${name} is defined in terms of itself.`);
    const { frame } = this;
    const supplied = frame.run.lookups.get(name);
    if (supplied) {
      frame.body.unit.inputs.set(name, supplied);
      return bindInput(supplied);
    }
    const nested = this.#active.length === 0 ? { count: 0 } : this.#nested;
    if (++nested.count > maximumNestedLookups)
      abandon(`The variable ${this.#active[0]} expands to too many other variables.`);
    const scope = new VariableScope(frame, this.isGuarded, [...this.#active, name], nested);
    const layers = listUpperLayers(frame);
    const entries = layers.flatMap((layer) => layer.get(name) ?? []);
    for (const one of frame.run.inventory?.mentioned ?? [])
      if (layers.some((layer) => layer.has(one))) frame.run.decisions.deferred.add(one);
    if (frame.vars.some((layer) => layer.has(name))) frame.body.taskVariables.add(name);
    const resolve = (position: number): Binding => {
      const entry: Definition | Assignment | undefined = entries[position];
      if (typeof entry === "function") return entry(scope, () => resolve(position + 1));
      if (entry !== undefined) return convertDefinition(scope, name, entry);
      return (
        (frame.body.role ? undefined : lookupInInventory(scope, name, bottom)) ??
        getSpecialVariable(scope, name) ??
        bottom(scope)
      );
    };
    const binding = resolve(0);
    const isDirect =
      (entries.length === 0 && !namesDefault) ||
      /^(host\.[\w.]+|\(host\.vars\)\.\w+)$/.test(binding.value.source) ||
      (entries.length === 0 &&
        binding.value.shape !== undefined &&
        /^(ansible_|omit$|role_|playbook_dir$)/.test(name));
    const [first = isFixed(frame, name) ? frame.roles[0]?.defaults.get(name) : undefined] = entries;
    const comments =
      typeof first === "object" && first.kind !== "encrypted"
        ? getComments(first.source, first.previousLine + 1, first.endLine)
        : undefined;
    return isDirect || frame.parameters.some((layer) => typeof layer.get(name) === "function")
      ? binding
      : nameBinding(this, name, binding, comments);
  }
}

export const createScope = (frame: Frame, isGuarded: boolean) => new VariableScope(frame, isGuarded, []);

/** Makes a variable a required input, because its value cannot be computed from the project. */
export function requireFromUser({ frame }: Scope, name: string, text: string): Binding {
  const isSensitive = mayLookUpSecret(text);
  const input: Input = {
    name: toInputName(name),
    type: "any",
    isRequired: true,
    isSensitive,
    description: `Ansible gets this value from ${/\b(lookup|query|q)\([^()]*\)/.exec(text)?.[0] ?? "a lookup"} on the controller.`,
  };
  frame.body.unit.inputs.set(name, input);
  frame.run.decisions.supplied.add(name);
  if (isSensitive) frame.run.decisions.secret.add(name);
  return bindInput(input);
}

function convertDefinition(scope: Scope, name: string, node: Definition): Binding {
  const text = node.kind === "scalar" && node.tag !== "unsafe" ? String(node.value) : "";
  return controllerLookup.test(text) && !hasOptionalLookups(text)
    ? requireFromUser(scope, name, text)
    : convertValue(scope, node);
}

/** Returns the default of a variable from the first role that has one. */
function lookupDefault(scope: Scope, name: string): Binding | undefined {
  const node = listRoleLayers(scope.frame, "defaults")
    .find((layer) => layer.has(name))
    ?.get(name);
  if (node !== undefined) return convertDefinition(scope, name, node);
  return name === "ansible_managed" ? convertString(scope, expandManagedText(scope.frame), true) : undefined;
}

/** Returns the type of a module's variable, or undefined unless every call passes a value for it. */
function findPassedType({ run, body }: Frame, name: string): StaticType | undefined {
  const isPassed = (type: string) => run.decisions.passed.has(`${body.role!.directory} ${name} ${type}`);
  if (isPassed("null") || run.inputs.includes("all")) return undefined;
  const [first, ...others] = (["any", "string", "number", "bool", "list"] as const).filter(isPassed);
  return others.length > 0 ? "any" : first;
}

/** Looks up a variable that the tasks of a module do not define. The caller may pass it. */
function lookupInModule(scope: Scope, name: string): Binding {
  const { frame } = scope;
  const { inputScopes } = frame.body;
  inputScopes.set(name, new Set([...(inputScopes.get(name) ?? []), ...frame.parameters, ...frame.vars]));
  if (frame.body.unit.inputs.get(name)?.default !== undefined) return bindInput(getInput(frame, name));
  const type = findPassedType(frame, name);
  if (type)
    return bindInput(Object.assign(getInput(frame, name), { type, isRequired: true, isDeclared: false }));
  const isOverridden = [...(frame.run.inventory?.hosts.values() ?? [])].some(({ vars }) => name in vars);
  const fallback = lookupDefault(scope.guarded(), name);
  if (fallback && frame.body.unit.inputs.get(name)?.isRequired) return bindInput(getInput(frame, name));
  if (
    name === "item" ||
    (name === "ansible_managed" && !isOverridden && !frame.play.vars.some((layer) => layer.has(name)))
  )
    return fallback ?? undefinedBinding;
  const input = getInput(frame, name);
  if (fallback === undefined || isUndefined(fallback)) return bindInput(input);
  adoptInputType(frame, name, fallback.value);
  const isLong = fallback.value.type !== "string" && fallback.value.type !== "bool";
  return withFallback(
    bindInput(input),
    isLong ? nameBinding(scope.guarded(), `default_${name}`, fallback) : fallback,
  );
}

/** Looks up a variable that a play provides without defining it, or that only the default of a role defines. */
export function lookupPlayDefault(scope: Scope, name: string): Binding | undefined {
  const { run, play, body } = scope.frame;
  const inventory = reference("local.inventory", "map");
  if (name === inventoryVariables.plain) return bind(inventory);
  if (name === inventoryVariables.withFacts) {
    const circuits = run.plays.filter(({ type }) => type === "circuit");
    const all = call(
      "map",
      "merge",
      inventory,
      ...circuits.map((one) => reference(`circuit.${one.name}.hosts`)),
    );
    // Facts such as `logged_in_users` are unknown in the plan, and would make the result of Jinja unknown too.
    return bind(
      hcl(
        "map",
      )`{ for name, other in ${all} : name => merge(other, try({ facts = { ansible = other.facts.ansible } }, {})) }`,
    );
  }
  if (/^(ansible_)?play_(hosts(_all)?|batch)$/.test(name)) {
    run.outcomes.notes.add(`${name} lists all hosts of the play in the order of their names.`);
    return bind({ ...call("list", "keys", body.unit.options.get("hosts") ?? inventory), element: "string" });
  }
  const setting = /^ansible_(?:ssh_)?(user|port)$/.exec(name)?.[1];
  if (setting === undefined) return lookupDefault(scope, name);
  const fallback = getScalar(play.play.keywords.get(setting === "user" ? "remote_user" : "port"));
  const own = {
    ...bind(hcl(setting === "user" ? "string" : "number")`${inventory}[host.name][${setting}]`),
    mayFail: true,
  };
  return withFallback(
    own,
    fallback === undefined || String(fallback).includes("{{") ? undefinedBinding : bind(literal(fallback)),
  );
}

/** A variable that a play does not define may be an extra variable, so it becomes an input of the configuration. */
const lookupInPlay = (scope: Scope, name: string): Binding =>
  lookupPlayDefault(scope, name) ??
  (name === "item" ? undefinedBinding : bindInput(getInput(scope.frame, name)));

/** Returns the templates in an inventory value that could not be evaluated without the play. */
function listUnevaluated(value: Plain | undefined): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(listUnevaluated);
  if (!isPlainObject(value)) return [];
  const { conn3x_unevaluated: marker } = value;
  return isPlainObject(marker) ? [String(marker.template)] : Object.values(value).flatMap(listUnevaluated);
}

function lookupInInventory(scope: Scope, name: string, next: (scope: Scope) => Binding): Binding | undefined {
  const { run, play } = scope.frame;
  const hosts = play.hostNames
    .map((one) => run.inventory!.hosts.get(one)!)
    .filter(({ vars }) => Object.hasOwn(vars, name));
  if (hosts.length === 0) return undefined;
  if (hosts.some(({ secrets }) => secrets.includes(name))) run.decisions.secret.add(name);
  const values: Plain[] = hosts.map(({ vars }) => vars[name]!);
  const templates = [...new Set(values.flatMap(listUnevaluated))];
  const fromController = templates.find((text) => controllerLookup.test(text));
  if (fromController && values.every((value) => isPlainObject(value) && "conn3x_unevaluated" in value))
    return requireFromUser(scope, name, fromController);
  const direct = {
    ...index(reference("host.vars"), name),
    ...describeValues(values),
    nullable: values.includes(null),
  };
  const own =
    templates.length === 0
      ? restoreValue(scope, name, direct, hosts)
      : evaluateInPlay(scope, name, templates);
  return hosts.length === play.hostNames.length ? own : withFallback({ ...own, mayFail: true }, next(scope));
}

/** Evaluates an inventory variable that needs facts or the variables of the play. */
function evaluateInPlay(scope: Scope, name: string, templates: readonly string[]): Binding {
  const scans = templates.map((text) => scanPartially(scope.frame, (options) => scanString(text, options)));
  const obstacle = scans.filter(({ unsupported }) => unsupported.length > 0).map(findObstacle)[0];
  // The templates may come from an encrypted file.
  if (obstacle) {
    const reason = `${obstacle} The inventory uses it for ${name}.`;
    return bind(definePlaceholder(scope, name, reason, templates.join("\n"), false));
  }
  const variables = [...new Set(scans.flatMap((scan) => scan.variables))].filter((one) => one !== name);
  const inputs = collectJinjaInputs(
    scope,
    { variables, files: scans.flatMap(({ files }) => files), isComplete: true },
    templates.join("\n"),
    false,
  );
  return {
    ...bind(buildJinjaCall("any", `{{ ${name} }}`, inputs, selectOwnHost(scope.frame, name))),
    mayFail: inputs.optional.length > 0,
  };
}

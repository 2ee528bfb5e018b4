/** @module Models the circuit, procedure or module that a play or a role becomes. */
import { type Expr, reference, type StaticType } from "../expression/expr.ts";
import { cannotFail } from "../expression/logic.ts";
import { dependsOnChange, dependsOnItem } from "../expression/placeholders.ts";
import type { YamlNode } from "../project/yaml-node.ts";

export interface NestedBlock {
  readonly type: string;
  readonly settings: ReadonlyMap<string, Expr>;
  readonly blocks?: readonly NestedBlock[];
}

/** A step, handler or module call. */
export interface Member {
  readonly type: "step" | "handler" | "on_error" | "finally" | "module";
  readonly name: string;
  readonly task: YamlNode;
  readonly comments: readonly string[];
  /** The kind of step or handler, such as `file`. It is empty for a module call. */
  readonly kind: string;
  /** The settings of the kind, or the arguments of a module call. */
  readonly settings: Map<string, Expr>;
  when: Expr;
  /** The other arguments of the block, such as `for_each` and `tags`. */
  readonly options: Map<string, Expr>;
  readonly blocks: readonly NestedBlock[];
  /** The names of handlers. */
  readonly notify: Set<string>;
  readonly dependsOn: readonly string[];
}

interface Local {
  readonly value: Expr;
  readonly comments: readonly string[];
}

/** Matches the source of a placeholder, which is a local value that the user has to write. The group is the quoted reason. */
export const placeholderCall = /^(?:\w+\()*manual\(("(?:[^"\\]|\\.)*")/;

/** An input variable. */
export interface Input {
  readonly name: string;
  /** The declared type. A list is a list of strings. */
  type: StaticType;
  /** Without a default, the variable is required, or null stands for an undefined variable. */
  readonly default?: Expr | undefined;
  isRequired?: boolean;
  /** Whether the variable is printed even if nothing refers to it. */
  readonly isDeclared?: boolean;
  readonly isSensitive?: boolean;
  readonly isEphemeral?: boolean;
  readonly description?: string;
  readonly comments?: readonly string[];
}

/** The names that a `module` block or a `variable` block reserves. */
const reservedInput =
  /^(source|circuit|for_each|when|notify|run_once|depends_on|tags|allow_findings|version|count|providers|lifecycle|locals|hosts|ssh|on_remove|run_on|retries|drift|ignore_errors|inventory|vault_password|conn3x_.*)$/;

export const toInputName = (name: string): string =>
  reservedInput.test(name) || !/^(ansible_facts\.)?[a-z_]\w*$/i.test(name)
    ? `role_${name.replace(/\W/g, "_")}`
    : name.replace(".", "_");

/** Converts the name of a task, play or role to an identifier. */
export function toIdentifier(text: string, fallback: string): string {
  const words =
    text
      .normalize("NFKD")
      .replace(/\p{M}|'/gu, "")
      .toLowerCase()
      .match(/[a-z\d]+/g) ?? [];
  const name = `${words.join("_")}_`.slice(0, 61).replace(/(^|_)[a-z\d]*$/, "");
  return /^[a-z]/.test(name) ? name : [fallback, name].filter(Boolean).join("_");
}

/** Returns a name that a set does not contain yet, and adds it. */
export function claimName(taken: Set<string>, wanted: string): string {
  let name = wanted;
  for (let number = 2; taken.has(name); number++) name = `${wanted}_${number}`;
  taken.add(name);
  return name;
}

export const findReferences = (root: "var" | "local", source: string): readonly string[] =>
  [...source.matchAll(/(?<![\w.])(var|local)\.(\w+)/g)].flatMap(([, found, name]) =>
    found === root ? [name!] : [],
  );

export const otherCircuitStep = /(?<![\w.])circuit\.\w+\.steps\./;

export class Unit {
  readonly type: "circuit" | "procedure" | "module";
  readonly name: string;
  /** The directory in the output, which is empty for the root module. */
  readonly directory: string;
  /** The variables of that directory, by their name in Ansible. */
  readonly inputs: Map<string, Input>;
  readonly comments: string[] = [];
  readonly options = new Map<string, Expr>();
  readonly blocks: NestedBlock[] = [];
  readonly locals = new Map<string, Local>();
  readonly members: Member[] = [];
  readonly memberNames = new Set<string>();
  /** The keys of the dictionaries whose order HCL would lose, as JSON. */
  readonly keyOrders = new Set<string>();
  /** Like `keyOrders`, for the dictionaries whose keys are sorted. */
  readonly sortedKeys = new Set<string>();
  /** The comments of tasks that have no step, which are printed above the next step. */
  readonly pendingComments: string[] = [];
  /** The handlers that must run before the next step. */
  readonly pendingHandlers: string[] = [];
  readonly #localNames = new Set(["inventory", "key_order"]);
  readonly #localsBySource = new Map<string, string>();

  constructor(type: Unit["type"], name: string, directory: string, inputs: Map<string, Input>) {
    this.type = type;
    this.name = name;
    this.directory = directory;
    this.inputs = inputs;
  }

  /** Returns an unused identifier. The name of an Ansible variable can be any string. */
  #claimLocalName(wanted: string): string {
    return claimName(this.#localNames, wanted.replace(/^(?=\d|conn3x_)/, "_").replace(/\W/g, "_"));
  }

  hasLocal(name: string, value: Expr): boolean {
    return this.#localsBySource.has(`${name} ${value.source}`);
  }

  /** Returns a reference to a local value with this expression, or the expression if it cannot or need not have a name. */
  defineLocal(wanted: string, value: Expr, comments: readonly string[] = []): Expr {
    const { shape, source, ...description } = value;
    const isTrivial = shape === undefined ? cannotFail(value) : ["true", "false", "null"].includes(source);
    if (isTrivial || dependsOnItem(value) || dependsOnChange(value)) return value;
    const key = `${wanted} ${source}`;
    const name = this.#localsBySource.getOrInsertComputed(key, () => this.#claimLocalName(wanted));
    this.locals.getOrInsert(name, { value, comments });
    return { ...description, source: `local.${name}` };
  }

  /** Returns a reference to the local value with this call of `manual`. Equal calls share one, whatever its name is. */
  definePlaceholder(wanted: string, value: Expr): Expr {
    const existing = [...this.locals].find(([, local]) => local.value.source === value.source)?.[0];
    return existing ? reference(`local.${existing}`) : this.defineLocal(`manual_${wanted}`, value);
  }

  /** Returns the definition of a local value, or any other expression as it is. */
  expand(expr: Expr): Expr {
    const local = this.locals.get(/^local\.(\w+)$/.exec(expr.source)?.[1] ?? "");
    return local && !placeholderCall.test(local.value.source) ? local.value : expr;
  }

  /** Returns the given sources and those of all local values that they depend on. */
  withDependencies(...sources: readonly string[]): ReadonlySet<string> {
    const found = new Set(sources);
    for (const source of found)
      for (const name of findReferences("local", source))
        found.add(this.locals.get(name)?.value.source ?? "");
    return found;
  }

  /** Checks whether an expression, or a local value that it depends on, matches a pattern. */
  mentions(expr: Expr, pattern: RegExp): boolean {
    return [...this.withDependencies(expr.source)].some((source) => pattern.test(source));
  }

  dependsOnSteps(expr: Expr): boolean {
    return this.mentions(expr, /(?<![\w.])step\.\w/) || this.mentions(expr, otherCircuitStep);
  }

  /** Returns the steps of this circuit whose results an expression reads. */
  listUsedSteps(expr: Expr): readonly Member[] {
    const used = new Set([...this.withDependencies(expr.source)].join().match(/(?<![\w.])step\.\w+/g));
    if (used.size === 0) return [];
    return this.members.filter(({ name }) => used.has(`step.${name}`));
  }

  needsManualValue(expr: Expr): boolean {
    return this.mentions(expr, placeholderCall);
  }
}

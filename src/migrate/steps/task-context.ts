/** @module Implements the view of a task that module translators receive. */
import { isWithin } from "../../values/host-path.ts";
import type { Plain } from "../../values/plain-data.ts";
import { type Expr, hcl, list, literal, literalValue, reference, template } from "../expression/expr.ts";
import { and, conjuncts, implies } from "../expression/logic.ts";
import { asBool, asList, asString } from "../expression/parameter-types.ts";
import { dependsOnChange, dependsOnItem, replaceItem } from "../expression/placeholders.ts";
import { type Frame, findKeyword, type Scope } from "../frame.ts";
import { abandon } from "../migration-error.ts";
import type { ModuleTask, Settings } from "../modules/module-translator.ts";
import { matchParts } from "../modules/parameters/strings.ts";
import type { Task } from "../project/task.ts";
import { getScalar, type YamlNode } from "../project/yaml-node.ts";
import type { DifferenceName } from "../report/differences.ts";
import { parseFirstFound, selectSource } from "../tasks/select-file.ts";
import { evaluateConstant, sampleValues } from "../variables/constant-values.ts";
import { requireValue } from "../variables/convert-value.ts";
import { createScope } from "../variables/variable-scope.ts";
import { createMember } from "./add-member.ts";
import { listNames } from "./list-names.ts";
import { findEffectiveUser } from "./login.ts";
import { listUsedResults } from "./results.ts";
import { findFile, findTemplate } from "./task-files.ts";

/** The parameters whose values are names or paths. */
const nameParameter =
  /^(name|pkg|path|dest|src|owner|group|user|chdir|creates|removes|url|repo|msg|fail_msg|db|home|state|mode|regexp)$/;

export class TaskContext implements ModuleTask {
  readonly task: Task;
  readonly scope: Scope;
  /** The condition under which the task runs. */
  readonly guard: Expr;
  readonly module: string;
  readonly isHandler: boolean;
  readonly inProcedure: boolean;
  readonly hasLoop: boolean;
  readonly usedResults: readonly string[];
  readonly differences: (readonly [DifferenceName, (string | undefined)?])[];
  /** The conditions that the steps check, by their error message. */
  readonly requirements = new Map<string, Expr>();
  /** The conditions under which the parameters are defined. */
  readonly needs: Expr[] = [];
  /** Whether the translator has replaced the loop with a list. */
  isCollected = false;
  readonly #taken = new Set<string>();

  constructor(frame: Frame, task: Task, guard: Expr) {
    this.task = task;
    this.guard = guard;
    this.scope = createScope(
      frame,
      literalValue(guard) !== true || frame.loop !== undefined || frame.notifiers !== undefined,
    );
    this.module = task.module;
    this.isHandler = frame.notifiers !== undefined || dependsOnChange(guard);
    this.inProcedure = frame.play.isProcedure;
    this.hasLoop = frame.loop !== undefined;
    this.usedResults = listUsedResults(frame, task);
    this.differences = [...frame.differences];
  }

  get frame(): Frame {
    return this.scope.frame;
  }

  get ignoresFailure(): boolean {
    const { keywords } = this.task;
    return (
      getScalar(keywords.get("failed_when")) === false || getScalar(keywords.get("ignore_errors")) === true
    );
  }

  findUser(): Expr {
    const user = findEffectiveUser(this.frame);
    if (user === undefined) this.differ("assumed-root");
    return user ?? literal("root");
  }

  isCreatedDirectory(path: Expr): boolean {
    return listNames(this, path).every(
      (name) =>
        name !== "" && this.frame.run.directories.some((one) => one.isCertain && isWithin(one.path, name)),
    );
  }

  isRemovedPath(path: Expr): boolean {
    return this.frame.body.unit.members.some(
      ({ kind, settings }) => kind === "absent" && settings.get("path")?.source === path.source,
    );
  }

  expandHome(path: Expr): Expr {
    const { frame } = this;
    const isDelegated = findKeyword(frame, "delegate_to") ?? findKeyword(frame, "connection");
    const [user, rest] = matchParts(path, /^~([^/]*)(\/.*|)$/s) ?? [];
    if (!user || !rest || frame.section !== "step" || isDelegated) return path;
    const key = literalValue(user) === "" ? findEffectiveUser(frame) : user;
    if (!key || dependsOnItem(key)) return path;
    const { members } = frame.body.unit;
    // The tasks after the last change of an account share one read.
    let read = members.findLast(
      ({ kind, name }) => kind === "user" || (kind === "getent" && name.startsWith("home_directory")),
    );
    if (read?.settings.get("key")?.source !== key.source) {
      read = createMember(
        frame,
        this.task.node,
        "getent",
        { database: literal("passwd"), key },
        "home_directory",
      );
      read.options.set("tags", list(["always"]));
      members.push(read);
    }
    return template(hcl("string")`values(${reference(`step.${read.name}.entries`)})[0][4]`, rest);
  }

  /** The conditions that select the items of the loop, as far as they are known while planning. */
  get itemFilter(): Expr {
    return and(
      ...conjuncts(this.guard).filter(
        (one) => dependsOnItem(one) && !dependsOnChange(one) && !this.frame.body.unit.dependsOnSteps(one),
      ),
    );
  }

  remaining(): readonly string[] {
    return [...this.task.parameters.keys()].filter((name) => !this.#taken.has(name));
  }

  has(...names: readonly string[]): boolean {
    return names.some(
      (name) => this.task.parameters.has(name) && getScalar(this.task.parameters.get(name)) !== null,
    );
  }

  takeNode(...names: readonly string[]): YamlNode | undefined {
    for (const name of names) this.#taken.add(name);
    return names.map((name) => this.task.parameters.get(name)).find((node) => node !== undefined);
  }

  take(...names: readonly string[]): Expr | undefined {
    const node = this.takeNode(...names);
    if (node === undefined) return undefined;
    const name = names.find((one) => this.task.parameters.has(one))!;
    const files = name === "src" ? parseFirstFound(this.frame, node) : undefined;
    if (files) return selectSource(this.frame, this.task, files).source;
    const { value, defined, requires } = requireValue(this.scope, node, nameParameter.test(name));
    this.needs.push(and(defined, requires));
    // An undefined variable is null, which a setting would take for an omitted value.
    if (
      !implies(this.guard, defined) &&
      value.shape?.kind !== "template" &&
      !/^(name|path|dest|src)$/.test(name)
    )
      this.require(defined, `The parameter ${name} uses a variable that is not set.`);
    return literalValue(value) === null ? undefined : value;
  }

  takeString(...names: readonly string[]): Expr | undefined {
    const value = this.take(...names);
    return value && asString(value);
  }

  takeBool(...names: readonly string[]): Expr | undefined {
    const value = this.take(...names);
    return value && asBool(value);
  }

  takeList(...names: readonly string[]): Expr | undefined {
    const value = this.take(...names);
    return value && asList(value);
  }

  evaluate(expr: Expr | undefined): Plain | undefined {
    return expr && evaluateConstant(this.frame, expr);
  }

  sample(expr: Expr): readonly Plain[] | undefined {
    const values = sampleValues(this.frame, expr, this.itemFilter);
    return (
      values && [
        ...new Map(
          values.map((one) => [
            JSON.stringify(one, (_, part) => (typeof part === "bigint" ? String(part) : part)),
            one,
          ]),
        ).values(),
      ]
    );
  }

  require(condition: Expr, message: string): void {
    const known = this.evaluate(condition);
    if (known === false) abandon(message);
    if (known !== true) this.requirements.set(message, and(this.requirements.get(message), condition));
  }

  collectLoop(value: Expr): Expr | undefined {
    const { loop, body } = this.frame;
    const filter = and(...conjuncts(this.guard).filter(dependsOnItem));
    if (
      loop === undefined ||
      dependsOnChange(filter) ||
      this.usedResults.some((one) => one.startsWith("results")) ||
      body.unit.dependsOnSteps(filter)
    )
      return undefined;
    this.isCollected = true;
    const item = replaceItem(value, "item");
    if (/^\(?item\)?$/.test(item.source) && literalValue(filter) === true) return loop.items;
    const condition = literalValue(filter) === true ? "" : ` if ${replaceItem(filter, "item").source}`;
    return {
      source: `${hcl("list")`[for item in ${loop.items} : ${item}`.source}${condition}]`,
      type: "list",
      element: value.type,
    };
  }

  dependsOnItem(expr: Expr | undefined): boolean {
    return dependsOnItem(expr);
  }

  findFile(name: Expr): ReturnType<ModuleTask["findFile"]> {
    return findFile(this.scope, name, this.itemFilter);
  }

  findTemplate(name: Expr): Settings {
    return findTemplate(this.scope, name, this.itemFilter, (difference) => this.differ(difference));
  }

  differ(name: DifferenceName, detail?: string): void {
    this.differences.push([name, detail]);
  }

  manual(reason: string): never {
    return abandon(reason);
  }
}

/** @module Walks through a list of tasks, and follows its blocks, includes and roles. */

import { dirname } from "node:path";
import { literal, literalValue, object, template } from "../expression/expr.ts";
import { equals, not, or } from "../expression/logic.ts";
import { changePlaceholder, dependsOnChange, dependsOnItem } from "../expression/placeholders.ts";
import { type Assignment, enterFrame, type Frame, getOwner, type Layer } from "../frame.ts";
import { abandon, attempt, MigrationError } from "../migration-error.ts";
import type { Role } from "../project/role.ts";
import { isBlock, parseTask, type Task, taskKeywords } from "../project/task.ts";
import {
  getComments,
  getEntries,
  getScalar,
  isConstant,
  listItems,
  locate,
  scalarAt,
  type YamlEntries,
  type YamlNode,
} from "../project/yaml-node.ts";
import {
  addAssertion,
  addManualTask,
  nameTask,
  notifyHandlers,
  resolveNotifications,
} from "../steps/add-member.ts";
import { copyKeywords, enterManualTask } from "../steps/copy-keywords.ts";
import { getResultName, listUsedResults } from "../steps/results.ts";
import { translateModuleTask } from "../steps/translate-module-task.ts";
import { bind, undefinedBinding } from "../variables/binding.ts";
import { evaluateConstant } from "../variables/constant-values.ts";
import { requireValue } from "../variables/convert-value.ts";
import { createScope } from "../variables/variable-scope.ts";
import { translateIncludeVars, translateSetFact } from "./assignments.ts";
import { announceImports, callRole } from "./call-role.ts";
import {
  computeNamedRunCondition,
  computeRunCondition,
  convertFlag,
  isNeverRun,
  skippedResult,
  testsCheckMode,
} from "./conditions.ts";
import { countTask } from "./count-task.ts";
import { describeValue, flushHandlers } from "./handlers.ts";
import { expandLoop, findLoopKeyword, getLoopVariable } from "./loops.ts";
import { assignManualValues, listGatheredFacts } from "./manual-values.ts";
import { markTasks, taskIncludes } from "./mark-tasks.ts";
import { addModuleDefaults } from "./module-defaults.ts";
import { findFirstFoundTerms, selectFile, testSelection } from "./select-file.ts";
import { findOptInName, selectsOtherSteps } from "./tags.ts";

const maximumDepth = 30;

/** Adds the steps for a list of tasks to the frame's circuit. A task that cannot be translated becomes a manual one. */
export function translateTasks(frame: Frame, nodes: readonly YamlNode[]): void {
  for (const node of nodes) {
    const { pendingComments, members } = frame.body.unit;
    const kept = pendingComments.length;
    const header = isBlock(node) ? getEntries(node).get("block")!.line : node.endLine;
    const comments = getComments(node.source, node.previousLine + 1, header);
    pendingComments.push(...comments);
    const count = members.length;
    const error = attempt(() => translateNode(frame, node));
    if (error === "left out") pendingComments.length = kept;
    if (!(error instanceof MigrationError)) continue;
    // The original text of a manual task includes the comments inside it.
    if (members.length === count)
      pendingComments.splice(
        kept,
        Infinity,
        ...getComments(node.source, node.previousLine + 1, node.line - 1),
      );
    abandonTask(frame, node, error.message);
  }
}

function abandonTask(frame: Frame, node: YamlNode, reason: string): void {
  const task = attempt(() => parseTask(node));
  const inner = enterManualTask(frame, node);
  // The marker has no loop, so no keyword can use an item.
  const items = task instanceof MigrationError || !findLoopKeyword(task) ? [] : [getLoopVariable(task)];
  const parameters = [rejectVariables(items, () => ""), ...inner.parameters];
  const member = addManualTask(frame, node, reason, (marker) =>
    copyKeywords({ ...inner, parameters }, marker),
  );
  for (const part of markTasks(frame, [node], "manual", `It is part of the manual task at ${locate(node)}.`))
    frame.body.facts.unshift(assignManualValues(frame, part, member));
  if (task instanceof MigrationError) return;
  attempt(() =>
    notifyHandlers(
      frame,
      resolveNotifications(frame, task.keywords.get("notify"), () => undefined),
      frame.notifiers ?? [member],
    ),
  );
  const result = getResultName(task);
  const isOnlyChange = listUsedResults(frame, task).every((one) => one === "changed");
  const changed = changePlaceholder(frame.body.changes.push(frame.notifiers ?? [member]) - 1);
  if (result && isOnlyChange)
    frame.body.facts.unshift(
      new Map([[result, () => ({ ...bind(object({ changed })), ran: literal(true) })]]),
    );
}

function translateNode(outer: Frame, node: YamlNode): "left out" | undefined {
  const { run, body } = outer;
  countTask(outer, node, outer.depth > maximumDepth);
  if (outer.depth > maximumDepth) abandon("The includes are nested too deeply.");
  if (isBlock(node)) return translateBlock(outer, node);
  const task = parseTask(node);
  const frame = enterFrame(outer, resolveTags(outer, task.keywords));
  // The condition may test whether the task's own fact has been gathered.
  const [fact] = listGatheredFacts(task);
  if (fact) body.facts.push(new Map([[fact, () => undefinedBinding]]));
  if (isNeverRun(frame, findLoopKeyword(task) && getLoopVariable(task))) {
    markTasks(frame, [node], "left out", "Its condition is never true on these hosts.");
    const name = getResultName(task);
    if (name) body.facts.unshift(new Map([[name, () => skippedResult]]));
    return "left out";
  }
  const invalid = run.decisions.invalid.get(node);
  if (invalid) abandon(invalid);
  const control = taskIncludes.has(task.module) ? includeTasks : controlTasks.get(task.module);
  if (control === undefined) return void translateModuleTask(frame, addModuleDefaults(frame, task));
  checkControlKeywords(frame, task);
  const optIn = findOptInName(frame);
  const count = body.unit.members.length;
  control(frame, task, outer);
  run.outcomes.record(node, getOwner(frame), "translated");
  if (/^include_(tasks|role)$/.test(task.module) && selectsOtherSteps(frame, body.unit.members.slice(count)))
    run.outcomes.differ(node, "include-tags");
  if (optIn) run.outcomes.differ(node, "never-tag", `It is ${optIn}.`);
  const result = getResultName(task);
  if (result)
    body.facts.unshift(rejectVariables([result], () => `The result of ${task.module} has no equivalent.`));
  for (const [name, detail] of frame.differences) run.outcomes.differ(node, name, detail);
  return undefined;
}

/** Replaces the computed tags that are constant with their values. */
function resolveTags(outer: Frame, keywords: YamlEntries): YamlEntries {
  const tags = keywords.get("tags");
  if (tags === undefined || isConstant(tags)) return keywords;
  const frame = enterFrame(outer, keywords);
  const known = attempt(() => evaluateConstant(frame, requireValue(createScope(frame, false), tags).value));
  return known && !(known instanceof MigrationError)
    ? new Map(keywords).set("tags", scalarAt(tags, String(known)))
    : keywords;
}

/** Rejects the keywords that would have no effect, because the task does not become a step. */
function checkControlKeywords(frame: Frame, { module, keywords }: Task): void {
  if (literalValue(convertFlag(frame, "delegate_facts")) !== false)
    abandon("delegate_facts has no equivalent. Read circuit.NAME.hosts instead.");
  const keyword = ["failed_when", "changed_when"].find(
    (name) => keywords.has(name) && getScalar(keywords.get(name)) !== false,
  );
  if (keyword) abandon(`${keyword} has no translation for ${module}. Move the condition to a step.`);
}

/** Returns a layer whose variables make each task manual that uses them. */
const rejectVariables = (names: readonly string[], explain: (name: string) => string): Layer =>
  new Map(names.map((name) => [name, () => abandon(explain(name))]));

/** Returns a layer for a role that only some hosts import. Its variables exist only on those hosts. */
function rejectOutsideRole(role: Role): Layer {
  const reject =
    (name: string): Assignment =>
    ({ frame }, next) =>
      frame.roles.includes(role)
        ? next()
        : abandon(`It uses ${name}, which the role ${role.name} defines only if a conditional include runs.`);
  return new Map([...role.vars.keys(), ...role.defaults.keys()].map((name) => [name, reject(name)]));
}

/**
 * Translates `rescue` and `always` in a procedure. The steps after the block run only if `rescue` has not run, so its
 * assignments and its `meta` tasks must not affect them.
 */
function translateCleanup(outer: Frame, rescue: readonly YamlNode[], always: readonly YamlNode[]): void {
  const frame = { ...outer, differences: [...outer.differences, ["cleanup-at-end"] as const] };
  const { facts, included, continues } = frame.body;
  const body = { ...frame.body, facts: [...facts], included: [...included], continues: [...continues] };
  translateTasks({ ...frame, body, section: "on_error" }, rescue);
  const assigned = [...body.facts, ...body.included]
    .filter((layer) => !facts.includes(layer) && !included.includes(layer))
    .flatMap((layer) => [...layer.keys()]);
  const rejected = rejectVariables(
    assigned,
    (name) => `It uses ${name}, which is set only after an error. Move that case to an on_error step.`,
  );
  translateTasks({ ...frame, parameters: [...frame.parameters, rejected], section: "finally" }, always);
}

/** Checks whether the tasks of a `rescue` only collect information about the error, and then fail. */
function reportsAndFails(rescue: readonly YamlNode[]): boolean {
  const tasks = rescue.map((node) => attempt(() => parseTask(node)));
  const isReport = (task: Task | MigrationError) =>
    !(task instanceof MigrationError) &&
    (/^(fail|debug|set_fact|stat|slurp)$/.test(task.module) ||
      getScalar(task.keywords.get("changed_when")) === false);
  return (
    tasks.every(isReport) && tasks.some((task) => !(task instanceof MigrationError) && task.module === "fail")
  );
}

function translateBlock(outer: Frame, node: YamlNode): undefined {
  const entries = getEntries(node);
  const unknown = [...entries.keys()].find(
    (name) => !taskKeywords.has(name) && !["block", "rescue", "always"].includes(name),
  );
  if (unknown) abandon(`The block has the unknown keyword ${unknown}.`);
  const frame = enterFrame(outer, resolveTags(outer, entries));
  const [block = [], rescue = [], always = []] = ["block", "rescue", "always"].map((name) =>
    listItems(entries.get(name)),
  );
  translateTasks(frame, block);
  if (isNeverRun(frame, undefined)) return void translateTasks(frame, [...rescue, ...always]);
  if (frame.body.unit.type === "procedure" && frame.section === "step")
    return void translateCleanup(frame, rescue, always);
  const isReport = reportsAndFails(rescue);
  for (const one of rescue) {
    if (!isReport)
      abandonTask(
        frame,
        one,
        "A circuit has no rescue. Use ignore_errors on the steps of the block, or make the play a procedure.",
      );
    else frame.run.outcomes.record(one, getOwner(frame), "translated");
    frame.run.outcomes.differ(
      one,
      "error-handling",
      "The error of the failed step is reported instead of this task's.",
    );
  }
  return void translateTasks({ ...frame, differences: [...frame.differences, ["error-handling"]] }, always);
}

/**
 * Returns the frames in which the contents of an include or import run, one for each item of its loop. An import passes
 * on its keywords. An include evaluates its condition once, and passes on only the keywords in `apply`. With
 * `run_once`, only the first host includes the tasks.
 */
function enterInclude(frame: Frame, task: Task, outer: Frame, ignoresLoop: boolean): readonly Frame[] {
  const isStatic = !task.module.startsWith("include_");
  const loop = ignoresLoop ? undefined : expandLoop(frame, task);
  if (loop && !loop.unrolled && !loop.general) abandon("The include has a computed loop inside another one.");
  return (loop ? (loop.unrolled ?? [loop.general!]) : [frame]).map((one) => {
    const own: YamlEntries = new Map(
      [...task.keywords].filter(([name]) =>
        isStatic ? !/^(register|until|retries|listen)$/.test(name) : name === "run_once",
      ),
    );
    const applied = getEntries(task.parameters.get("apply"));
    const inner: Frame = {
      ...one,
      vars: isStatic ? one.vars : outer.vars,
      parameters: isStatic ? one.parameters : [getEntries(task.keywords.get("vars")), ...one.parameters],
      conditions: isStatic ? one.conditions : [computeNamedRunCondition(one, nameTask(task.node))],
      testsCheckMode: isStatic ? one.testsCheckMode === true : testsCheckMode(one),
      keywords: [own, ...outer.keywords],
      differences:
        one.loop === outer.loop
          ? one.differences
          : [
              ...one.differences,
              ["loop-order", "Each task runs for all items of the include before the next task starts."],
            ],
      depth: one.depth + 1,
    };
    return enterFrame(inner, applied);
  });
}

function includeTasks(frame: Frame, task: Task, outer: Frame): void {
  const { parameters } = task;
  const name = parameters.get("file") ?? parameters.get("_raw_params") ?? abandon("The task names no file.");
  const variables = new Map(
    [...parameters].filter(([key]) => !["file", "_raw_params", "apply"].includes(key)),
  );
  const terms = findFirstFoundTerms(frame, task, name);
  for (const inner of enterInclude(frame, task, outer, terms !== undefined)) {
    const found = selectFile(inner, "tasks", terms ?? name);
    const isFixed = literalValue(found.name) !== undefined;
    const selection = {
      ...found,
      name: isFixed ? found.name : frame.body.unit.defineLocal("tasks_file", found.name),
    };
    if (selection.candidates.size === 0 && !selection.isOptional)
      abandon("The included file was not found inside the project.");
    const exists =
      selection.isOptional || selection.isCertain
        ? literal(true)
        : or(not(computeRunCondition(inner)), testSelection(selection));
    if (dependsOnItem(exists) || dependsOnChange(exists))
      abandon("The name of the included file depends on a loop or on a change.");
    addAssertion(inner, task.node, exists, template("There is no file of tasks named ", selection.name, "."));
    for (const [one, path] of selection.candidates) {
      // A computed name often also matches the file that contains the include.
      if (!selection.isCertain && frame.run.project.files.name(path) === task.node.source.name) continue;
      const conditions = [...inner.conditions, equals(selection.name, one)];
      const file = {
        ...inner,
        conditions,
        directory: dirname(path),
        parameters: [variables, ...inner.parameters],
      };
      const tasks = listItems(frame.run.project.files.readYaml(path));
      const known = new Set(frame.play.roles);
      if (task.module === "include_tasks") announceImports(file, tasks);
      translateTasks(file, tasks);
      const imported = frame.play.roles.filter((role) => !known.has(role));
      if (imported.length > 0 && literalValue(computeRunCondition(file)) !== true)
        frame.body.included.push(...imported.map(rejectOutsideRole));
    }
  }
}

function includeRole(frame: Frame, task: Task, outer: Frame): void {
  const unknown = [...task.parameters.keys()].find(
    (name) =>
      !["name", "role", "tasks_from", "apply", "public", "allow_duplicates", "rolespec_validate"].includes(
        name,
      ),
  );
  if (unknown) abandon(`The parameter ${unknown} of ${task.module} has no translation.`);
  const duplicates = convertFlag({ ...frame, keywords: [task.parameters] }, "allow_duplicates");
  const allowsDuplicates = !task.parameters.has("allow_duplicates") || literalValue(duplicates) === true;
  const loop = findLoopKeyword(task);
  if (!allowsDuplicates && (loop || literalValue(duplicates) === undefined))
    abandon("allow_duplicates is computed, or is false in a loop. Call the role's module only once.");
  const vars = task.keywords.get("vars");
  for (const inner of enterInclude(frame, task, outer, false)) {
    const [name, entry = "main"] = [
      task.parameters.get("name") ?? task.parameters.get("role"),
      task.parameters.get("tasks_from"),
    ].map(
      (node) =>
        node &&
        String(
          evaluateConstant(inner, requireValue(createScope(inner, false), node, true).value) ??
            abandon("The name of the role or of its file is computed."),
        ),
    );
    const isPublic = task.module === "import_role" || getScalar(task.parameters.get("public")) === true;
    callRole(
      inner,
      {
        node: task.node,
        name: name ?? abandon("The task names no role."),
        entry,
        isPublic,
        include: {
          identity: [task.parameters.has("tasks_from") && entry, vars && describeValue(vars), loop].join(),
          allowsDuplicates,
        },
      },
      translateTasks,
    );
  }
}

function translateMeta(frame: Frame, task: Task): void {
  const action = String(getScalar(task.parameters.get("_raw_params")));
  const { outcomes } = frame.run;
  const guard = computeRunCondition(frame);
  const differ = (...difference: [Parameters<typeof outcomes.differ>[1], string?]) => {
    outcomes.record(task.node, getOwner(frame), "translated");
    outcomes.differ(task.node, ...difference);
  };
  if (action === "flush_handlers") {
    if (literalValue(guard) !== true && task.keywords.has("when"))
      differ("ignored-keyword", "It is when. The handlers always run at this point.");
    flushHandlers(frame, translateTasks);
  } else if (/^end_(host|play|role|batch)$/.test(action)) {
    if (
      dependsOnItem(guard) ||
      dependsOnChange(guard) ||
      (action === "end_role" && frame.body.role !== frame.roles[0])
    )
      abandon(`meta: ${action} cannot be translated here. Add the opposite condition to the later steps.`);
    if (action !== "end_role") differ("end-of-play");
    frame.body.continues.push({
      condition: frame.body.unit.defineLocal("continues", not(guard)),
      skipsHandlers: action !== "end_role",
    });
  } else if (/^(reset_connection|clear_facts)$/.test(action)) differ("facts-not-refreshed");
  else if (action !== "noop") abandon(`meta: ${action} has no equivalent.`);
}

/** The modules that control the play instead of acting on a host. `outer` is the frame around the task. */
const controlTasks: ReadonlyMap<string, (frame: Frame, task: Task, outer: Frame) => void> = new Map([
  ["set_fact", translateSetFact],
  ["include_vars", translateIncludeVars],
  ["include_role", includeRole],
  ["import_role", includeRole],
  ["meta", translateMeta],
]);

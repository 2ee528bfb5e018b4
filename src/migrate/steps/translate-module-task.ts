/** @module Translates a task that calls a module into steps, or into handlers if it runs only after a change. */

import { type Expr, literal, literalValue, reference, toExpr } from "../expression/expr.ts";
import { and, conjuncts, not, or } from "../expression/logic.ts";
import { dependsOnChange, dependsOnItem, readChanges, replaceItem } from "../expression/placeholders.ts";
import { type Assignment, type Frame, findKeyword, getOwner } from "../frame.ts";
import { abandon, attempt, MigrationError } from "../migration-error.ts";
import { dropRemainingParameters, listUntranslated } from "../modules/ignorable-parameters.ts";
import type { StepDraft } from "../modules/module-translator.ts";
import { moduleTranslators } from "../modules/module-translators.ts";
import { restrict } from "../modules/parameters/choices.ts";
import { listMemberValues } from "../output/print-directory.ts";
import { claimName, type Member, toIdentifier } from "../output/unit.ts";
import type { Task } from "../project/task.ts";
import { getScalar, type YamlNode } from "../project/yaml-node.ts";
import { computeRunCondition, convertFlag } from "../tasks/conditions.ts";
import { expandLoop, getLoopVariable } from "../tasks/loops.ts";
import { findOptInName, sharesTags } from "../tasks/tags.ts";
import { bind, choose } from "../variables/binding.ts";
import { evaluateConstant, foldCondition } from "../variables/constant-values.ts";
import { requireValue } from "../variables/convert-value.ts";
import { usesVariables } from "../variables/secret-values.ts";
import { createScope } from "../variables/variable-scope.ts";
import { addAssertion, addMember, nameTask, notifyHandlers, resolveNotifications } from "./add-member.ts";
import { relaxLoopQueries } from "./build-for-each.ts";
import { buildHandler, buildStep, isServiceAction, toAction } from "./build-member.ts";
import { checkParent, recordDirectories } from "./check-parent.ts";
import { clearLinkPath } from "./clear-link-path.ts";
import { applyKeywords, findFailureCondition, getConstantCondition } from "./command-settings.ts";
import { controlModules } from "./control-modules.ts";
import { joinLateLoop } from "./join-late-loop.ts";
import { listOverriddenVariables } from "./login.ts";
import { nameStep } from "./name-step.ts";
import { reconcileRemovals } from "./reconcile-removals.ts";
import { resolveConflicts } from "./resolve-conflicts.ts";
import { type BuiltStep, bindResult, getResultName, readKinds } from "./results.ts";
import { checkKeywords } from "./step-keywords.ts";
import { TaskContext } from "./task-context.ts";
import { testResult } from "./test-result.ts";

/** A task, or one item of its loop, with the drafts of its steps. */
interface DraftedTask {
  readonly context: TaskContext;
  readonly drafts: readonly StepDraft[];
  readonly suffix?: string;
}

/** The number of items up to which a loop whose order matters becomes one step for each item. */
const maximumOrderedSteps = 12;

const signal: StepDraft = { kind: "command", settings: { run: "true" } };

function draftTask(frame: Frame, task: Task): DraftedTask {
  const context = new TaskContext(frame, task, computeRunCondition(frame));
  const optIn = findOptInName(frame);
  if (optIn) context.differ("never-tag", `It is ${optIn}.`);
  if (literalValue(context.guard) === false) return { context, drafts: [] };
  checkKeywords(context);
  const translate = controlModules.get(task.module) ?? moduleTranslators.get(task.module)?.translate;
  if (translate === undefined)
    abandon(`The module ${task.module} has no translation. Use a command step, or a custom step.`);
  const drafts = translate(context).map((draft) =>
    applyKeywords(context, draft.when ? { ...draft, when: foldCondition(frame, draft.when) } : draft),
  );
  // Roles pass on many optional parameters that a project never sets.
  for (const name of listUntranslated(context))
    if (/\(omit\b[^()]*\)\s*\}\}$/.test(String(getScalar(task.parameters.get(name)))))
      restrict(context, name, context.take(name), []);
  dropRemainingParameters(context);
  for (const variable of drafts.some(({ kind }) => kind !== "assert") ? listOverriddenVariables(frame) : [])
    context.differ("login-precedence", `It is ${variable}.`);
  // A task such as debug can exist only to notify handlers.
  const isSignal =
    drafts.length === 0 &&
    findKeyword(frame, "notify") !== undefined &&
    getConstantCondition(context, "changed_when") === true;
  return {
    context,
    drafts: isSignal ? [signal] : drafts.flatMap((one) => [...checkParent(context, one), one]),
  };
}

/** Drafts a task once, or once for each item of its loop if a loop cannot express it. */
function draftLoop(frame: Frame, task: Task): readonly DraftedTask[] {
  const loop = expandLoop(frame, task);
  if (loop === undefined) return [draftTask(frame, task)];
  const { general, unrolled, defined } = loop;
  const whole = attempt(() =>
    draftTask(
      general ?? abandon("The task has a computed loop inside another one. Combine both lists in for_each."),
      task,
    ),
  );
  const failed = whole instanceof MigrationError;
  if (!failed) whole.context.needs.push(defined);
  const isOrdered =
    !failed &&
    !whole.context.isCollected &&
    whole.drafts.some((draft) => draft.isOrdered) &&
    unrolled !== undefined &&
    unrolled.length <= maximumOrderedSteps;
  if (
    unrolled === undefined ||
    !(failed || isOrdered || unrolled.length === 0) ||
    (!failed && whole.context.usedResults.some((one) => one.startsWith("results")))
  ) {
    if (failed) throw whole;
    return [joinLateLoop(frame, whole.context, whole.drafts) ?? whole];
  }
  const labels = unrolled.map((one) => {
    const { value } = createScope(one, false).lookup(getLoopVariable(task));
    const scalars = (value.shape?.kind === "object" ? [...value.shape.entries.values()] : [value]).map(
      literalValue,
    );
    return toIdentifier(
      String(scalars.find((text) => typeof text === "string" && text.length <= 40) ?? ""),
      "",
    );
  });
  const isLabelled = !labels.includes("") && new Set(labels).size === labels.length;
  return dropRepeatedDrafts(
    unrolled.map((one, at) => ({
      ...draftTask(one, task),
      suffix: isLabelled ? labels[at]! : String(at + 1),
    })),
  );
}

/** Keeps only the last of the identical `permissions` steps that the items of a loop have. */
function dropRepeatedDrafts(items: readonly DraftedTask[]): readonly DraftedTask[] {
  const describe = ({ context }: DraftedTask, { settings, when }: StepDraft) =>
    [and(context.guard, when), ...Object.values(settings)].map((one) => toExpr(one ?? null).source).join();
  const last = new Map(items.flatMap((item) => item.drafts.map((draft) => [describe(item, draft), draft])));
  return items.map((item) => ({
    ...item,
    drafts: item.drafts.filter(
      (draft) => draft.kind !== "permissions" || last.get(describe(item, draft)) === draft,
    ),
  }));
}

interface PlacedStep extends BuiltStep {
  readonly context: TaskContext;
  /** The steps that notify the member, if it is a handler. */
  readonly sources: readonly Member[];
}

/** Returns the condition of a task without `RESULT.changed`, and the steps whose changes that stands for. */
function separateChanges({ guard, frame }: TaskContext): {
  readonly rest: Expr;
  readonly sources: readonly Member[] | undefined;
} {
  const [test, ...others] = conjuncts(guard).filter(dependsOnChange);
  const ids = test && readChanges(test);
  if (test && (ids === undefined || others.length > 0))
    abandon("The condition combines RESULT.changed with other tests in a way that a handler cannot express.");
  return {
    rest: and(...conjuncts(guard).filter((one) => one !== test)),
    sources: ids ? ids.flatMap((id) => frame.body.changes[id]!) : frame.notifiers,
  };
}

/** Refers to a step of the same task, and in a loop to its instance for the same item. */
const referToInstance = ({ name, options }: Member): Expr =>
  reference(`step.${name}${options.has("for_each") ? "[each.key]" : ""}`);

/** Places a reboot that follows changes. A new step always runs, so it is skipped while all its sources are. */
function placeReboot(
  context: TaskContext,
  draft: StepDraft,
  name: string,
  guard: Expr,
  sources: readonly Member[],
): PlacedStep {
  if (context.inProcedure || context.frame.loop || sources.some(({ type }) => type !== "step"))
    abandon("The task reboots the host only after a change. Write a reboot step with triggers in a circuit.");
  context.differ("reboot-handler");
  const applies = sources.map((source) =>
    source.options.has("for_each")
      ? reference(`anytrue([for one in step.${source.name} : one.skipped != true])`, "bool")
      : source.when,
  );
  const member = buildStep(context, draft, name, and(guard, or(...applies)), sources);
  return { context, draft, sources: [], member };
}

function placeDraft(context: TaskContext, draft: StepDraft, name: string): PlacedStep {
  const { frame } = context;
  const { unit } = frame.body;
  const { rest, sources: changes } = separateChanges(context);
  if (changes && frame.section !== "step")
    abandon("A task in rescue or always cannot depend on a change. Use another condition.");
  const earlier = unit.members.filter(
    ({ type, kind }) => (type === "step" || type === "module") && !readKinds.has(kind) && kind !== "wait_for",
  );
  const isRepeated =
    changes === undefined && isServiceAction(draft) && !context.inProcedure && earlier.length > 0;
  if (isRepeated) context.differ("restart-on-change");
  const sources = isRepeated ? earlier : changes;
  const needsResult = context.usedResults.some((one) => !/^(changed|skipped)$/.test(one));
  const action =
    sources && frame.section === "step" && !(needsResult && draft.kind === "command")
      ? toAction(context, draft)
      : undefined;
  if (changes && !(action && frame.notifiers) && !sharesTags(frame, changes)) context.differ("handler-tags");
  if (action && frame.notifiers === undefined && action.kind !== draft.kind && !isServiceAction(draft))
    context.differ("unplanned-change");
  if (action) return { context, draft, sources: sources!, member: buildHandler(context, action, name, rest) };
  const step = isServiceAction(draft) ? { ...draft, kind: "command", settings: { run: draft.shell } } : draft;
  const triggers = sources && step.kind === "command" ? sources.filter(({ type }) => type === "step") : [];
  if (sources && step.kind === "reboot") return placeReboot(context, draft, name, rest, sources);
  if (sources && step.kind !== "command" && !readKinds.has(step.kind)) {
    if (
      step.kind === "absent" ||
      literalValue(toExpr(step.settings.state ?? null)) === "absent" ||
      step.settings.running === false
    )
      abandon("The task removes or stops something only after a change. Write a handler with a command.");
    context.differ("always-enforced");
  }
  if (triggers.length > 0)
    context.differ("handler-selection", "It is a step with triggers, which also runs in the first apply.");
  const isGuarded =
    ["creates", "unless"].some((key) => step.settings[key] !== undefined) ||
    unit.listUsedSteps(rest).some(({ kind }) => readKinds.has(kind));
  if (step.kind === "command" && !sources && !isGuarded && !context.inProcedure) context.differ("runs-once");
  return { context, draft, sources: [], member: buildStep(context, step, name, rest, triggers) };
}

/** Checks whether a task has a loop that may run for no item. */
function mayHaveNoItems({ frame, guard }: TaskContext): boolean {
  if (frame.loop === undefined) return false;
  const source = `[for item in ${frame.loop.items.source} : true if ${replaceItem(guard, "item").source}]`;
  const selected = evaluateConstant(frame, { source, type: "list" });
  return !Array.isArray(selected) || selected.length === 0;
}

/** Makes the variables required that an unconditional task needs. */
function requireInputs(context: TaskContext): void {
  const { frame, guard, needs } = context;
  const isAlways = conjuncts(guard).every(dependsOnItem) && frame.notifiers === undefined;
  for (const need of isAlways ? conjuncts(and(...(mayHaveNoItems(context) ? needs.slice(-1) : needs))) : []) {
    const input = [...frame.body.unit.inputs.values()].find(
      ({ name }) => need.source === `(var.${name}) != (null)`,
    );
    if (input) input.isRequired = true;
  }
}

/** Builds the members for the drafts of a task, and adds their names to `names`. */
function placeDrafts(drafted: readonly DraftedTask[], names: Set<string>): readonly PlacedStep[] {
  const placed: PlacedStep[] = [];
  for (const { context, drafts, suffix } of drafted)
    for (const draft of drafts.filter(({ when }) => literalValue(when) !== false)) {
      const name = claimName(names, nameStep(context, draft, suffix, names));
      const source = placed.findLast(
        (one) => draft.readSuffix === undefined || one.draft.suffix === draft.readSuffix,
      );
      const read = draft.whenRead?.(referToInstance(source!.member));
      placed.push(placeDraft(context, read ? { ...draft, when: and(draft.when, read) } : draft, name));
    }
  return placed;
}

/** Builds a step that makes a change if the `changed_when` of a read is true. */
function placeSignal(context: TaskContext, names: Set<string>, change: Expr): PlacedStep {
  const name = claimName(names, `${nameTask(context.task.node)}_changed`);
  return { context, draft: signal, sources: [], member: buildStep(context, signal, name, change, []) };
}

/** Rejects a task with `ignore_errors` if its result would lack a failure that later tasks test. */
function checkIgnoredFailure(context: TaskContext): void {
  if (
    context.usedResults.includes("failed") &&
    context.task.keywords.has("failed_when") &&
    getConstantCondition(context, "failed_when") !== false
  )
    abandon(
      "Later tasks test a failure that failed_when defines and ignore_errors hides. Put the condition of failed_when into their when.",
    );
}

/** Records the status and the differences of a task, and asserts the requirements that no step checks. */
function recordOutcome(
  frame: Frame,
  task: Task,
  drafted: readonly DraftedTask[],
  placed: readonly PlacedStep[],
): void {
  const { run } = frame;
  const outcome =
    drafted.some(({ context }) => literalValue(context.guard) !== false) || drafted.length === 0
      ? "translated"
      : "left out";
  run.outcomes.record(
    task.node,
    getOwner(frame),
    outcome,
    outcome === "left out" ? "Its condition is never true." : undefined,
  );
  for (const { context } of drafted) {
    requireInputs(context);
    for (const [name, detail] of outcome === "left out" ? [] : context.differences)
      run.outcomes.differ(task.node, name, detail);
    const isUnchecked = !placed.some((one) => one.context === context && one.member.type !== "handler");
    for (const [message, condition] of isUnchecked ? context.requirements : [])
      if (!dependsOnItem(and(condition, context.guard)))
        addAssertion(
          frame,
          task.node,
          or(not(separateChanges(context).rest), condition),
          literal(message),
          `check_${nameTask(task.node)}`,
        );
  }
}

function addPlacedStep(frame: Frame, task: Task, one: PlacedStep): PlacedStep {
  const { run } = frame;
  const member = addMember(frame, one.member, getOwner(frame));
  for (const source of one.sources) source.notify.add(member.name);
  clearLinkPath(one.context, one.draft, member);
  resolveConflicts(frame, member);
  reconcileRemovals(one.context, one.draft, member);
  recordDirectories(one.context, one.draft);
  relaxLoopQueries(frame, member.options.get("for_each"));
  for (const name of run.decisions.supplied)
    if (listMemberValues(member).some((value) => usesVariables(frame, value, new Set([name]))))
      run.outcomes.differ(task.node, "value-required", `It uses var.${name}.`);
  return { ...one, member };
}

/** Reports the cases in which handlers and later tasks see other changes than in Ansible. */
function reportChangeDifferences({ run }: Frame, task: Task, changing: readonly PlacedStep[]): void {
  if (
    changing.some(
      ({ member, draft }) =>
        member.type === "handler" &&
        (literalValue(member.when) !== true || (draft.kind !== "command" && !isServiceAction(draft))),
    )
  )
    run.outcomes.differ(
      task.node,
      "handler-selection",
      "The tasks that depend on its change run whenever it is notified.",
    );
  if (
    task.keywords.has("changed_when") &&
    changing.some(({ member }) => member.kind !== "command" && member.type !== "handler")
  )
    run.outcomes.differ(
      task.node,
      "ignored-keyword",
      "It is changed_when. The handlers run when the step makes a change.",
    );
}

/**
 * Returns the variables that the module of a task sets.
 *
 * @param ran the condition under which the task runs
 */
function assignFacts(steps: readonly PlacedStep[], ran: Expr, isLooped: boolean): Map<string, Assignment> {
  const assigned = new Map<string, Assignment>();
  for (const { member, draft } of steps)
    for (const [name, value] of Object.entries(draft.facts?.(reference(`step.${member.name}`)) ?? {})) {
      const assign: Assignment = isLooped
        ? () => abandon(`${name} is set in a loop.`)
        : (_, next) =>
            literalValue(ran) === true
              ? bind(value)
              : choose(ran, bind(value), name.includes(".") ? bind(literal(null)) : next());
      assigned
        .set(name, assign)
        .set(`ansible_facts.${name}`, isLooped ? assign : () => ({ value, defined: ran }));
    }
  return assigned;
}

/** @throws MigrationError if the task is manual. The circuit then has no new members. */
export function translateModuleTask(frame: Frame, task: Task): void {
  const { body } = frame;
  const drafted = draftLoop(frame, task);
  const names = new Set(body.unit.memberNames);
  const placed = placeDrafts(drafted, names);
  const evaluate = (node: Task["node"]) =>
    evaluateConstant(frame, requireValue(createScope(frame, false), node).value);
  const handlers = resolveNotifications(frame, findKeyword(frame, "notify"), evaluate);
  const [first] = drafted;
  const isLooped = drafted.length !== 1 || first!.context.hasLoop;
  const failedWhen = first && findFailureCondition(first.context);
  const ignoresErrors = convertFlag(frame, "ignore_errors");
  const mayIgnoreErrors = literalValue(ignoresErrors) !== false;
  if (mayIgnoreErrors && first) checkIgnoredFailure(first.context);
  const resultName = getResultName(task);
  const changedWhen = first && getConstantCondition(first.context, "changed_when");
  const isObserved = handlers.length > 0 || resultName !== undefined;
  const reportsChange =
    isObserved &&
    changedWhen !== false &&
    task.keywords.has("changed_when") &&
    placed.every(({ member }) => readKinds.has(member.kind));
  if ((reportsChange && isLooped) || ((failedWhen || reportsChange) && first!.context.isHandler))
    abandon("failed_when and changed_when cannot be translated for this loop or handler.");
  const ran = or(...drafted.map(({ context }) => separateChanges(context).rest));
  const test = (conditions: YamlNode) =>
    or(
      ...drafted.map(({ context }) => {
        const own = placed.filter((one) => one.context === context);
        return testResult(context, own, separateChanges(context).rest, conditions);
      }),
    );
  const failure = failedWhen && test(failedWhen);
  const change = reportsChange ? test(task.keywords.get("changed_when")!) : undefined;
  const extra = change ? [placeSignal(first!.context, names, change)] : [];

  recordOutcome(frame, task, drafted, placed);
  const steps = [...placed, ...extra].map((one) => addPlacedStep(frame, task, one));
  const changing = steps.filter(
    ({ member, draft }) => !draft.isAuxiliary && !readKinds.has(member.kind) && changedWhen !== false,
  );
  const changes = [
    ...new Set(changing.flatMap(({ member, sources }) => (member.type === "handler" ? sources : [member]))),
  ];
  notifyHandlers(frame, handlers, changes);
  if (isObserved) reportChangeDifferences(frame, task, changing);
  if (failure)
    addAssertion(
      frame,
      task.node,
      or(ignoresErrors, not(failure)),
      literal("The condition in failed_when is true."),
      `check_${nameTask(task.node)}`,
    );
  const assigned = assignFacts(
    steps,
    ran,
    isLooped && drafted.some(({ context }) => context.hasLoop || context.guard.source !== ran.source),
  );
  if (resultName) {
    const mayFail = mayIgnoreErrors && !task.keywords.has("failed_when");
    const own = drafted.length === 1 ? steps : [];
    const result = bindResult(first?.context.frame ?? frame, own, ran, changes, mayFail);
    assigned.set(resultName, () => result);
  }
  if (assigned.size > 0) body.facts.unshift(assigned);
}

/** @module Applies the keywords that affect the settings of a step, above all those of commands. */

import { escapeRegExp } from "../../lang/regexp/escape-regexp.ts";
import { kinds } from "../../resources/index.ts";
import {
  call,
  type Expr,
  hcl,
  index,
  list,
  literal,
  literalValue,
  object,
  reference,
  toExpr,
} from "../expression/expr.ts";
import { equals, not } from "../expression/logic.ts";
import { dependsOnItem } from "../expression/placeholders.ts";
import { findKeyword, withVariables } from "../frame.ts";
import { attempt, MigrationError } from "../migration-error.ts";
import type { StepDraft } from "../modules/module-translator.ts";
import { getScalar, listItems, type YamlNode } from "../project/yaml-node.ts";
import { convertFlag, convertKeyword, testsCheckMode } from "../tasks/conditions.ts";
import { evaluateConstant } from "../variables/constant-values.ts";
import { convertConditions } from "../variables/convert-value.ts";
import { isSecret } from "../variables/secret-values.ts";
import { createScope } from "../variables/variable-scope.ts";
import { getResultName, readKinds } from "./results.ts";
import { buildEnvironment } from "./step-keywords.ts";
import type { TaskContext } from "./task-context.ts";

const commandModules = new Set(["command", "shell", "raw", "script"]);

/** Returns the value of `changed_when` or `failed_when` if it is a constant, and otherwise undefined. */
export function getConstantCondition({ task }: TaskContext, name: string): boolean | undefined {
  const [only, ...others] = listItems(task.keywords.get(name)).map((node) =>
    String(getScalar(node)).toLowerCase(),
  );
  return others.length === 0 && (only === "true" || only === "false") ? only === "true" : undefined;
}

/** Checks whether the project reads the output or the exit status of a task. */
const usesOutput = ({ usedResults }: TaskContext): boolean =>
  usedResults.some((name) => /^(stdout|stderr|rc|failed|results)/.test(name));

/** Returns the exit statuses that `failed_when` accepts, or undefined if it depends on something else. */
function listSuccessCodes({ frame, task }: TaskContext): Expr | undefined {
  const [name, condition] = [getResultName(task), task.keywords.get("failed_when")];
  if (name === undefined || condition === undefined) return undefined;
  const rc = reference("code", "number");
  const scope = createScope(
    withVariables(frame, {
      [name]: {
        value: object({ rc, failed: not(equals(rc, 0)) }),
        defined: literal(true),
        ran: literal(true),
      },
    }),
    false,
  );
  const fails = attempt(() => convertConditions(scope, condition));
  if (fails instanceof MigrationError) return undefined;
  const codes = hcl("list")`[for code in range(256) : code if ${not(fails)}]`;
  const known = evaluateConstant(frame, codes);
  return !Array.isArray(known) ? undefined : known.length <= 8 ? list(known.map(Number)) : codes;
}

/** Returns the `failed_when` that needs an `assert` step, because no setting of the step expresses it. */
export function findFailureCondition(context: TaskContext): YamlNode | undefined {
  const { task } = context;
  const isExpressed =
    getConstantCondition(context, "failed_when") === false ||
    (commandModules.has(task.module) && listSuccessCodes(context) !== undefined);
  return isExpressed ? undefined : task.keywords.get("failed_when");
}

/** Returns a pattern for a `changed_when` of the form `'TEXT' in result.stdout`. */
function findChangePattern({ task }: TaskContext): Expr | undefined {
  const [only, ...others] = listItems(task.keywords.get("changed_when")).map((node) =>
    String(getScalar(node)).trim(),
  );
  const [, , text] =
    new RegExp(String.raw`^(["'])([^"'\\]+)\1 in ${getResultName(task)}\.stdout$`).exec(only ?? "") ?? [];
  return text === undefined || others.length > 0 ? undefined : literal(escapeRegExp(text));
}

/** Returns the settings that hold encrypted data although the state stores them. */
function listStoredSecrets({ frame }: TaskContext, { kind, settings }: StepDraft): readonly string[] {
  const attributes = kinds.get(`conn3x_${kind}`)?.schema.attributes;
  return Object.entries(settings).flatMap(([name, given]) => {
    const value = toExpr(given ?? null);
    if (value.type === "bool" || attributes?.[name]?.writeOnly) return [];
    const hasSecretItem = frame.loop && dependsOnItem(value) && isSecret(frame, frame.loop.items);
    return hasSecretItem || isSecret(frame, value) ? [name] : [];
  });
}

/** Makes the content of a `file` or `template` draft write-only. */
function withSecretContent(context: TaskContext, draft: StepDraft): StepDraft {
  // Setting Ansible's usual 0644 would also open up an existing file, whose mode Ansible keeps.
  if (draft.settings.mode === undefined) context.differ("secret-mode");
  if (draft.kind === "template") return { ...draft, settings: { ...draft.settings, secret: true } };
  const settings = Object.entries(draft.settings).map(([name, value]) => [
    name === "content" ? "secret_content" : name,
    value,
  ]);
  return { ...draft, settings: Object.fromEntries(settings) };
}

/** Returns a draft with the settings that the task's keywords require. A command that only reads becomes a query. */
export function applyKeywords(context: TaskContext, draft: StepDraft): StepDraft {
  const { frame, task } = context;
  const hidesLog = literalValue(convertFlag(frame, "no_log")) !== false;
  const holdsSecret =
    Object.values(draft.settings).some((value) => value !== undefined && isSecret(frame, toExpr(value))) ||
    (frame.loop !== undefined && isSecret(frame, frame.loop.items));
  const hasContent =
    draft.kind === "template" || (draft.kind === "file" && draft.settings.content !== undefined);
  if (hasContent && (hidesLog || holdsSecret)) return withSecretContent(context, draft);
  if (hidesLog && draft.kind === "read_file") {
    const result = (step: Expr) => ({
      ...draft.result!(step),
      content: { ...index(step, "sensitive_content_base64"), type: "string" as const },
    });
    return { ...draft, settings: { ...draft.settings, sensitive: true }, result };
  }
  if (hidesLog && !readKinds.has(draft.kind)) context.differ("visible-settings");
  const environment = buildEnvironment(frame, context.scope);
  const stored = listStoredSecrets(context, {
    ...draft,
    settings: { ...(draft.kind === "command" && { environment }), ...draft.settings },
  });
  if (stored.length > 0) context.differ("stored-secret", `It may be in ${stored.join(", ")}.`);
  if (draft.kind !== "command") {
    if (
      environment &&
      !/^(assert|stat|find|read_file|file|template|directory|link|absent|permissions|line|block|replace|ini|tree|service|user|group|cron)$/.test(
        draft.kind,
      )
    )
      context.differ("ignored-keyword", "It is environment.");
    return draft;
  }
  const { settings } = draft;
  const isOwn = commandModules.has(task.module);
  const neverChanges = getConstantCondition(context, "changed_when") === false;
  const runsInCheckMode = getScalar(findKeyword(frame, "check_mode")) === false;
  const isUnguarded = [settings.creates, settings.unless, settings.only_if].every(
    (value) => value === undefined,
  );
  const isQuery =
    isOwn &&
    neverChanges &&
    isUnguarded &&
    settings.stdin === undefined &&
    usesOutput(context) &&
    !context.isHandler &&
    !context.inProcedure &&
    !testsCheckMode(frame);
  const successCodes = isOwn ? listSuccessCodes(context) : undefined;
  const acceptsAll =
    isOwn &&
    !successCodes &&
    (task.keywords.has("failed_when") ||
      (literalValue(convertFlag(frame, "ignore_errors")) === true &&
        (usesOutput(context) || context.isHandler)));
  const timeout = convertKeyword(frame, "timeout") ?? convertKeyword(frame, "async");
  const shared = {
    ...settings,
    environment: settings.environment ?? environment,
    timeout: timeout ?? settings.timeout,
    success_codes: successCodes ?? settings.success_codes,
  };
  if (isQuery) {
    if (!runsInCheckMode) context.differ("runs-in-plan");
    return {
      ...draft,
      kind: "query",
      isOrdered: false,
      settings: { ...shared, any_exit_code: acceptsAll || undefined, sensitive: hidesLog || undefined },
    };
  }
  const pattern = context.isHandler ? undefined : findChangePattern(context);
  const isObserved = findKeyword(frame, "notify") !== undefined || getResultName(task) !== undefined;
  if (
    isObserved &&
    !pattern &&
    task.keywords.has("changed_when") &&
    getConstantCondition(context, "changed_when") === undefined
  )
    context.differ("change-detection");
  if (isOwn && usesOutput(context) && !context.inProcedure) context.differ("stored-result");
  return {
    ...draft,
    settings: {
      ...shared,
      ...(acceptsAll && { success_codes: call("list", "range", 256) }),
      changed_when: pattern,
      sensitive: (hidesLog && !usesOutput(context)) || settings.sensitive,
    },
  };
}

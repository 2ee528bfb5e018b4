/**
 * @module Defines `conn3x_debconf`, which sets the value of a Debian package's debconf question. See "THE DEBCONF
 * PROTOCOL" in debconf-devel(7).
 *
 * It avoids these bugs of similar tools (see test/e2e/software/dpkg.test.ts):
 * - A password is reported as changed on every run (ansible#47676), as is a multiselect value in a different order.
 * - A misspelt question or choice is silently accepted.
 * - The new value never takes effect.
 * - `debconf-set-selections` also stores the value as the template's default, so a reset does not remove it.
 */

import {
  type ApplyRequest,
  at,
  type DeleteRequest,
  defineStep,
  didYouMean,
  errorAt,
  independentBatch,
  isSameSet,
  lines,
  missingProgramError,
  type Operation,
  type Planned,
  type PreconditionRequest,
  type Problems,
  pathEquals,
  programCheckFunctions,
  raw,
  reachConfiguration,
  reportReadFailure,
  type Script,
  type Stored,
  script,
  suggestOrListChoices,
  type ValidateRequest,
  warningDiagnostic,
} from "../../framework/index.ts";
import { requireRootScript, tryWithLock } from "../package/shared/retry-while-locked.ts";
import debconfLibrary from "./debconf.sh";
import { type DebconfFacts, debconfFacts, getOwningPackage, packageTemplates } from "./facts.ts";
import { type DebconfSettings, debconfSettings } from "./schema.ts";

export const debconfKind = defineStep({
  name: "debconf",
  description:
    "Sets the answer to a debconf question of a Debian package and marks the question as seen. Place this step before the step that installs the package, or set `reconfigure`. Removing the step resets the answer to its default.",
  example: `step "mailer" {
  debconf {
    question = "postfix/main_mailer_type"
    type     = "select"
    value    = "Satellite system"
  }
}`,
  settings: debconfSettings,
  validate: validateAnswer,
  occupies: {
    id: { from: ["question"], format: ({ settings }) => settings.question },
    lock: () => "packages",
    reach: reachConfiguration,
  },
  read: {
    query: debconfFacts,
    followUp: packageTemplates,
    exists: ({ facts }) => facts.question?.isAnswered === true,
    values: ({ settings, facts: { question } }) =>
      question === undefined || question.isPassword || isSameAnswer(question.value, settings)
        ? {}
        : { value: question.value },
    onFailure: reportReadFailure("debconf question"),
  },
  preconditions: checkQuestionType,
  plan: {
    sideEffects: ({ planned }) => ({
      text:
        planned.reconfigure === true
          ? [`runs the scripts of ${getOwningPackage(planned)} if it is installed and the answer changes`]
          : [],
    }),
    check: ({ planned, facts, meetsPreconditions }) =>
      meetsPreconditions ? warnAboutMisspellings(planned, facts) : [],
  },
  publicSettings: {
    names: ["value"],
    place: "the debconf database",
    advice: 'Use "password" for a password question.',
  },
  apply: answerQuestion,
  delete: resetQuestion,
  execution: { batch: independentBatch("debconf", ({ question }: Stored<DebconfSettings>) => question) },
  import: { parse: ({ id }) => ({ question: id.slice(1) }) },
  display: { removal: () => "is reset to its default" },
});

function validateAnswer({ config: { type, value, password } }: ValidateRequest<DebconfSettings>): Problems {
  if (value === null && password === null)
    return [
      errorAt(
        "value",
        "missing-argument",
        "Missing debconf answer",
        "The step does not specify an answer to the question. Set either value or password.",
      ),
    ];
  if (type === "boolean" && typeof value === "string" && value !== "true" && value !== "false")
    return [
      errorAt(
        "value",
        "invalid-boolean",
        "Invalid boolean value",
        'The question has type = "boolean", so value must be "true" or "false".',
      ),
    ];
  return [];
}

const parseChoices = (text: string): readonly string[] =>
  text.split(/\s*(?<!\\),\s*/).filter((choice) => choice !== "");

const isSameAnswer = (found: string, { type, value }: Stored<DebconfSettings>): boolean =>
  type === "multiselect" && value !== null
    ? isSameSet(parseChoices(found), parseChoices(value))
    : found === value;

function checkQuestionType({
  planned: { value, password },
  facts: { hasDebconf, question },
}: PreconditionRequest<DebconfSettings, DebconfFacts>): Problems {
  if (!hasDebconf) return [missingProgramError("question", "debconf")];
  if (question?.isPassword === true && typeof value === "string")
    return [
      errorAt(
        "value",
        "debconf-password-required",
        "Question requires a password",
        "This debconf question has the type password. Set password instead of value, so that the answer is not stored in the state.",
      ),
    ];
  if (question?.isPassword === false && typeof password === "string")
    return [
      errorAt(
        "password",
        "debconf-password-unexpected",
        "Question does not accept a password",
        "This debconf question does not have the type password, so debconf would store the answer in a world-readable file. Set value instead of password.",
      ),
    ];
  return [];
}

/**
 * Warns about a likely typo if the debconf question or the selected choice is not in the package's debconf templates.
 * This is not an error, because packages can also register questions at run time.
 */
function warnAboutMisspellings(
  planned: Planned<DebconfSettings>,
  { question, templates }: DebconfFacts,
): Problems {
  const name = planned.question;
  const template = templates?.get(name);
  if (template === undefined) {
    if (question !== undefined || !templates?.size) return [];
    const detail = `The package ${getOwningPackage(planned)} does not define a debconf question named "${name}".${didYouMean(name, templates.keys())}`;
    return [
      warningDiagnostic("unknown-debconf-question", "Unknown debconf question", detail, {
        attribute: at("question"),
      }),
    ];
  }
  const listed = template.Type === "boolean" ? "true, false" : (template["Choices-C"] ?? template.Choices);
  const { value } = planned;
  if (listed === undefined || listed.includes("$") || typeof value !== "string") return [];
  const choices = parseChoices(listed);
  const wrong = (template.Type === "multiselect" ? parseChoices(value) : [value.replaceAll(",", "\\,")]).find(
    (one) => !choices.includes(one),
  );
  if (wrong === undefined) return [];
  return [
    warningDiagnostic(
      "unknown-debconf-choice",
      "Unknown debconf choice",
      `The value is not one of the choices for the question ${name}. ${suggestOrListChoices(wrong, choices).trim()}`,
      { attribute: at("value") },
    ),
  ];
}

/** Wraps a script in an operation that checks for root and loads the shell helpers from `debconf.sh` first. */
const debconfOperation = (purpose: string, settings: Stored<DebconfSettings>, body: Script): Operation => ({
  do: "script",
  script: script`${requireRootScript}
${programCheckFunctions}
${tryWithLock({ lockTimeout: 300 }, { locked: raw("*'locked by another process'*") })}
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
package=${getOwningPackage(settings)} question=${settings.question}
${raw(debconfLibrary)}
${body}`,
  purpose,
  dedicatedChannel: true,
  isContained: !settings.reconfigure,
  work: "packages",
});

/**
 * Returns a script that sets the question's value and marks it as seen. Whitespace is escaped (`CAPB escape`) so that
 * debconf preserves consecutive spaces.
 */
const setAnswer = (answer: string): Script =>
  script`c3x_debconf 'CAPB escape' "FSET $question seen true" "SET $question "${answer.replace(/[\\\s]/g, "\\$&")}`;

function answerQuestion({
  desired,
  facts: { question },
  changing,
}: ApplyRequest<DebconfSettings, DebconfFacts>): readonly Operation[] {
  const { password } = desired;
  const answer = password ?? desired.value;
  const isSame =
    password === null
      ? question?.isSeen && isSameAnswer(question.value, desired)
      : changing?.changes.every(({ path }) => !pathEquals(path, at("password")));
  if (answer === null || (question?.isAnswered && isSame)) return [];
  const type = password === null ? (desired.type ?? "string") : "password";
  const register = script`c3x_register() { echo "$package $question ${type}" | debconf-set-selections; }
c3x_try c3x_register || exit`;
  const text = type === "multiselect" ? parseChoices(answer).join(", ") : answer;
  const body = lines([
    ...(question === undefined ? [register] : []),
    script`${setAnswer(text)} || exit`,
    ...(desired.reconfigure ? [reconfigure(question?.value ?? "", text, type)] : []),
  ]);
  return [debconfOperation(`set the debconf question ${desired.question}`, desired, body)];
}

/**
 * Returns a script that runs dpkg-reconfigure if the package is installed. After a failure it restores the old value,
 * so that the next apply tries again.
 *
 * The config scripts of packages such as locales and tzdata replace the answer with the value in their configuration
 * files. In that case, the postinst script runs alone, so that it writes the answer to those files. A last, ordinary
 * run verifies that the package now reads the new value from there.
 */
const reconfigure = (old: string, answer: string, type: string): Script => script`c3x_is_installed || exit 0
c3x_restore() { ${setAnswer(old)}; exit 1; }
c3x_read_answer ${type} || exit
wanted=$c3x_out
c3x_reconfigure || c3x_restore
${
  type === "password"
    ? raw("")
    : script`c3x_read_answer ${type} || exit
[ "$c3x_out" != "$wanted" ] || exit 0
{ ${setAnswer(answer)} && c3x_try c3x_run_postinst && c3x_reconfigure; } || c3x_restore
c3x_read_answer ${type} || exit
[ "$c3x_out" = "$wanted" ] ||
  c3x_fail "$package overwrote the answer when it was reconfigured. Either it does not accept this value, or it reads the setting only from its configuration files. Correct the value, or edit those files instead."`
}`;

function resetQuestion({ prior, facts }: DeleteRequest<DebconfSettings, DebconfFacts>): readonly Operation[] {
  if (facts.question === undefined) return [];
  const reset = script`set -- "SET $question" "RESET $question"
c3x_is_installed || set -- "$@" "UNREGISTER $question"
c3x_debconf "$@"`;
  return [debconfOperation(`reset ${prior.question}`, prior, reset)];
}

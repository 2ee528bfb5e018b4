/**
 * @module `conn3x_command`: runs what the user wrote, once and whenever something that it depends on changes.
 *
 * Faults of its peers that it avoids: a child in the background keeps the run waiting (pyinfra-dev/pyinfra#947); secrets show
 * in the process list or in an error; it runs again on every run; a `creates` that it never creates goes unnoticed.
 */
import type { PlainObject } from "../../../values/plain.ts";
import { needsNamed } from "../../framework/accounts/settings.ts";
import type { Effect, StepKind } from "../../framework/kind.ts";
import { asOptional } from "../../framework/needs/need.ts";
import type { CommandAnswer, Operation } from "../../framework/operation.ts";
import type { Found } from "../../framework/reading.ts";
import { compile } from "../../framework/regexp.ts";
import { runsWhenChanged } from "../../framework/run-condition.ts";
import { checkCommand } from "./check.ts";
import {
  findUntrustedResult,
  type GuardFacts,
  guardCommands,
  guardFacts,
  isDone,
  isInPlace,
  isPossible,
} from "./guards.ts";
import { resultOf, runCommand } from "./operation.ts";
import { commandSchema } from "./schema.ts";
import { commandTitle, shownCommand } from "./title.ts";

const results = ["stdout", "stderr", "exit_code", "ran"];
const condition = runsWhenChanged(commandSchema, results);

export const commandKind: StepKind<GuardFacts, string | null> = {
  role: "step",
  name: "command",
  type: "conn3x_command",
  example: `step "database" {
  command {
    run     = "createdb app"
    user    = "postgres"
    creates = "/var/lib/postgresql/app.created"
  }
}`,
  schema: commandSchema,
  id: {
    from: ["creates"],
    of: ({ creates }) => (typeof creates === "string" ? `command for ${creates}` : "command"),
  },
  title: commandTitle,
  shown: shownCommand,
  check: checkCommand,
  facts: guardFacts,
  closer: guardCommands,
  isOurs: isInPlace,
  observe: (_, object) => object,
  plan: condition.plan,
  // Its guards may keep it from running.
  needs: (object) => needsNamed(object, "user", "user").map(asOptional),
  operate: operateCommand,
  outcome: outcomeOf,
  explainMismatch: (want, after) =>
    after.state === "present" ? findUntrustedResult(after.facts, want) : undefined,
  remove: () => [],
};

function operateCommand(
  want: PlainObject,
  found: Found<GuardFacts>,
  prior?: PlainObject,
): readonly Operation[] {
  if (found.state !== "present") {
    const why = found.state === "absent" ? "cannot be seen" : found.why;
    return [
      {
        do: "refuse",
        code: "command-blocked",
        summary: "Cannot run the command",
        detail: `On the host, ${typeof want.creates === "string" ? want.creates : "what it depends on"} ${why}.`,
      },
    ];
  }
  const { facts } = found;
  const untrusted = findUntrustedResult(facts, want);
  if (untrusted !== undefined)
    return [
      {
        do: "refuse",
        code: "untrusted-path-owner",
        summary: "Path belongs to another user",
        detail: untrusted,
      },
    ];
  if (isDone(facts) === true || !isPossible(facts)) return [];
  return condition.hasToRun(want, prior) ? [runCommand(want)] : [];
}

function outcomeOf(want: PlainObject, answers: readonly CommandAnswer[], prior?: PlainObject): Effect {
  const [answer] = answers;
  if (answer === undefined) {
    const stored = Object.fromEntries(results.map((name) => [name, prior?.[name] ?? null]));
    return { attributes: { ...stored, ran: prior?.ran ?? false }, changed: true };
  }
  const changed =
    typeof want.changed_when !== "string" || compile(want.changed_when).test(answer.stdout.toString("utf8"));
  return { attributes: resultOf(want, answer), changed };
}

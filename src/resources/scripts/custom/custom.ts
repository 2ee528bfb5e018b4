/**
 * @module `conn3x_custom`: plan and drift for anything that a script can read.
 *
 * Faults of `shell` with `changed_when`, `exec` with `unless` and `cmd.run` that it avoids: a check that fails (a missing tool)
 * counts as "not done", and the change runs; a script that succeeds without effect is "changed" on every run; a dry run shows
 * no difference; reordered JSON or a time stamp in it counts as a change.
 *
 * Reported in saltstack/salt#15350.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quoted.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { Show } from "../../../values/schema/schema.ts";
import { needsNamed } from "../../framework/accounts/settings.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { guarded, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { invocation } from "../command/invocation.ts";
import { runCommand } from "../command/operation.ts";
import { masker } from "../command/secrets.ts";
import { checkComparison, comparisonOf } from "./comparison.ts";
import { failedRead, readByScripts, type ScriptResult } from "./read-scripts.ts";
import { customSchema, scriptSettings } from "./schema.ts";

/** What `read` printed; null where the object is absent. */
type CustomFacts = { readonly printed: string; readonly canonical: string } | null;

export const customKind: StepKind<CustomFacts, PlainObject | null> = {
  role: "step",
  name: "custom",
  type: "conn3x_custom",
  example: `step "default_target" {
  custom {
    name   = "default target"
    read   = "systemctl get-default"
    want   = "multi-user.target"
    update = "systemctl set-default $CONN3X_WANT"
  }
}`,
  schema: customSchema,
  id: nameId,
  imported: importName,
  shown: {
    json: ["want"],
    removal: (object) => (object.delete === null ? "stays on the host: it has no delete script" : undefined),
  },
  check: checkCustom,
  facts: readByScripts({
    settings: [
      "name",
      "read",
      "compare",
      "ignore",
      "sensitive",
      "secret_intact",
      ...Object.keys(scriptSettings),
    ],
    // An import gets no configuration, so no script: the object counts as present until its first apply reads it.
    script: (settings) => invocation(asCommand(settings), String(settings.read ?? ":")),
    interpret,
  }),
  isOurs: (facts) => facts !== null,
  observe,
  fingerprint: (facts) => facts?.canonical,
  explainMismatch,
  needs: (object) => needsNamed(object, "user", "user"),
  ...guarded<CustomFacts>({
    noun: "object",
    operate,
    remove: (prior, facts) =>
      facts === null || prior.delete === null ? [] : [run(prior, "delete", "", facts.printed)],
  }),
};

function checkCustom(config: PlainObject): readonly Diagnostic[] {
  if (config.create === null && config.update === null)
    return [
      obstacle(
        "create",
        "missing-argument",
        "Missing script",
        "Set create, update or both: one of them has to bring the wanted state about.",
      ),
    ];
  if (config.on_remove === "delete" && config.delete === null)
    return [
      obstacle(
        "on_remove",
        "missing-argument",
        "Missing script",
        "Removing the object takes a script: set delete.",
      ),
    ];
  if (typeof config.secret_want === "string" && config.compare === "json_subset") {
    const detail =
      "secret_want is not stored, so a refresh cannot know its members. Compare all of the JSON, and name the others in ignore.";
    return [obstacle("compare", "partial-secret-comparison", "A secret cannot be compared in part", detail)];
  }
  return checkComparison(config, config.secret_want === null ? "want" : "secret_want");
}

/** Linux starts no program with a variable of more than 128 KiB: execve(2). */
const largestVariable = 100_000;

/** The object as the settings of a command. */
function asCommand(object: PlainObject, states: Readonly<Record<string, string>> = {}): PlainObject {
  const variables = Object.entries(states).filter(([, text]) => Buffer.byteLength(text) <= largestVariable);
  return {
    ...object,
    sensitive: object.sensitive === true || typeof object.secret_intact === "boolean",
    environment: Object.fromEntries([
      ...entriesOf(object.environment),
      ["CONN3X_NAME", object.name],
      ...variables,
    ]),
  };
}

function interpret(result: ScriptResult, settings: PlainObject): Found<CustomFacts> {
  const { status, stdout: printed } = result;
  if (status === 1) return { state: "present", facts: null };
  if (status !== 0) return failedRead("read", result, asCommand(settings));
  if (printed.includes("\0"))
    return {
      state: "unreadable",
      why: "could not be read: read printed bytes that are not text. Pipe them through base64",
    };
  return { state: "present", facts: { printed, canonical: comparisonOf(settings).canonical(printed) } };
}

function observe(facts: CustomFacts, object: PlainObject): PlainObject {
  const wanted = object.want ?? object.secret_want;
  if (facts === null || typeof wanted !== "string") return object;
  const seen = comparisonOf(object).observed(wanted, facts.printed);
  if (object.want === null) return { ...object, secret_intact: seen === wanted };
  return seen === wanted ? object : { ...object, want: masker(object)(seen) };
}

function operate(want: PlainObject, facts: CustomFacts): readonly Operation[] {
  const wanted = want.want ?? want.secret_want;
  if (facts === null)
    return [run(want, want.create === null ? "update" : "create", String(wanted ?? ""), "")];
  const { observed, written } = comparisonOf(want);
  if (typeof wanted !== "string" || observed(wanted, facts.printed) === wanted) return [];
  return [
    run(want, want.update === null ? "create" : "update", written(wanted, facts.printed), facts.printed),
  ];
}

function run(
  object: PlainObject,
  action: "create" | "update" | "delete",
  wanted: string,
  present: string,
): Operation {
  const command = { ...object, run: object[action]! };
  const states = { CONN3X_WANT: wanted, CONN3X_PRESENT: present.replace(/\n$/, "") };
  return {
    ...runCommand(asCommand(command, states)),
    // The states are contents of the host, which no log shows.
    written: runCommand(asCommand(command)).written,
    stdin: Buffer.from(action === "delete" ? present : wanted),
    purpose: `run the ${action} script`,
  };
}

function explainMismatch(want: PlainObject, after: Found<CustomFacts>, show: Show): string {
  const rule = "After create and update, read has to end with status 0 and print what is wanted.";
  if (after.state !== "present" || after.facts === null || want.want === null) return rule;
  return `${rule}${show(` It printed ${quoted(String(observe(after.facts, want).want).slice(0, 500))}.`)}`;
}

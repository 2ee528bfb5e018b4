/**
 * @module Defines `conn3x_custom_facts`, which gathers user-defined facts from a script that prints JSON.
 *
 * It avoids these problems of `facts.d` and external facts:
 * - The script has to be copied to the host first, and its facts are not available until the next run.
 * - A script that fails or prints invalid output produces an empty fact, which conditions then use.
 *
 * Reported in ansible/ansible#41609.
 */

import {
  BigFloat,
  defineStep,
  dynamic,
  ignoreSecretChanges,
  isJsonArray,
  isJsonObject,
  type Json,
  jsonText,
  knownSettings,
  maskedResult,
  numberValue,
  type Plain,
  type Planned,
  type ReadResult,
  reportReadFailure,
  requireAccounts,
  runsWhenChanged,
  type Stored,
  stepTriggers,
  string,
  toPlain,
  tryParseJson,
} from "../../framework/index.ts";
import { buildInvocation } from "../command/invocation.ts";
import { createResultMasker } from "../command/secrets.ts";
import { checkNotEmpty, writeOnlyEnvironment } from "../command/settings.ts";
import { defineScriptQuery, type ReadScriptResult, toReadFailure } from "../custom/read-scripts.ts";
import { scriptSettingNames, scriptSettings } from "../custom/schema.ts";

type CustomFactsSettings = typeof customFactsSettings;

const customFactsSettings = {
  read: string({
    required: true,
    description:
      "A `/bin/sh` script that prints a single JSON value. It runs during every plan, so it must not change anything.",
    check: checkNotEmpty,
  }),
  ...scriptSettings,
  ...writeOnlyEnvironment({}, { refresh: true }, "A new value gathers the facts again."),
  ignore_secret_changes: ignoreSecretChanges,
  triggers: stepTriggers,
  facts: dynamic({
    computed: true,
    observed: true,
    volatile: true,
    reveals: ["read", "environment"],
    incomplete: maskedResult(
      'It contains a secret. Stop printing the secret, or use a query with "sensitive = true".',
    ),
    description: "The decoded JSON output of the script. Secrets are masked, and using it then fails.",
  }),
};

const readSettings = ["read", ...scriptSettingNames] as const;

type CustomFactsQueryKey = Pick<Stored<CustomFactsSettings>, (typeof readSettings)[number]>;

export const customFactsKind = defineStep({
  name: "custom_facts",
  description:
    "Gathers custom facts from a script that prints JSON. The facts are unknown until the step is first applied, so earlier steps can install the script's dependencies. After that, every refresh runs the script again. If the script fails during a refresh, the stored facts are kept.",
  example: `step "site" {
  custom_facts {
    read = "cat /etc/site.json"
  }
}

step "motd" {
  file {
    path    = "/etc/motd"
    content = "Rack \${step.site.facts.rack}\\n"
  }
}`,
  settings: customFactsSettings,
  occupies: {
    id: { from: [], format: () => "custom_facts" },
    claims: ({ settings }) => requireAccounts(settings, "user", "user"),
  },
  read: {
    query: defineScriptQuery<Plain, CustomFactsQueryKey, Planned<CustomFactsSettings>>({
      subject: (settings) => knownSettings(settings, readSettings),
      script: (subject) => buildInvocation(subject, subject.read ?? ":"),
      interpret: interpretReadResult,
    }),
    values: ({ facts }) => ({ facts }),
    exists: () => "empty",
    onFailure: reportReadFailure("facts"),
  },
  plan: {
    // The read for this check lets the plan of an update report a failed read or a refusal.
    check: () => [],
    modify: runsWhenChanged(customFactsSettings, ["facts"]).modifyPlan,
  },
  apply: () => [],
});

function interpretReadResult(result: ReadScriptResult, settings: CustomFactsQueryKey): ReadResult<Plain> {
  if (result.status !== 0) return toReadFailure("the read script", result, settings);
  const json = tryParseJson(result.stdout);
  return json === undefined
    ? {
        state: "unreadable",
        why: "could not be read: the output of the read script is not a single JSON value",
      }
    : { state: "present", facts: toMaskedPlain(json, createResultMasker(settings)) };
}

/** Converts JSON to a plain value and masks secrets in all strings, keys and numbers. */
function toMaskedPlain(json: Json, mask: (text: string) => string): Plain {
  if (json instanceof BigFloat) {
    const digits = jsonText(json);
    return mask(digits) === digits ? toPlain(numberValue(json)) : mask(digits);
  }
  if (isJsonArray(json)) return json.map((element) => toMaskedPlain(element, mask));
  if (!isJsonObject(json)) return typeof json === "string" ? mask(json) : json;
  const members = new Map<string, Plain>();
  for (const [key, member] of Object.entries(json)) {
    const name = mask(key);
    // Two keys can become identical after masking, so the later one gets a numeric suffix.
    members.set(members.has(name) ? `${name} ${members.size + 1}` : name, toMaskedPlain(member, mask));
  }
  return Object.fromEntries(members);
}

/**
 * @module `conn3x_ssh_config_option`: one option in the configuration of the `ssh` client.
 *
 * Faults of its peers that it avoids: the whole file is rewritten and loses its comments; only a fixed list of options is known;
 * a new block lands after `Host *`, where it has no effect; a misspelt keyword stops every later `ssh`.
 *
 * Reported in saz/puppet-ssh#182.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { isLeftToOthers, needsNamed, wantsAbsent } from "../../framework/accounts/settings.ts";
import type { StepKind } from "../../framework/kind.ts";
import { asRefusal, lastingObstacle, obstacle, warningAt } from "../../framework/obstacles.ts";
import { setting } from "../../framework/paths/settings.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { without } from "../../framework/string-sets.ts";
import type { TextLine } from "../../framework/text/lines.ts";
import { isMissing } from "../../framework/text/write.ts";
import { askVerdict, parseVerdict, valuesOf } from "../shared/openssh/config-line.ts";
import {
  editSshFile,
  locator,
  type SshFile,
  sshEntryId,
  sshFileFacts,
  sshFilesLock,
} from "../shared/openssh/ssh-file.ts";
import { isOverridden, optionValues, withOption } from "./edit.ts";
import { sshConfigOptionSchema, systemFile } from "./schema.ts";

export interface OptionFacts extends SshFile {
  /** What the host's `ssh` has against the wanted option. */
  readonly objection?: string | undefined;
}

const locate = locator("config", systemFile);
const wantedValues = (object: PlainObject): readonly string[] =>
  wantsAbsent(object) ? [] : valuesOf(setting(object, "value") ?? "");
const foundValues = (lines: readonly TextLine[], { host, name }: PlainObject) =>
  optionValues(lines, String(host), String(name));
const edited = (lines: readonly TextLine[], object: PlainObject, values = wantedValues(object)) =>
  withOption(lines, String(object.host), String(object.name), values);

const optionId = (object: PlainObject): string =>
  `${locate(object)}:${object.host}:${String(object.name).toLowerCase()}`;

export const sshConfigOptionKind: StepKind<OptionFacts> = {
  role: "step",
  name: "ssh_config_option",
  type: "conn3x_ssh_config_option",
  example: `step "deploy_key" {
  ssh_config_option {
    user  = "deploy"
    host  = "git.example.com"
    name  = "IdentityFile"
    value = "~/.ssh/deploy_key"
  }
}`,
  schema: sshConfigOptionSchema,
  id: sshEntryId(["host", "name"], optionId),
  title: (object) => `${object.name} for ${object.host} in ${locate(object)}`,
  importForm: "HOST/KEYWORD or USER/HOST/KEYWORD",
  imported(identity) {
    const [name = "", host = "", user] = identity.slice(1).split("/").reverse();
    return { name, host, ...(user && { user }) };
  },
  check: (object) =>
    object.value === null && areKnown(object, ["state"]) && !wantsAbsent(object)
      ? [obstacle("value", "missing-argument", "Missing value", 'Set value, or state = "absent".')]
      : [],
  facts: sshFileFacts(locate),
  closer: {
    ask({ lines }, object, look) {
      const options = wantedValues(object).map((value) => `${object.name} ${value}`);
      if (look === "refresh" || options.length === 0 || edited(lines, object) === lines) return undefined;
      // In a block that does not apply, options are parsed and not acted on.
      const verdict = askVerdict(
        ["Host other", ...options].join("\n"),
        script`ssh -G -T -F /dev/stdin localhost`,
      );
      return { ask: "script", script: verdict, hidesAnswer: true };
    },
    parse: ({ stdout }, facts) => ({ ...facts, objection: parseVerdict(stdout.toString("utf8")) }),
  },
  isOurs: ({ lines }, object) => wantsAbsent(object) || foundValues(lines, object).length > 0,
  observe({ lines }, object) {
    const value = foundValues(lines, object).join("\n");
    if (isLeftToOthers(object, "value") || value === wantedValues(object).join("\n")) return object;
    return wantsAbsent(object) ? { ...object, state: "present" } : { ...object, value };
  },
  needs: (object) => needsNamed(object, "user", "user"),
  planCheck: checkOptionPlan,
  asFound: ["value", "state"],
  exclusive: sshFilesLock,
  makesHolder: isMissing,
  operate(want, found) {
    const [problem] = refusedBySsh(found);
    if (problem !== undefined) return [asRefusal(problem)];
    return isLeftToOthers(want, "value")
      ? []
      : editSshFile(locate(want), found, (lines) => edited(lines, want));
  },
  remove: (prior, found, fileMade) =>
    editSshFile(
      locate(prior),
      found,
      (lines) => edited(lines, prior, without(foundValues(lines, prior), wantedValues(prior))),
      fileMade,
    ),
};

const refusedBySsh = (found: Found<OptionFacts>): readonly Diagnostic[] =>
  found.state === "present" && found.facts.objection !== undefined
    ? [
        lastingObstacle(
          "value",
          "ssh-option-rejected",
          "The host's ssh refuses the option",
          found.facts.objection,
        ),
      ]
    : [];

function checkOptionPlan(object: PlainObject, found: Found<OptionFacts>): readonly Diagnostic[] {
  if (found.state !== "present" || wantedValues(object).length === 0) return [];
  const detail = `${locate(object)} sets ${object.name} for all hosts before this block, and ssh takes the first value. Move that line to a "Host *" block at the end.`;
  return [
    ...refusedBySsh(found),
    ...(isOverridden(edited(found.facts.lines, object), String(object.host), String(object.name))
      ? [warningAt("name", "ssh-option-ineffective", "The option has no effect", detail)]
      : []),
  ];
}

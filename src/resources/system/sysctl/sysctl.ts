/**
 * @module `conn3x_sysctl`: a kernel parameter, live and for the next boot.
 *
 * Faults of its peers that it avoids:
 * - `sysctl -w` by hand goes unseen (ansible/ansible#5469).
 * - A value that the kernel rejects stays in the file (ansible-collections/ansible.posix#101).
 * - Tabs in the kernel's answer, or its rounding, are a change on every run (thias/puppet-sysctl#40).
 * - Somebody else's bad line fails the step, because the whole file is loaded (dev-sec/ansible-collection-hardening#18).
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { type Script, script } from "../../../host/shell/script.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { Effect, StepKind } from "../../framework/kind.ts";
import { lastingIfMisspelled, obstacle, warningAt } from "../../framework/obstacles.ts";
import type { CommandAnswer, Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import type { Found } from "../../framework/reading.ts";
import type { DecidedStep, ReadStep } from "../../framework/series.ts";
import { systemFile, withEntry } from "../../framework/system/config-files.ts";
import { converging, quickScript } from "../../framework/system/converge.ts";
import { observeViews } from "../../framework/system/observe.ts";
import { fileAfter } from "../../framework/text/series.ts";
import { writeRemainder, writeText } from "../../framework/text/write.ts";
import { type SysctlFacts, type SysctlSubject, sysctlFacts } from "./facts.ts";
import { fileOf, sysctlSchema } from "./schema.ts";
import { dottedName, normalValue, parseAssignment, procPath } from "./syntax.ts";

export const sysctlKind: StepKind<SysctlFacts, SysctlSubject> = {
  role: "step",
  name: "sysctl",
  type: "conn3x_sysctl",
  example: `step "network" {
  for_each = {
    "net.core.somaxconn"           = "8192"
    "net.ipv4.ip_local_port_range" = "10240 65535"
  }
  sysctl {
    name  = each.key
    value = each.value
  }
}`,
  id: { from: ["name"], of: ({ name }) => dottedName(String(name)) },
  importForm: "NAME or NAME:FILE",
  imported(identity) {
    const [name = "", file] = identity.slice(1).split(":");
    return { name, ...(file && { file }) };
  },
  shown: {
    hidden: ["effective"],
    removal: () => "is removed from its file, and keeps its value until the next boot",
  },
  plan,
  facts: sysctlFacts,
  isOurs: ({ stored }) => stored !== undefined,
  observe,
  exclusive: fileOf,
  series: { family: () => "sysctl", predict },
  outcome,
  ...converging({
    noun: "kernel parameter",
    schema: sysctlSchema,
    obstacle: findObstacle,
    warnings,
    effects,
    operate,
    remove,
  }),
};

function plan(diff: ResourceDiff): void {
  const isEdited = !diff.isTheirs("value") && diff.get("value") !== diff.lastApplied("value");
  if (isEdited || diff.hasChange("value") || diff.meansOther("live")) diff.setNewComputed("effective");
}

function observe({ stored, live }: SysctlFacts, object: PlainObject): PlainObject {
  const { value, effective } = object;
  // An import: the file says what is meant.
  if (value === null && effective === null)
    return { ...object, value: stored ?? null, effective: stored ?? null };
  // `effective` is null during an apply, whose operation reports what the kernel made of the value.
  const counts = object.live !== false && effective !== null && live !== effective;
  return observeViews(sysctlSchema, object, { value: counts ? live : undefined }, { value: stored });
}

function predict(
  step: ReadStep<SysctlFacts>,
  earlier: readonly DecidedStep[],
): Found<SysctlFacts> | undefined {
  const { want, found } = step;
  const isRepeated = earlier.some((one) => sysctlKind.id.of(one.want) === sysctlKind.id.of(want));
  if (found.state !== "present" || isRepeated) return undefined;
  const writing = earlier.filter(({ operations }) => operations.at(-1)!.do === "put");
  const file = fileAfter(found.facts.file, step, writing);
  return file && { ...found, facts: { ...found.facts, file, isStale: earlier.length > 0 } };
}

function findObstacle(
  { name, live, ignore_missing }: PlainObject,
  { exists, similar }: SysctlFacts,
): Diagnostic | undefined {
  if (exists || live === false || ignore_missing === true) return undefined;
  const advice =
    similar === undefined
      ? "Load its module in an earlier step, or set ignore_missing = true."
      : `Did you mean "${similar}"?`;
  return lastingIfMisspelled(
    similar !== undefined,
    obstacle(
      "name",
      "unknown-kernel-parameter",
      "No such kernel parameter",
      `The host's kernel has no ${String(name)}. ${advice}`,
    ),
  );
}

function warnings({ name, value }: PlainObject, { override }: SysctlFacts): readonly Diagnostic[] {
  if (override === undefined || normalValue(override.value) === normalValue(String(value))) return [];
  const detail = `${override.path} sets ${String(name)} to another value, and \`sysctl --system\` reads it later. Remove the line there.`;
  return [warningAt("value", "kernel-parameter-overridden", "Another file overrides the parameter", detail)];
}

/** A new line may only record what the kernel has anyway. */
function effects({ value, live }: PlainObject, facts: SysctlFacts): readonly string[] {
  if (facts.stored !== undefined || live === false || facts.live === undefined) return [];
  return facts.live === normalValue(String(value)) ? [] : ["changes the value of the running kernel"];
}

/** The kernel comes first: what it rejects never reaches the file. */
function operate(want: PlainObject, facts: SysctlFacts): readonly Operation[] {
  const value = setting(want, "value")?.trim();
  if (value === undefined) return [];
  const name = dottedName(String(want.name));
  const isStored = facts.stored !== undefined && normalValue(facts.stored) === normalValue(value);
  const isLive =
    facts.live === undefined ? isStored : [normalValue(value), want.effective].includes(facts.live);
  const content = withEntry(facts.file, assigns(name), `${name} = ${value}`);
  const restore = facts.isStale && facts.live !== undefined ? [setLive(name, value, facts.live)] : [];
  const live = isLive ? restore : [setLive(name, value)];
  return [
    ...(want.live === false || !facts.exists ? [] : live),
    ...(isStored ? [] : writeText(facts.file, content, systemFile(fileOf(want)))),
  ];
}

const assigns = (name: string) => (line: string) => parseAssignment(line)?.[0] === name;

const exitIfLive = (name: string, value: string): Script =>
  script`set -f; set -- $(cat ${procPath(name)}); [ "$*" != ${value} ] || exit 0
`;

/**
 * Prints the value that the kernel has afterwards. `cat` writes, since the shell's printf would not say why that fails.
 *
 * @param unless a live value that is left as it is
 */
const setLive = (name: string, value: string, unless?: string): Operation =>
  quickScript(
    `set the kernel parameter ${name}`,
    script`${unless === undefined ? script`` : exitIfLive(name, unless)}printf '%s\n' ${value} | cat >${procPath(name)} || exit
now=$(cat ${procPath(name)} 2>/dev/null) || exit 0
set -f; set -- $now
printf '%s\n' "$*"
[ "$*" = ${normalValue(value)} ] || printf '%s was set to %s and is %s\n' ${[name, value]} "$*" >&2`,
    {
      warns: "Kernel adjusted the value",
      advice:
        "The file was not changed. Where the kernel is not the host's own, as in a container, set live = false.",
    },
  );

function outcome({ value }: PlainObject, answers: readonly CommandAnswer[], prior?: PlainObject): Effect {
  const printed = answers[0]?.stdout.toString("utf8");
  return { attributes: { effective: normalValue(printed || String(value ?? prior?.value)) }, changed: true };
}

function remove(prior: PlainObject, { file }: SysctlFacts): readonly Operation[] {
  const rest = withEntry(file, assigns(dottedName(String(prior.name))), undefined);
  // An empty file of another name may be there to mask a vendor's.
  return writeRemainder(file, rest, systemFile(fileOf(prior)), prior.file === null);
}

/**
 * @module Defines `conn3x_sysctl`, which sets a kernel parameter in the running kernel and for future boots.
 *
 * It avoids these bugs of similar tools:
 * - A manual `sysctl -w` is not detected (ansible/ansible#5469).
 * - A value that the kernel rejects stays in the file (ansible-collections/ansible.posix#101).
 * - A value that the kernel rounds or prints with tabs is reported as changed on every run (thias/puppet-sysctl#40).
 * - An unrelated invalid line fails the step, because the whole file is loaded
 *   (dev-sec/ansible-collection-hardening#18).
 */

import {
  type ApplyRequest,
  type ApplyResult,
  type BatchPredictRequest,
  type Claim,
  claimEdit,
  claimSharedFile,
  type DeleteRequest,
  type Desired,
  defineStep,
  describeLostKernelParameters,
  driftedValues,
  errorAt,
  fileExists,
  ignored,
  isCreated,
  type ModifyRequest,
  markPersistentIfMisspelled,
  type Operation,
  type PartialValues,
  type Planned,
  type Problems,
  pathKey,
  predictFile,
  quickScript,
  type ReadRequest,
  type ReadResult,
  type ResultRequest,
  reachConfiguration,
  reportReadFailure,
  type Script,
  type Settings,
  type Stored,
  script,
  suggestName,
  systemFile,
  Unknown,
  warningAt,
  withEntry,
  writeRemainder,
  writeText,
} from "../../framework/index.ts";
import { type SysctlFacts, sysctlFacts } from "./facts.ts";
import { configPath, type SysctlSettings, sysctlSettings } from "./schema.ts";
import { dottedName, normalizeValue, parseAssignment, procPath } from "./syntax.ts";

export const sysctlKind = defineStep({
  name: "sysctl",
  description:
    "Sets a kernel parameter in the running kernel, and stores it in `/etc/sysctl.d` for future boots. Removing the step removes the parameter from the file, but the kernel keeps the value until the next reboot.",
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
  settings: sysctlSettings,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => dottedName(settings.name) },
    paths: ["/etc/sysctl.d/{file}", "{path}"],
    lock: ({ settings }) => configPath(settings),
    reach: reachConfiguration,
    claims: ({ settings, facts }) => [
      ...claimAliasedValue(settings),
      ...claimAssignment(settings, fileExists(facts?.file)),
    ],
  },
  read: {
    query: sysctlFacts,
    exists: ({ facts }) => facts.stored !== undefined,
    values: readValues,
    warnings: ({ settings, facts }) => warnOfOverride(settings, facts),
    differences: {
      value: ({ host }) =>
        host?.facts.exists === false && isRequired(host.settings)
          ? [{ text: "The running kernel no longer has the parameter.", remedy: "It will be set again." }]
          : undefined,
    },
    onFailure: reportReadFailure("kernel parameter"),
  },
  preconditions: ({ known, facts, prior }) =>
    // A name that has been applied before is not misspelled.
    known && checkParameterExists(known, prior ? { ...facts, similar: undefined } : facts),
  plan: {
    editedFiles: ({ settings, facts }) => ({ [configPath(settings)]: facts.file }),
    modify: planEffectiveValue,
    check: ({ known, facts }) => known && warnOfOverride(known, facts),
    sideEffects: ({ known, facts }) => known && { text: describeLiveChange(known, facts) },
  },
  apply: setParameter,
  delete: removeLine,
  removal: { weakens: ({ prior }) => describeLostKernelParameters([[prior.name, prior.value]]) },
  import: {
    format: "NAME or NAME:FILE",
    parse({ id }) {
      const [name = "", file] = id.slice(1).split(":");
      return { name, file: file || undefined };
    },
  },
  display: {
    removal: () => "is removed from its file, but the running kernel keeps the value until the next boot",
  },
  execution: {
    batch: { group: () => "sysctl", predict: predictFacts },
    result: recordEffectiveValue,
  },
});

/** The values that the kernel exposes under several names, by parameter (ip-sysctl.rst, sysctl/kernel.rst). */
const aliasedValues = new Map([
  ["net.ipv4.ip_forward", "IPv4 forwarding:"],
  ["net.ipv4.conf.all.forwarding", "IPv4 forwarding:"],
  ["kernel.hostname", "host name:"],
]);

function claimAliasedValue({ name, value }: Planned<SysctlSettings>): readonly Claim[] {
  const key = aliasedValues.get(dottedName(name));
  return key === undefined || typeof value !== "string"
    ? []
    : [{ key: [key], role: "sets", value: normalizeValue(value), setting: "value" }];
}

function claimAssignment(
  { name, value, file, path }: Planned<SysctlSettings>,
  exists: boolean | undefined,
): readonly Claim[] {
  if (typeof file !== "string" || path instanceof Unknown) return [];
  const isEntry = matchesAssignment(dottedName(name));
  const edit = (content: Buffer) => {
    if (typeof value !== "string") return undefined;
    const stored = parseAssignment(String(content).split("\n").findLast(isEntry) ?? "")?.[1];
    return stored !== undefined && normalizeValue(stored) === normalizeValue(value)
      ? content
      : withEntry({ content }, isEntry, `${dottedName(name)} = ${value.trim()}`);
  };
  const target = configPath({ file, path });
  return [
    ...claimSharedFile(target, path === null ? "file" : "path", exists),
    claimEdit(target, `parameter:${dottedName(name)}`, { edit, setting: "value" }),
  ];
}

function planEffectiveValue({ diff }: ModifyRequest<SysctlSettings>): void {
  const isEdited = !diff.isIgnored("value") && diff.get("value") !== diff.lastApplied("value");
  if (isEdited || diff.hasChange("value") || diff.hasEffectiveChange("live"))
    diff.setNewComputed("effective");
}

const isRequired = ({ live, ignore_missing }: Pick<Stored<SysctlSettings>, "live" | "ignore_missing">) =>
  live && !ignore_missing;

function readValues({
  settings,
  facts: { stored, live, exists },
  isIgnored,
}: ReadRequest<SysctlSettings, SysctlFacts>): PartialValues<SysctlSettings> {
  const { value, effective } = settings;
  // During an import, the state has no value yet, so use the value from the sysctl.d file.
  if (value === null && effective === null) return { value: stored, effective: stored };
  // The parameter of an unloaded module is drift. It returns with its default value when an earlier step loads the module.
  if (!exists && isRequired(settings) && !isIgnored("value")) return { value: null };
  // `effective` is the value that the kernel reported after the last apply. It is null while an apply is in progress,
  // so the running kernel is not checked for drift in that case.
  const hasLiveDrift = settings.live && effective !== null && live !== effective;
  return driftedValues(
    sysctlSettings,
    settings,
    { value: hasLiveDrift ? live : undefined },
    { value: stored },
  );
}

function predictFacts({
  step,
  earlier,
  earlierOfKind,
}: BatchPredictRequest<SysctlSettings, SysctlFacts>): ReadResult<SysctlFacts> | undefined {
  const { desired, found } = step;
  const isRepeated = earlierOfKind.some(
    (other) => dottedName(other.desired.name) === dottedName(desired.name),
  );
  if (found.state !== "present" || isRepeated) return undefined;
  const writing = earlier.filter(({ operations }) => operations.at(-1)!.do === "put");
  const file = predictFile(found.facts.file, step, writing);
  return file && { ...found, facts: { ...found.facts, file, isStale: earlier.length > 0 } };
}

function checkParameterExists(
  { name, live, ignore_missing }: Desired<SysctlSettings>,
  { exists, similar }: SysctlFacts,
): Problems {
  if (exists || !live || ignore_missing) return undefined;
  const advice =
    similar === undefined
      ? "Load its module in an earlier step, or set ignore_missing = true."
      : suggestName(similar);
  const detail = `The host's kernel does not support the parameter ${name}. ${advice}`;
  const error = errorAt("name", "unknown-kernel-parameter", "Unknown kernel parameter", detail);
  return [markPersistentIfMisspelled(similar !== undefined, error)];
}

function warnOfOverride(
  { name, value }: Pick<Stored<SysctlSettings>, "name" | "value">,
  { override }: SysctlFacts,
): Problems {
  if (override === undefined || value === null || normalizeValue(override.value) === normalizeValue(value))
    return [];
  const detail = `${override.path} sets ${name} to a different value, and takes precedence because "sysctl --system" reads it later. Remove the parameter from that file.`;
  return [warningAt("value", "kernel-parameter-overridden", "Another file overrides the parameter", detail)];
}

/**
 * Returns a note to show in the plan if creating the resource will change the value in the running kernel. No note is
 * shown if the current value is only being saved to a file.
 */
function describeLiveChange(
  { value, live }: Settings<SysctlSettings>,
  facts: SysctlFacts,
): readonly string[] {
  if (facts.stored !== undefined || !live || facts.live === undefined) return [];
  return facts.live === normalizeValue(value) ? [] : ["changes the value in the running kernel"];
}

/**
 * Returns the operations that set a parameter. The kernel is updated first, so that a rejected value is never written
 * to the file.
 */
function setParameter({ desired, facts }: ApplyRequest<SysctlSettings, SysctlFacts>): readonly Operation[] {
  if (desired.value === ignored) return [];
  const value = desired.value.trim();
  const name = dottedName(desired.name);
  const isStored = facts.stored !== undefined && normalizeValue(facts.stored) === normalizeValue(value);
  const isLive =
    facts.live === undefined ? isStored : [normalizeValue(value), desired.effective].includes(facts.live);
  const content = withEntry(facts.file, matchesAssignment(name), `${name} = ${value}`);
  const restore = facts.isStale && facts.live !== undefined ? [setLive(name, value, facts.live)] : [];
  const live = isLive ? restore : [setLive(name, value)];
  return [
    ...(!desired.live || !facts.exists ? [] : live),
    ...(isStored ? [] : writeText(facts.file, content, systemFile(configPath(desired)))),
  ];
}

const matchesAssignment = (name: string) => (line: string) => parseAssignment(line)?.[0] === name;

const exitIfLive = (name: string, value: string): Script =>
  script`set -f
# shellcheck disable=SC2046 # The value is compared word by word, and pathname expansion is off.
set -- $(cat ${procPath(name)}); [ "$*" != ${value} ] || exit 0
`;

/**
 * Returns an operation that sets a parameter in the running kernel and prints the resulting value. It writes through
 * `cat`, because the shell's printf does not report why a write failed.
 *
 * @param unless the operation does nothing if the parameter currently has this value
 */
const setLive = (name: string, value: string, unless?: string): Operation =>
  quickScript(
    `set the kernel parameter ${name}`,
    script`${unless === undefined ? script`` : exitIfLive(name, unless)}printf '%s\n' ${value} | cat >${procPath(name)} || exit
now=$(cat ${procPath(name)} 2>/dev/null) || exit 0
set -f
# shellcheck disable=SC2086 # The value is compared word by word, and pathname expansion is off.
set -- $now
printf '%s\n' "$*"
[ "$*" = ${normalizeValue(value)} ] || printf '%s was set to %s, but the kernel reports %s\n' ${[name, value]} "$*" >&2`,
    {
      warns: "Kernel adjusted the value",
      advice:
        "The file was not changed. If the host cannot change kernel parameters, for example because it is a container, set live = false.",
    },
  );

function recordEffectiveValue({
  settings,
  prior,
  responses,
}: ResultRequest<SysctlSettings>): ApplyResult<SysctlSettings> {
  const printed = responses[0]?.stdout.toString("utf8");
  const effective = normalizeValue(printed || String(settings.value ?? prior?.value));
  return { attributes: { effective }, changed: true };
}

function removeLine({
  prior,
  facts: { file },
  isSet,
  ownership,
}: DeleteRequest<SysctlSettings, SysctlFacts>): readonly Operation[] {
  const rest = withEntry(file, matchesAssignment(dottedName(prior.name)), undefined);
  // An empty file with a custom name is kept unless Conn3x created it, because it may be masking a vendor file of the
  // same name.
  return writeRemainder(
    file,
    rest,
    systemFile(configPath(prior)),
    isCreated(ownership, pathKey(configPath(prior))) || !(isSet("file") || isSet("path")),
  );
}

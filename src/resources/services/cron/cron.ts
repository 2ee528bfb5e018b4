/**
 * @module Defines `conn3x_cron`, which manages a cron job.
 *
 * It avoids these bugs of similar tools:
 * - Cron silently ignores the file because of its name, mode, owner or missing final newline
 *   (ansible/ansible-modules-core#2316).
 * - An edited job is added next to the old one, and the crontab's header grows with every run (ansible/ansible#3482,
 *   saltstack/salt#39309).
 * - A `%` truncates the command without any warning.
 */

import type { Claim, Key } from "../../framework/index.ts";
import {
  type ApplyRequest,
  type BatchPredictRequest,
  beginIndirectEdit,
  claimIfMissing,
  claimSharedFile,
  claimWholeFile,
  type DeleteRequest,
  type Desired,
  defineStep,
  definiteValue,
  driftedValues,
  errorAt,
  fileExists,
  findDifferingSettings,
  getFileText,
  hashOriginal,
  isCreated,
  keepPrintedCopy,
  knownEntries,
  missingProgramError,
  type Operation,
  type Planned,
  type Problems,
  pathKey,
  putContent,
  type ReadResult,
  raw,
  removeText,
  reportReadFailure,
  requireAccounts,
  type Script,
  script,
  slowScript,
  systemFile,
  type ValidateRequest,
  warningAt,
  warnOfUnexpandedVariables,
  withEntry,
  writeRemainder,
} from "../../framework/index.ts";
import { commandAdvice } from "../shared/job-secrets.ts";
import { requireUser } from "../shared/job-user-check.ts";
import { type CronFacts, cronFacts, cronFile, crontabFunction } from "./facts.ts";
import {
  type ExistingCronJob,
  formatCronFile,
  formatCrontabLine,
  getJobKey,
  identifyUnmarkedJob,
  jobMarker,
  matchesJob,
  matchesUnmarkedJob,
  withMarkedJob,
} from "./job.ts";
import { type CronSettings, cronSettings } from "./schema.ts";

/** Returns the name of the crontab or the path of the file that contains a job. */
const getTableName = ({
  settings: { name, crontab },
}: {
  readonly settings: Planned<CronSettings>;
}): string => (crontab ? `crontab ${crontab}` : cronFile(name));

const getTableKey = ({ name, crontab }: Pick<Planned<CronSettings>, "name" | "crontab">): Key =>
  crontab ? [`crontab:${String(crontab)}`] : pathKey(cronFile(name));

function claimJob({ name, crontab, marker, schedule, command }: Planned<CronSettings>): readonly Claim[] {
  if (typeof crontab !== "string") return [];
  const unmarked =
    marker === null && typeof schedule === "string" && typeof command === "string"
      ? [identifyUnmarkedJob({ schedule, command })]
      : [];
  return [definiteValue(marker) ?? jobMarker(name), ...unmarked].map((id) => ({
    key: getJobKey(crontab, id),
    role: "sets",
    setting: "name",
  }));
}

export const cronKind = defineStep({
  name: "cron",
  description:
    "Manages a cron job. The job is written to `/etc/cron.d/NAME`, or to a user's crontab if `crontab` is set.",
  example: `step "cleanup" {
  cron {
    name        = "cleanup"
    schedule    = "30 2 * * *"
    command     = "find /var/cache/web -type f -mtime +7 -delete"
    environment = { MAILTO = "ops@example.com" }
  }
}`,
  settings: cronSettings,
  validate: (request) => [
    ...(validateJob(request) ?? []),
    ...warnOfUnexpandedVariables(request.config.environment),
  ],
  occupies: {
    id: {
      from: ["name", "crontab", "marker"],
      format: ({ settings: { name, crontab, marker } }) =>
        `${crontab ? `${name}:${crontab}` : name}${marker ? ` ${marker}` : ""}`,
    },
    paths: ["/etc/cron.d/{name}"],
    lock: getTableName,
    claims({ settings, isSet, facts }) {
      const path = settings.crontab === null ? `/etc/cron.d/${settings.name}` : null;
      return [
        ...(settings.marker === null
          ? claimWholeFile(path, "cron", { setting: "name" })
          : claimSharedFile(path, "name")),
        claimIfMissing(
          getTableKey(settings),
          facts && !facts.lacksCrontab && fileExists(facts.table),
          "name",
        ),
        ...claimJob(settings),
        ...(["user", "crontab"] as const)
          .filter(isSet)
          .flatMap((setting) => requireAccounts(settings, setting, "user")),
      ];
    },
  },
  read: {
    query: cronFacts,
    exists: ({ settings, facts }) => findJob(settings, facts) !== undefined,
    values: ({ settings, facts }) => driftedValues(cronSettings, settings, findJob(settings, facts) ?? {}),
    warnings: ({ facts }) => warnOfDaemon(facts),
    onFailure: reportReadFailure("cron job"),
  },
  preconditions: ({ known, facts }) => known && checkCronIsInstalled(known, facts),
  publicSettings: { names: ["command"], place: "the process list", advice: commandAdvice },
  plan: {
    editedFiles: ({ settings, facts }) => ({ [cronFile(settings.name)]: facts.table }),
  },
  apply: writeJob,
  delete: removeJob,
  execution: {
    batch: {
      group: selectBatch,
      predict: predictTable,
      // Each edit of a crontab includes the earlier ones.
      merge: ({ steps }) => (steps[0]!.desired.crontab === null ? undefined : steps.at(-1)!.operations),
      mergesRemovals: true,
    },
  },
  import: {
    format: "NAME or NAME:CRONTAB",
    parse({ id }) {
      const [name = "", crontab] = id.slice(1).split(":");
      return { name, crontab: crontab || undefined };
    },
  },
});

type JobSettings = Pick<Planned<CronSettings>, "name" | "crontab" | "marker"> & {
  readonly schedule?: unknown;
  readonly command?: unknown;
};

/** Returns the step's job. A line without a name counts if it is the same job, which would otherwise run twice. */
function findJob(settings: JobSettings, { job, table }: CronFacts): ExistingCronJob | undefined {
  if (job !== undefined || settings.crontab === null || settings.marker !== null) return job;
  if (!getFileText(table).split("\n").some(matchesUnmarkedJob(settings))) return undefined;
  return { enabled: true, schedule: String(settings.schedule), command: String(settings.command) };
}

/** Returns a predicate for the lines of a job in a crontab, given the current and the previous settings of its step. */
const matchesOwnLine = (
  { job }: CronFacts,
  name: string,
  ...versions: readonly (JobSettings | undefined)[]
) =>
  job === undefined
    ? (line: string) =>
        versions.some((settings) => settings !== undefined && matchesUnmarkedJob(settings)(line))
    : matchesJob(name);

function validateJob({
  config: { command, crontab, marker, environment },
}: ValidateRequest<CronSettings>): Problems {
  const sharing = typeof crontab === "string" ? "crontab" : typeof marker === "string" ? "marker" : undefined;
  if (sharing !== undefined && knownEntries(environment).length > 0) {
    const detail = `The setting "environment" cannot be used with "${sharing}", because variables in a crontab also apply to its other jobs. ${sharing === "crontab" ? 'Use "user" instead of "crontab"' : 'Remove "marker"'}. If the value is not secret, you can also write NAME=value before the command.`;
    return [
      errorAt(
        "environment",
        "cron-variables-require-file",
        "Unsupported environment variables in a crontab",
        detail,
      ),
    ];
  }
  if (typeof command !== "string" || !command.replace(/\\./g, "").includes("%")) return [];
  const detail =
    'Cron ends the command at the first unescaped % and passes the remaining text as standard input. For a literal percent sign, write \\%. In a quoted string, double the backslash: "date +\\\\%F".';
  return [
    warningAt("command", "percent-sign-in-cron-command", "Unescaped percent sign in cron command", detail),
  ];
}

function checkCronIsInstalled(
  { crontab }: Desired<CronSettings>,
  { hasCron, hasDirectory }: CronFacts,
): Problems {
  if (!hasCron) return [missingProgramError("name", "crontab", "cron or cronie")];
  if (hasDirectory || crontab !== null) return [];
  const detail =
    'The directory /etc/cron.d does not exist on the host. Set crontab = "root" to add the job to the root user\'s crontab instead.';
  return [errorAt("name", "cron-directory-not-found", "Missing /etc/cron.d directory", detail)];
}

function warnOfDaemon({ job, daemonProblem }: CronFacts): Problems {
  if (daemonProblem === undefined || job?.enabled !== true) return [];
  const effect = daemonProblem === "not running" ? "does not run" : "will not run after a reboot";
  const detail = `The cron service is ${daemonProblem}, so the job ${effect}. Add a service step that starts and enables it.`;
  return [warningAt("name", "cron-not-running", "Cron does not run the job", detail)];
}

const hasVariables = (job: Desired<CronSettings>): boolean => knownEntries(job.environment).length > 0;

const isUpToDate = (desired: Desired<CronSettings>, job: ExistingCronJob | undefined): boolean =>
  job !== undefined && findDifferingSettings(cronSettings, desired, job).length === 0;

function writeJob({
  desired,
  prior,
  facts,
  isSet,
  isSensitive,
}: ApplyRequest<CronSettings, CronFacts>): readonly Operation[] {
  const { name, crontab, marker, enabled, command } = desired;
  const { table } = facts;
  const job = (prior && findJob(prior, facts)) ?? findJob(desired, facts);
  if (isUpToDate(desired, job)) return [];
  if (crontab !== null) {
    const content =
      marker === null
        ? withEntry(table, matchesOwnLine(facts, name, prior, desired), formatCrontabLine(desired))
        : withMarkedJob(table, marker, desired, false);
    return [installCrontab(crontab, facts, content, enabled && literalHash.test(command))];
  }
  const isPrivate = isSensitive("environment") && hasVariables(desired);
  // Rewrite the file even if only its mode is wrong. Cron reloads files when the directory's modification time changes,
  // so it would not notice a chmod.
  const file = { ...systemFile(cronFile(name)), mode: isPrivate ? "0600" : "0644", owner: "0" };
  return [
    ...requireUser(isSet("user") ? desired.user : undefined),
    marker === null
      ? { ...putContent(Buffer.from(formatCronFile(desired)), file), isNew: table.content === undefined }
      : {
          ...putContent(withMarkedJob(table, marker, desired, true), file),
          original: hashOriginal(table.content),
          oldContent: table.content,
        },
  ];
}

/** The job that needs {@link refuseBusyBox} is applied alone, because a batch runs only the script of its last job. */
function selectBatch({ config: { crontab, command } }: ValidateRequest<CronSettings>): string | undefined {
  if (crontab === null) return "cron files";
  return literalHash.test(String(command)) ? undefined : "crontabs";
}

function predictTable({
  step: { key, desired, found },
  earlier,
}: BatchPredictRequest<CronSettings, CronFacts>): ReadResult<CronFacts> | undefined {
  const last = earlier.at(-1);
  if (found.state !== "present") return undefined;
  if (desired.crontab === null || last === undefined)
    return earlier.some((other) => other.key === key) ? undefined : found;
  const [install] = last.operations;
  if (last.key !== key || install?.do !== "command") return undefined;
  const table = { content: install.stdin!.subarray(0, -endOfCrontab.length) };
  return { ...found, facts: { ...found.facts, table } };
}

function removeJob({
  prior,
  facts,
  ownership,
}: DeleteRequest<CronSettings, CronFacts>): readonly Operation[] {
  const { name, crontab, marker } = prior;
  const { table } = facts;
  if (crontab === null && marker === null) return removeText(table, { path: cronFile(name), follow: false });
  if (findJob(prior, facts) === undefined) return [];
  const rest =
    marker === null
      ? withEntry(table, matchesOwnLine(facts, name, prior), undefined)
      : withMarkedJob(table, marker, undefined, false);
  const createdCrontab = isCreated(ownership, getTableKey({ name, crontab }));
  if (crontab === null) return writeRemainder(table, rest, systemFile(cronFile(name)), createdCrontab);
  if (rest.length > 0 || !createdCrontab) return [installCrontab(crontab, facts, rest, false)];
  const remove = script`${beginCrontabEdit(crontab, facts)}
c3x_crontab ${crontab} -r </dev/null`;
  return [slowScript(`remove the empty crontab of ${crontab}`, remove, { work: `crontab ${crontab}` })];
}

function beginCrontabEdit(user: string, { listing = Buffer.alloc(0) }: CronFacts): Script {
  const print = script`c3x_crontab ${user} -l 2>/dev/null </dev/null`;
  return script`${crontabFunction}
${beginIndirectEdit(`crontab ${user}`, print, listing)}
${keepPrintedCopy(`/var/spool/cron/crontabs/${user}`, print)}`;
}

/** Matches a `#` that the shell would not treat as the start of a comment. */
const literalHash = /(\S|\\\s)#/;

/**
 * Fails on hosts with BusyBox cron, which truncates a line at any `#` (PARSE_EOL_COMMENTS in crond.c). It would run
 * `rm -r /srv/#old` as `rm -r /srv/`.
 */
const refuseBusyBox = script`case $(crontab --help 2>&1 </dev/null) in *BusyBox*)
  echo "BusyBox cron truncates a command at the first # and would run only the part before it. Move the command into a script." >&2
  exit 1
esac`;

const endOfCrontab = "(end of the crontab)";

/**
 * Returns the operation that replaces a user's crontab.
 *
 * The content is sent on standard input to keep it out of logs. It is followed by an end marker, because a lost
 * connection would otherwise be indistinguishable from the end of the input.
 *
 * @param mayBeTruncated whether the new job contains a `#` at which BusyBox cron would truncate it
 */
function installCrontab(user: string, facts: CronFacts, content: Buffer, mayBeTruncated: boolean): Operation {
  const newline = content.length === 0 || content.at(-1) === 0x0a ? "" : "\n";
  const { text } = script`LC_ALL=C
table=$(cat)
${beginCrontabEdit(user, facts)}
${mayBeTruncated ? refuseBusyBox : raw("")}
case $table in
  *${endOfCrontab}) table=\${table%${endOfCrontab}}; printf %s "$table" | c3x_crontab ${user} - ;;
  *) echo 'the crontab was truncated during the transfer' >&2; exit 1 ;;
esac`;
  return {
    do: "command",
    script: text,
    written: text,
    oldContent: facts.table.content,
    stdin: Buffer.concat([content, Buffer.from(newline + endOfCrontab)]),
    purpose: `install the crontab of ${user}`,
    work: `crontab ${user}`,
    accept: [0],
    shown: (output) => output,
  };
}

/**
 * @module Reads cron jobs from `/etc/cron.d` and from users' crontabs. Each crontab is read once with crontab(1),
 * because its location and header depend on the cron implementation.
 */

import {
  defineSystemQuery,
  definiteValue,
  getFileText,
  type Planned,
  ResponseError,
  raw,
  type Sections,
  script,
  type TextFile,
} from "../../framework/index.ts";
import crontabLibrary from "./crontab.sh";
import { type ExistingCronJob, parseCronFile, parseCrontab, parseMarkedJob, withoutHeader } from "./job.ts";
import type { CronSettings } from "./schema.ts";

export interface CronFacts {
  /** The job's file in `/etc/cron.d`, or the entire crontab that contains the job. */
  readonly table: TextFile;
  readonly job: ExistingCronJob | undefined;
  /** Whether the job belongs in a crontab that the user does not have yet. */
  readonly lacksCrontab: boolean;
  /** The output of `crontab -l`, including any header. It is undefined if the job is not in an existing crontab. */
  readonly listing?: Buffer | undefined;
  readonly hasCron: boolean;
  readonly hasDirectory: boolean;
  /** It is only determined on hosts with systemd or OpenRC. */
  readonly daemonProblem?: "not running" | "not enabled" | undefined;
}

/** Identifies a job by its name and the owner of its crontab. The owner is empty for a job in `/etc/cron.d`. */
export type CronQueryKey = readonly [name: string, crontab: string, marker: string];

export const cronFile = (name: string): string => `/etc/cron.d/${name}`;

/** Shell code that defines the function `c3x_crontab`. */
export const crontabFunction = raw(crontabLibrary);

/**
 * Shell patterns for the links that systemd and OpenRC create for a running and for an enabled cron daemon. The link of
 * journald shows that the host has a version of systemd that creates the former.
 */
const daemonLinks = [
  "/run/systemd/units/*:*cron* /run/systemd/units/*journald.service /*/systemd/system/*.wants/*cron*",
  "/run/openrc/started/*cron* /etc/runlevels/*/*cron*",
].join(" ");

const daemonLink = /[:/](?:busybox-|[df])?cron(?:d|ie)?(?:\.service|\.target)?$/;

function findDaemonProblem({ names }: Sections): CronFacts["daemonProblem"] {
  if (!names.some((name) => /^openrc$|^\/run\/.*journald/.test(name))) return undefined;
  const links = names.filter((name) => daemonLink.test(name));
  if (!links.some((link) => link.startsWith("/run/"))) return "not running";
  return links.some((link) => /\.wants\/|^\/etc\/runlevels\//.test(link)) ? undefined : "not enabled";
}

export const cronFacts = defineSystemQuery<CronFacts, CronQueryKey, Planned<CronSettings>>({
  subject: ({ name, crontab, marker }) => [name, definiteValue(crontab) ?? "", definiteValue(marker) ?? ""],
  files: ([name, crontab]) => (crontab === "" ? [cronFile(name)] : []),
  buildScript: (subjects) => script`${crontabFunction}
c3x_programs crontab
if [ -d /etc/cron.d ]; then c3x_section directory; fi
if [ -d /run/openrc ]; then c3x_section openrc; fi
for f in ${raw(daemonLinks)}; do [ ! -L "$f" ] || c3x_section "$f"; done
for user in ${[...new Set(subjects.map(([, user]) => user))].filter((user) => user !== "")}; do
  c3x_has crontab || break
  # shellcheck disable=SC2069 # The second call prints only its error output.
  if table=$(c3x_crontab "$user" -l 2>/dev/null && printf .); then c3x_section "crontab $user" "\${table%.}"
  elif id "$user" >/dev/null 2>&1; then c3x_section "error $user"; c3x_crontab "$user" -l 2>&1 >/dev/null
  fi
done`,
  isTidy: true,
  facts([file], sections, [name, user, marker]) {
    const table = file ?? readCrontab(sections, user);
    return {
      table,
      job: file === undefined ? readCrontabJob(getFileText(table), name, marker) : readJobFile(file, marker),
      lacksCrontab: file === undefined && !sections.has(`crontab ${user}`),
      listing: sections.bytes(`crontab ${user}`),
      hasCron: sections.hasProgram("crontab"),
      hasDirectory: sections.has("directory"),
      daemonProblem: findDaemonProblem(sections),
    };
  },
});

/**
 * Returns a user's crontab from the response. The content is empty if the user has no crontab.
 *
 * @throws ResponseError if the crontab could not be read, because treating it as empty would overwrite the user's jobs
 */
function readCrontab(sections: Sections, user: string): TextFile {
  const error = sections.get(`error ${user}`);
  if (error !== undefined && !/no crontab for|can't open .*No such file/.test(error))
    throw new ResponseError(`is in a crontab that cannot be read: ${error.split("\n")[0]}`);
  const text = withoutHeader(sections.bytes(`crontab ${user}`)?.toString("latin1") ?? "");
  return { content: Buffer.from(text, "latin1"), isPrivate: true };
}

const readCrontabJob = (text: string, name: string, marker: string): ExistingCronJob | undefined =>
  marker === "" ? parseCrontab(text, name) : parseMarkedJob(text, marker, false);

function readJobFile(table: TextFile, marker: string): ExistingCronJob | undefined {
  if (table.file === undefined) return undefined;
  const text = getFileText(table);
  const isIgnored = table.file.uid !== 0 || (table.file.mode & 0o022) !== 0 || !text.endsWith("\n");
  const job = marker === "" ? parseCronFile(text) : parseMarkedJob(text, marker, true);
  return job && { ...job, ...(isIgnored && { enabled: false }) };
}

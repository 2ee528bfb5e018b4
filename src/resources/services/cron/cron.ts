/**
 * @module `conn3x_cron`: a cron job.
 *
 * Faults of its peers that it avoids:
 * - Cron silently ignores the file, for its name, mode, owner or last line (ansible/ansible-modules-core#2316).
 * - An edited job is added beside the old one, and the header of the crontab grows with every run (ansible/ansible#3482,
 *   saltstack/salt#39309).
 * - A `%` cuts the command short without a word.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { raw, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { needsNamed } from "../../framework/accounts/settings.ts";
import type { StepKind } from "../../framework/kind.ts";
import { differingSettings } from "../../framework/observed-settings.ts";
import { obstacle, warningAt } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import { systemFile, withEntry } from "../../framework/system/config-files.ts";
import { converging } from "../../framework/system/converge.ts";
import { observeViews } from "../../framework/system/observe.ts";
import type { TextFile } from "../../framework/text/text-file.ts";
import { putContent, removeText } from "../../framework/text/write.ts";
import { requireUser } from "../shared/users.ts";
import { type CronFacts, type CronSubject, cronFacts, cronFile, crontabFunction } from "./facts.ts";
import { formatCronFile, formatCrontabLine, isLineOf } from "./job.ts";
import { cronSchema } from "./schema.ts";

export const cronKind: StepKind<CronFacts, CronSubject> = {
  role: "step",
  name: "cron",
  type: "conn3x_cron",
  example: `step "cleanup" {
  cron {
    name        = "cleanup"
    schedule    = "30 2 * * *"
    command     = "find /var/cache/web -type f -mtime +7 -delete"
    environment = { MAILTO = "ops@example.com" }
  }
}`,
  id: {
    from: ["name", "crontab"],
    of: ({ name, crontab }) => (crontab ? `${String(name)}:${String(crontab)}` : String(name)),
  },
  importForm: "NAME or NAME:CRONTAB",
  imported(identity) {
    const [name = "", crontab] = identity.slice(1).split(":");
    return { name, ...(crontab && { crontab }) };
  },
  check,
  facts: cronFacts,
  isOurs: ({ job }) => job !== undefined,
  observe: ({ job = {} }, object) => observeViews(cronSchema, object, job),
  needs: (object) => ["user", "crontab"].flatMap((attribute) => needsNamed(object, attribute, "user")),
  asFound: ["schedule", "command", "user", "environment", "enabled"],
  exclusive: ({ name, crontab }) => (crontab ? `crontab ${String(crontab)}` : cronFile(String(name))),
  ...converging({ noun: "cron job", schema: cronSchema, obstacle: findObstacle, operate, remove }),
};

function check({ command, crontab, environment }: PlainObject): readonly Diagnostic[] {
  if (typeof crontab === "string" && entriesOf(environment).length > 0) {
    const detail =
      "In a crontab they would apply to other jobs too. Write NAME=value before the command, or use user instead of crontab.";
    return [
      obstacle("environment", "cron-variables-require-file", "Variables need a file of their own", detail),
    ];
  }
  if (typeof command !== "string" || !command.replace(/\\./g, "").includes("%")) return [];
  const detail =
    'Cron ends the command at the first %, and passes the rest as its input. For a percent sign write \\%, in quotes "date +\\\\%F".';
  return [warningAt("command", "percent-sign-in-cron-command", "Percent sign in a cron command", detail)];
}

function findObstacle(
  { crontab }: PlainObject,
  { hasCron, hasDirectory }: CronFacts,
): Diagnostic | undefined {
  if (!hasCron) return missingProgram("name", "crontab", "cron or cronie");
  if (hasDirectory || crontab !== null) return undefined;
  return obstacle(
    "name",
    "cron-directory-not-found",
    "Host has no /etc/cron.d",
    'Its cron reads only the crontabs of users. Set crontab = "root".',
  );
}

function operate(want: PlainObject, { table, job }: CronFacts): readonly Operation[] {
  if (job !== undefined && differingSettings(cronSchema, want, job).length === 0) return [];
  if (want.crontab !== null) return [installCrontab(want, table, formatCrontabLine(want))];
  // A new file also where only its mode is wrong: cron reads files again when their directory changes.
  const file = { ...systemFile(cronFile(String(want.name))), mode: "0644", owner: "0" };
  return [...requireUser(setting(want, "user")), putContent(Buffer.from(formatCronFile(want)), file)];
}

function remove(prior: PlainObject, { table, job }: CronFacts): readonly Operation[] {
  if (prior.crontab === null) return removeText(table, { path: cronFile(String(prior.name)), follow: false });
  return job === undefined ? [] : [installCrontab(prior, table, undefined)];
}

/** Matches a `#` that does not start a comment for the shell. */
const literalHash = /(\S|\\\s)#/;

/** BusyBox's cron ends a line at any `#` (PARSE_EOL_COMMENTS in crond.c), so `rm -r /srv/#old` would run as `rm -r /srv/`. */
const refuseBusyBox = script`case $(crontab --help 2>&1 </dev/null) in *BusyBox*)
  echo "BusyBox's cron ends a command at the first #, and would run the part before it. Put the command into a script." >&2
  exit 1
esac`;

/** The table travels as input, which no log shows, with an end mark: a lost connection reads as the end of the input. */
function installCrontab(
  { name, crontab, command, enabled }: PlainObject,
  table: TextFile,
  line: string | undefined,
): Operation {
  const content = withEntry(table, isLineOf(String(name)), line);
  const newline = content.length === 0 || content.at(-1) === 0x0a ? "" : "\n";
  const end = "(end of the crontab)";
  const mayBeCut = line !== undefined && enabled !== false && literalHash.test(String(command));
  const { text } = script`${crontabFunction}
LC_ALL=C
table=$(cat)
${mayBeCut ? refuseBusyBox : raw("")}
case $table in
  *${end}) table=\${table%${end}}; printf %s "$table" | c3x_crontab ${String(crontab)} - ;;
  *) echo 'the crontab did not arrive completely' >&2; exit 1 ;;
esac`;
  return {
    do: "command",
    script: text,
    written: text,
    stdin: Buffer.concat([content, Buffer.from(newline + end)]),
    purpose: `install the crontab of ${String(crontab)}`,
    work: `crontab ${String(crontab)}`,
    accept: [0],
    shown: (output) => output,
  };
}

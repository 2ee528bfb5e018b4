/**
 * @module `conn3x_limits`: resource limits of logins, for pam_limits(8).
 *
 * Faults of Ansible's `pam_limits` and of hand-written files that it avoids: a limit that stays after it was taken out of the
 * configuration; a file that PAM never reads because it lacks `.conf`; items and values that PAM ignores in silence; a soft
 * limit above the hard one; `nofile` above `fs.nr_open`, which the kernel refuses at every login.
 *
 * Reported in ansible/ansible-modules-extras#1083.
 */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { script } from "../../../host/shell/script.ts";
import { at } from "../../../values/path.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../../values/plain.ts";
import { askDatabase, type Database, parseDatabase } from "../../framework/accounts/database.ts";
import type { NamedNeed, StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import type { Refusal } from "../../framework/operation.ts";
import type { PathSubject } from "../../framework/paths/subject.ts";
import { type Found, isOfPlan } from "../../framework/reading.ts";
import { askSections, parseSections } from "../../framework/sections.ts";
import { renderedFile } from "../../framework/text/rendered.ts";
import { type TextFile, textOf } from "../../framework/text/text-file.ts";
import { findLockouts } from "./lockout.ts";
import { limitsPath, limitsSchema, renderedFrom } from "./schema.ts";

interface LimitsFacts extends TextFile {
  /** `fs.nr_open`; only read for a change. */
  readonly mostOpenFiles?: number;
  /** Only read for a change. */
  readonly database?: Database;
}

const types = ["soft", "hard"] as const;
const limitsIn = (value: Plain | undefined): PlainObject => (isPlainObject(value) ? value : {});

const file = renderedFile({
  from: renderedFrom,
  render,
  target: ({ name }) => ({ path: limitsPath(String(name)), follow: true }),
});

export const limitsKind: StepKind<LimitsFacts, PathSubject> = {
  role: "step",
  name: "limits",
  type: "conn3x_limits",
  example: `step "open_files" {
  limits {
    name   = "50-www"
    domain = "@www-data"
    soft   = { nofile = 8192 }
    hard   = { nofile = 65536, core = 0 }
  }
}`,
  schema: limitsSchema,
  id: nameId,
  imported: importName,
  check: checkLimits,
  ...file,
  closer: {
    ask: (_facts, _object, look) =>
      look === "act" || isOfPlan(look)
        ? {
            ask: "script",
            hidesAnswer: true,
            script: askSections(askDatabase([], []), script`c3x_section nr_open; cat /proc/sys/fs/nr_open`),
          }
        : undefined,
    parse({ stdout }, facts) {
      const sections = parseSections(stdout);
      return { ...facts, mostOpenFiles: Number(sections.get("nr_open")), database: parseDatabase(sections) };
    },
  },
  observe: (facts, object) =>
    file.observe(facts, object.id === null ? { ...object, ...parse(textOf(facts)) } : object),
  needs: namedDomain,
  planCheck: (object, found, around) => [
    ...tooManyFiles(object, found).map(({ code, summary, detail }) => errorDiagnostic(code, summary, detail)),
    ...(found.state === "present" && found.facts.database && around?.login
      ? findLockouts(object, found.facts.database, around.login)
      : []),
  ],
  operate: (want, found) => [...tooManyFiles(want, found), ...file.operate(want, found)],
};

function render(settings: PlainObject): string {
  const lines = types.flatMap((type) =>
    Object.entries(limitsIn(settings[type]))
      .map(([item, value]) => `${settings.domain} ${type} ${item} ${value}\n`)
      .sort(),
  );
  return `# Managed by Conn3x.\n${lines.join("")}`;
}

/** For an import: the limits of the first domain in the file. */
function parse(text: string): PlainObject {
  const rows = text
    .split("\n")
    .map((line) => line.replace(/#.*/, "").trim().split(/\s+/))
    .filter((row) => row.length === 4);
  const domain = rows[0]?.[0] ?? "*";
  const limits = (type: string) => {
    const own = rows.filter((row) => row[0] === domain && (row[1] === type || row[1] === "-"));
    return own.length === 0 ? null : Object.fromEntries(own.map((row) => row.slice(2)));
  };
  return { domain, soft: limits("soft"), hard: limits("hard") };
}

function checkLimits({ soft, hard }: PlainObject): readonly Diagnostic[] {
  const where = { attribute: at("soft") };
  if (soft === null && hard === null)
    return [errorDiagnostic("missing-argument", "Missing limits", "Set soft, hard, or both.", where)];
  const amount = (value: Plain | undefined) =>
    typeof value !== "string" ? NaN : /^\d+$/.test(value) ? Number(value) : Infinity;
  return Object.entries(limitsIn(soft))
    .filter(
      ([item, value]) =>
        item !== "nice" && item !== "priority" && amount(value) > amount(limitsIn(hard)[item]),
    )
    .map(([item]) => ({
      ...errorDiagnostic(
        "soft-limit-exceeds-hard-limit",
        "Soft limit is above the hard one",
        `Logins would get the hard limit of ${item}. Raise that too.`,
        where,
      ),
      withoutValues: "Logins would get the hard limit. Raise that too.",
    }));
}

function namedDomain({ domain }: PlainObject): readonly NamedNeed[] {
  if (typeof domain !== "string" || /[*%:]/.test(domain)) return [];
  return [
    { what: domain.startsWith("@") ? "group" : "user", name: domain.replace(/^@/, ""), attribute: "domain" },
  ];
}

function tooManyFiles(want: PlainObject, found: Found<LimitsFacts>): readonly Refusal[] {
  const most = (found.state === "present" && found.facts.mostOpenFiles) || Infinity;
  if (!types.some((type) => Number(limitsIn(want[type]).nofile) > most)) return [];
  const detail = `nofile is above the host's fs.nr_open, ${most}: the kernel refuses it, and logins can fail. Lower it, or raise fs.nr_open in an earlier step.`;
  return [
    { do: "refuse", code: "open-files-limit-too-high", summary: "Limit of open files is too high", detail },
  ];
}

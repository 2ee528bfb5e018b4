/** @module Defines `conn3x_getent`, which reads a database of the name service, such as `passwd`. */

import {
  at,
  defineRead,
  defineRecordsQuery,
  errorDiagnostic,
  listOf,
  mapOf,
  maskResult,
  ofType,
  type Planned,
  publicResult,
  type ReadResult,
  readSettings,
  type Sections,
  script,
  sensitiveRead,
  sensitiveResult,
  splitWords,
  string,
  stringType,
  Unknown,
  unreadable,
} from "../../framework/index.ts";

const checkWord = (word: string) => (/^[^-]/.test(word) ? undefined : 'must not be empty or start with "-"');

const entriesType = mapOf(listOf(stringType));

const getentSettings = {
  database: string({
    required: true,
    description: "The database, such as `passwd`, `group`, `hosts` or `services`.",
    check: checkWord,
  }),
  key: string({
    optional: true,
    description: "The name or number to look up. By default, all entries are read.",
    check: checkWord,
  }),
  separator: string({
    optional: true,
    description:
      "The string between the fields of an entry. Defaults to `:` for `passwd`, `group`, `shadow` and `gshadow`, and to white space for other databases.",
    check: (separator) => (separator === "" ? "must not be empty" : undefined),
  }),
  sensitive: sensitiveRead("`sensitive_entries`"),
  ...readSettings,
  entries: ofType(entriesType, {
    ...publicResult("entries"),
    reveals: ["key"],
    description:
      "A map from the first field of each entry to the list of its other fields. It is empty if `key` is not found. If several entries have the same first field, the first one is used.",
  }),
  sensitive_entries: ofType(entriesType, {
    ...sensitiveResult("entries"),
    description: "The entries, if `sensitive` is set.",
  }),
};

const passwordDatabases: readonly unknown[] = ["shadow", "gshadow"];
const accountDatabases: readonly unknown[] = ["passwd", "group", ...passwordDatabases];

export const getentKind = defineRead({
  name: "getent",
  description: "Looks up users, groups, hosts or other entries with `getent`.",
  example: `step "account" {
  getent {
    database = "passwd"
    key      = "deploy"
  }
}

step "profile" {
  file {
    path    = "/etc/app/home"
    content = step.account.entries["deploy"][4]
  }
}`,
  settings: getentSettings,
  validate: ({ config: { database, sensitive } }) =>
    passwordDatabases.includes(database) && sensitive !== true && !(sensitive instanceof Unknown)
      ? [passwordHashesError]
      : [],
  id: { from: ["database"], format: ({ settings }) => `getent ${settings.database}` },
  query: defineRecordsQuery({
    subject: ({ database, key }: Planned<typeof getentSettings>) =>
      [database, key].filter((word) => typeof word === "string"),
    print: (words) => script`c3x_section entries; getent ${words} 2>/dev/null; c3x_section status "$?"`,
    parse: parseLines,
  }),
  results(lines, { database, separator, sensitive }) {
    const between = separator ?? (accountDatabases.includes(database) ? ":" : null);
    const rows = (sensitive ? lines : lines.map((line) => maskResult(line))).map((line) =>
      between === null ? splitWords(line) : line.split(between),
    );
    const entries = Object.fromEntries(rows.reverse().map(([first = "", ...rest]) => [first, rest]));
    return sensitive ? { sensitive_entries: entries } : { entries };
  },
  watchedPaths: ({ database }) => [
    database?.includes("hosts") ? "/etc/hosts" : `/etc/${database}`,
    "/etc/nsswitch.conf",
  ],
  inputs({ database, entries, sensitive_entries }) {
    const isFound = Object.keys(entries ?? sensitive_entries ?? {}).length > 0;
    return { paths: isFound && accountDatabases.includes(database) ? [`/etc/${database}`] : [] };
  },
});

const passwordHashesError = errorDiagnostic(
  "invalid-value",
  "Database contains password hashes",
  "Set sensitive = true, and read the result as sensitive_entries.",
  { attribute: at("database") },
);

/** The reasons for the exit statuses of getent(1) and of the shell. Status 2 only means that the key was not found. */
const failures: ReadonlyMap<string | undefined, string> = new Map([
  ["1", "getent does not support this database"],
  ["3", 'this database cannot be listed, so "key" is required'],
  ["127", "getent is not installed"],
]);

function parseLines(record: Sections): ReadResult<readonly string[]> {
  const status = record.get("status");
  return status === "0" || status === "2"
    ? { state: "present", facts: record.lines("entries") }
    : unreadable(`could not be read: ${failures.get(status) ?? "getent failed"}`);
}

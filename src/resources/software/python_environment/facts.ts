/**
 * @module Facts about virtual environments from the names of files and their owner, without running anything in
 * them: each installed project has a `NAME-VERSION.dist-info` (PyPA, "Recording installed projects").
 */

import { reasonPhrases } from "../../../host/shell/failure-reasons.ts";
import { script } from "../../../host/shell/script.ts";
import type { ResolvedDirectory } from "../../framework/paths/settings.ts";
import type { FactQuery, Found } from "../../framework/reading.ts";
import { askRecords, parseRecords, type Sections } from "../../framework/sections.ts";
import { definite, type Planned } from "../../framework/typed-settings.ts";
import { reportOwner } from "../shared/as-owner.ts";
import { reportLocation, unsafeLocation } from "../shared/unsafe-location.ts";
import { newestRequirements } from "./newest-requirements.ts";
import { type EnvironmentSettings, environmentSettings, projectOf } from "./schema.ts";

export interface EnvironmentFacts extends ResolvedDirectory {
  /** `broken`: its interpreter is gone, or is of another version by now. `occupied`: something else is at the path. */
  readonly condition: "absent" | "occupied" | "broken" | "working";
  readonly versions: ReadonlyMap<string, string>;
  readonly hasNewerRequirements: boolean;
  /** Of the directory, where the object has an `owner`. */
  readonly owner: string | undefined;
  /** The interpreters of the host, if it lacks the wanted one. */
  readonly otherInterpreters: readonly string[] | undefined;
}

export type EnvironmentSubject = readonly [
  path: string,
  python: string,
  requirementsFile: string,
  owner: string,
];

const functions = script`${reportLocation}
${reportOwner}
${newestRequirements}
c3x_environment() {
  c3x_has "$2" || c3x_section no_python
  for f in /usr/bin/python3.[0-9] /usr/bin/python3.[0-9][0-9] /usr/local/bin/python3.[0-9][0-9]; do
    [ -x "$f" ] || continue
    c3x_section interpreter "\${f##*/}"
    # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef, and POSIX has had it since 2024.
    if [ "$1/bin/python" -ef "$f" ] && ! [ -d "$1/lib/\${f##*/}" ]; then c3x_section broken; fi
  done
  if ! [ -f "$1/pyvenv.cfg" ]; then
    c3x_report_location "$1"
    f=$1
    while [ -n "$f" ] && ! [ -e "$f" ]; do f=\${f%/*}; done
    if [ -d "$f" ] && ! [ -x "$f" ]; then c3x_section hidden; fi
    for f in "$1"/* "$1"/.[!.]*; do
      if [ -e "$f" ] || [ -f "$1" ]; then c3x_section occupied; break; fi
    done
    return
  fi
  c3x_section environment
  if cd -P -- "$1" 2>/dev/null; then c3x_section real "$PWD"; cd /; fi
  c3x_report_owner "$1" "$4"
  # shellcheck disable=SC2015 # The environment is broken if either file is missing.
  [ -x "$1/bin/python" ] && [ -f "$1/bin/activate" ] || c3x_section broken
  # shellcheck disable=SC3013 # dash, bash and BusyBox have -nt, and POSIX has had it since 2024.
  if [ -n "$3" ] && [ "$(c3x_newest_requirements "$3")" -nt "$1/pyvenv.cfg" ]; then c3x_section newer; fi
  for f in "$1"/lib/*/site-packages/*.dist-info "$1"/lib/*/site-packages/*.egg-info; do c3x_section project "\${f##*/}"; done
}`;

export const environmentFacts: FactQuery<
  EnvironmentFacts,
  EnvironmentSubject,
  Planned<EnvironmentSettings>
> = {
  subject: (settings) => [
    settings.path,
    definite(settings.python) ?? environmentSettings.python.standard,
    definite(settings.requirements_file) ?? "",
    definite(settings.owner) ?? "",
  ],
  ask: (subjects) =>
    askRecords(
      subjects.map((subject) => script`c3x_environment ${subject}`),
      functions,
    ),
  parse: (stdout, subjects) => parseRecords(stdout, subjects.length).map(foundOf),
};

function foundOf(record: Sections): Found<EnvironmentFacts> {
  if (record.has("hidden"))
    return { state: "unreadable", why: `is in a directory that the user ${reasonPhrases.searchDenied}` };
  const projects = record.all("project").flatMap((file) => {
    const [, name, version] =
      /^([A-Za-z0-9][\w.-]*?)-(\d[\w.!+]*)(?:-py[\d.]+)?\.(?:dist|egg)-info$/.exec(file) ?? [];
    return name === undefined ? [] : [[projectOf(name), version!] as const];
  });
  const facts = {
    condition: conditionOf(record),
    versions: new Map(projects),
    hasNewerRequirements: record.has("newer"),
    realPath: record.get("real"),
    owner: record.get("owner"),
    otherInterpreters: record.has("no_python") ? record.all("interpreter") : undefined,
  };
  return unsafeLocation(record) ?? { state: "present", facts };
}

function conditionOf(record: Sections): EnvironmentFacts["condition"] {
  if (record.has("environment")) return record.has("broken") ? "broken" : "working";
  return record.has("occupied") ? "occupied" : "absent";
}

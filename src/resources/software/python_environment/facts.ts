/**
 * @module Reads virtual environments without running any code in them. Each
 * installed project has a `NAME-VERSION.dist-info` directory (PyPA, "Recording installed projects").
 */

import {
  buildRecordsScript,
  definiteValue,
  type FactQuery,
  lines,
  type Planned,
  parseRecords,
  type ReadResult,
  type ResolvedDirectory,
  raw,
  type Sections,
  safetyCheckFunctions,
  script,
  unreadable,
} from "../../framework/index.ts";
import { parseUnsafeLocation, reportLocation, reportOwner } from "../shared/run-as-owner.ts";
import factsLibrary from "./facts.sh";
import hashRequirementsLibrary from "./hash-requirements.sh";
import { environmentSettings, type PythonEnvironmentSettings, parseProjectName } from "./schema.ts";

export interface VirtualenvFacts extends ResolvedDirectory {
  /**
   * The state of the virtual environment. `broken` means that its interpreter is missing or now has a different
   * version. `occupied` means that the path holds something other than a virtual environment.
   */
  readonly condition: "absent" | "occupied" | "broken" | "working";
  readonly versions: ReadonlyMap<string, string>;
  readonly hasChangedRequirements: boolean;
  /** The owner of the environment's directory. It is undefined unless the step sets `owner`. */
  readonly owner: string | undefined;
  /**
   * The Python interpreters that were found on the host, to suggest if the configured one is missing. Otherwise it is
   * undefined.
   */
  readonly otherInterpreters: readonly string[] | undefined;
}

export type VirtualenvQueryKey = readonly [
  path: string,
  python: string,
  requirementsFile: string,
  owner: string,
];

const functions = lines([
  reportLocation,
  reportOwner,
  safetyCheckFunctions,
  raw(hashRequirementsLibrary),
  raw(factsLibrary),
]);

export const environmentFacts: FactQuery<
  VirtualenvFacts,
  VirtualenvQueryKey,
  Planned<PythonEnvironmentSettings>
> = {
  subject: (settings) => [
    settings.path,
    definiteValue(settings.python) ?? environmentSettings.python.default,
    definiteValue(settings.requirements_file) ?? "",
    definiteValue(settings.owner) ?? "",
  ],
  buildScript: (subjects) =>
    buildRecordsScript(
      subjects.map((subject) => script`c3x_environment ${subject}`),
      functions,
    ),
  parse: (stdout, subjects) => parseRecords(stdout, subjects.length).map(parseEnvironmentFacts),
};

function parseEnvironmentFacts(record: Sections): ReadResult<VirtualenvFacts> {
  if (record.has("hidden"))
    return unreadable("is in a directory that the user cannot access", "search-denied");
  const projects = record.all("project").flatMap((file) => {
    const [, name, version] =
      /^([A-Za-z0-9][\w.-]*?)-(\d[\w.!+]*)(?:-py[\d.]+)?\.(?:dist|egg)-info$/.exec(file) ?? [];
    return name === undefined ? [] : [[parseProjectName(name), version!] as const];
  });
  const facts = {
    condition: parseCondition(record),
    versions: new Map(projects),
    hasChangedRequirements: record.has("changed"),
    realPath: record.get("real"),
    owner: record.get("owner"),
    otherInterpreters: record.has("no_python") ? record.all("interpreter") : undefined,
  };
  return parseUnsafeLocation(record) ?? { state: "present", facts };
}

function parseCondition(record: Sections): VirtualenvFacts["condition"] {
  if (record.has("environment")) return record.has("broken") ? "broken" : "working";
  return record.has("occupied") ? "occupied" : "absent";
}

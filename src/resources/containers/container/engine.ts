/**
 * @module Selects Podman or Docker, and inspects containers, networks and volumes in batches. The commands are
 * identical for both engines.
 */

import {
  buildRecordsScript,
  type CommandResponse,
  definiteValue,
  knownEntries,
  oneOf,
  type Plain,
  type Planned,
  parseRecords,
  type ReadFailureRequest,
  ResponseError,
  raw,
  reportReadFailure,
  type Script,
  type ScriptOperation,
  script,
  splitNonEmptyLines,
  string,
  warningDiagnostic,
} from "../../framework/index.ts";
import engineLibrary from "./engine.sh";

/**
 * The supported container engines. The type is `string` instead of a union so that it also covers unvalidated engine
 * names from import IDs.
 */
const engines: readonly string[] = ["podman", "docker"];

/** The settings that identify a container, network or volume. */
export const engineSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name in Podman or Docker.",
    check: (name) =>
      /^[A-Za-z0-9][\w.-]+$/.test(name)
        ? undefined
        : "must be at least two characters long, start with a letter or digit, and contain only letters, digits, `_`, `.` and `-`",
  }),
  engine: oneOf(engines, {
    optional: true,
    computed: true,
    observed: true,
    identity: true,
    description:
      "The container engine, `podman` or `docker`, which runs as the effective user. Defaults to the installed one.",
  }),
};

/** Builds the resource ID of a container, network or volume from its name. */
export const engineObjectId = {
  from: ["name"],
  format: ({ settings }: { readonly settings: { readonly name: string } }) => settings.name,
} as const;

/** The `import` hooks that containers, networks and volumes share. */
export const engineObjectImport = {
  format: "NAME or ENGINE/NAME",
  parse({ id }: { readonly id: string }) {
    const [, engine, name = ""] = /^\/(?:(.*)\/)?(.*)$/.exec(id) ?? [];
    return { name, engine: engine || undefined };
  },
};

/**
 * Identifies a container, network or volume to inspect. If `engine` is empty, Podman or Docker is detected on the host.
 */
export type EngineInspectTarget = { readonly name: string; readonly engine: string };

export const toEngineSubject = ({ name, engine }: Planned<typeof engineSettings>): EngineInspectTarget => ({
  name,
  engine: definiteValue(engine) ?? "",
});

/**
 * Validates the keys in a map of environment variables, labels or driver options. Returns an error message, or
 * undefined if all keys are valid.
 */
export const checkMapKeys = (map: Readonly<Record<string, string>>): string | undefined =>
  Object.keys(map).every((key) => /^\w[\w./[\]-]*$/.test(key))
    ? undefined
    : "must have keys that contain only letters, digits and the characters `_./[]-`";

/** Formats the entries of a map as `KEY=VALUE` strings, skipping values that are unknown until apply. */
export const formatAssignments = (map: Plain | undefined): readonly string[] =>
  knownEntries(map).map((entry) => entry.join("="));

export const hasSameEntries = (a: Plain, b: Plain): boolean =>
  formatAssignments(a).join("\0") === formatAssignments(b).join("\0");

/** Creates an operation that runs a script of Podman or Docker commands on the host. */
export const engineOperation = (purpose: string, text: Script, advice?: string): ScriptOperation => ({
  do: "script",
  dedicatedChannel: true,
  purpose,
  script: text,
  ...(advice && { advice }),
});

/** The parsed JSON output of a container engine's `inspect` commands. */
export interface InspectOutput {
  readonly engine: string;
  /**
   * The inspected containers, networks or volumes, keyed by name. `inspect` also matches ID prefixes, so looking
   * results up by name filters out accidental matches.
   */
  readonly byName: ReadonlyMap<string, object>;
  /** The result of each additional `inspect` call, such as the images of the containers. */
  readonly relatedObjects: readonly (readonly object[])[];
}

/**
 * Returns an error handler for a failed Podman or Docker query. If the query failed because both engines are installed,
 * the plan only shows a warning, because the `engine` setting may not be known until apply.
 */
export const reportEngineFailure =
  (noun: string) => (request: Pick<ReadFailureRequest<unknown>, "failure" | "phase">) =>
    reportReadFailure(noun)(request).map((refusal) =>
      request.phase === "plan" &&
      request.failure.state === "unreadable" &&
      request.failure.cause === "ambiguous-engine"
        ? warningDiagnostic(refusal.code, refusal.summary, refusal.detail)
        : refusal,
    );

/**
 * The separator that the shell function `c3x_inspect` prints between the stdout and stderr of Podman or Docker. It is a
 * control character, so it cannot appear unescaped in the JSON on stdout.
 */
const stderrSeparator = "\x1e";

/**
 * Defines a batched query that inspects containers, networks or volumes. The inspect script runs once per engine
 * (Podman or Docker).
 *
 * @param inspect returns a script that calls `c3x_inspect TYPE NAME…` at least once; each call stores the engine's
 *   output in `$c3x_inspected`
 */
export function defineInspectQuery<S extends EngineInspectTarget>(
  inspect: (subjects: readonly S[]) => Script,
) {
  const byEngine = (subjects: readonly S[]) => [...Map.groupBy(subjects, ({ engine }) => engine)];
  return {
    buildScript: (subjects: readonly S[]): Script =>
      buildRecordsScript(
        byEngine(subjects).map(([engine, group]) => script`c3x_choose_engine ${engine}; ${inspect(group)}`),
        raw(engineLibrary),
      ),
    /**
     * Returns the `inspect` result for each requested container, network or volume.
     *
     * @throws ResponseError if an engine failed or printed invalid JSON
     */
    parse(stdout: Buffer, subjects: readonly S[]): readonly InspectOutput[] {
      const groups = byEngine(subjects);
      const records = parseRecords(stdout, groups.length);
      const found = new Map(
        groups.map(([key, { length }], i) => {
          const record = records[i]!;
          const engine = record.get("engine") ?? "";
          const [first = [], ...others] = record
            .all("inspected")
            .map((text) => parseInspectOutput(text, length === 1));
          const byName = new Map(first.map((one) => [String(one.Name ?? one.name).replace(/^\//, ""), one]));
          return [key, { engine, byName, relatedObjects: others }];
        }),
      );
      return subjects.map(({ engine }) => found.get(engine)!);
    },
  };
}

const harmlessErrorPattern =
  /no such (?:container|image|network|volume|object)|network (?:\S+ )?not found|image not known|level=warn|^WARN|^Emulate Docker|^$/i;

/**
 * Matches the "ambiguous ID" error. It occurs if a name such as `db` does not exist but is a prefix of several
 * hexadecimal IDs. Podman then returns no results for the other names either.
 */
const ambiguousIdPattern = /more than one result|multiple IDs found|is ambiguous/i;

/**
 * Parses the output of `c3x_inspect`. Podman and Docker use the same exit status for "not found" and "daemon not
 * running", so the error message is used to distinguish them.
 */
function parseInspectOutput(
  inspected: string,
  isOnlySubject: boolean,
): readonly { Name?: string; name?: string }[] {
  const [json = "", errors = ""] = inspected.split(stderrSeparator);
  const problem = errors
    .split("\n")
    .find((line) => !harmlessErrorPattern.test(line) && !(isOnlySubject && ambiguousIdPattern.test(line)));
  if (problem !== undefined) throw new ResponseError(`could not be inspected: ${problem}`);
  try {
    return [...(JSON.parse(json.trim() || "[]") ?? [])];
  } catch (cause) {
    throw new ResponseError("could not be inspected: the container engine did not return a JSON array", {
      cause,
    });
  }
}

/**
 * Returns the non-empty output lines of a Podman or Docker list command.
 *
 * @throws ResponseError if the command failed
 */
export function parseListOutput({ status, stdout, stderr }: CommandResponse): readonly string[] {
  if (status !== 0) throw new ResponseError(`could not be inspected: ${stderr.toString("utf8").trim()}`);
  return splitNonEmptyLines(stdout.toString("utf8"));
}

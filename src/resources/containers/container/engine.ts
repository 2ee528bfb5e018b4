/**
 * @module Podman and Docker through their command lines, which agree in all that is used here: choosing one, and inspecting all
 * objects of a kind with one run of it.
 */

import {
  buildRecordsScript,
  type CommandResponse,
  definiteValue,
  groupBy,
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

/** The type is not narrower because the engine in an import id is not validated. */
const engines: readonly string[] = ["podman", "docker"];

/** The identity of containers, networks and volumes. */
export const engineSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the object in the container engine.",
    check: (name) =>
      /^[A-Za-z0-9][\w.-]+$/.test(name)
        ? undefined
        : "must consist of at least two letters, digits, `_`, `.` or `-`, and must start with a letter or digit",
  }),
  engine: oneOf(engines, {
    optional: true,
    computed: true,
    observed: true,
    identity: true,
    description:
      "The container engine, either `podman` or `docker`. It runs as the effective user. Defaults to the engine that is installed on the host.",
  }),
};

/** The hooks `occupies.id` of containers, networks and volumes. */
export const engineObjectId = {
  from: ["name"],
  format: ({ settings }: { readonly settings: { readonly name: string } }) => settings.name,
} as const;

/** The hooks `import` of containers, networks and volumes. */
export const engineObjectImport = {
  format: "NAME or ENGINE/NAME",
  parse({ id }: { readonly id: string }) {
    const [, engine, name = ""] = /^\/(?:(.*)\/)?(.*)$/.exec(id) ?? [];
    return { name, engine: engine || undefined };
  },
};

/** An empty `engine`: the one that the host has. */
export type EngineSubject = { readonly name: string; readonly engine: string };

export const engineSubject = ({ name, engine }: Planned<typeof engineSettings>): EngineSubject => ({
  name,
  engine: definiteValue(engine) ?? "",
});

export const badKeys = (map: Readonly<Record<string, string>>): string | undefined =>
  Object.keys(map).every((key) => /^\w[\w./[\]-]*$/.test(key))
    ? undefined
    : "must have keys that contain only letters, digits and the characters `_./[]-`";

/** `KEY=VALUE` for each entry. */
export const assignments = (map: Plain | undefined): readonly string[] =>
  knownEntries(map).map((entry) => entry.join("="));

export const sameEntries = (a: Plain, b: Plain): boolean =>
  assignments(a).join("\0") === assignments(b).join("\0");

export const engineOperation = (purpose: string, text: Script, advice?: string): ScriptOperation => ({
  do: "script",
  own: true,
  purpose,
  script: text,
  ...(advice && { advice }),
});

/** What one engine reported, as parsed from its JSON. */
export interface Inspection {
  readonly engine: string;
  /** What the first `c3x_inspect` found. Engines also answer to the beginning of an id: only the name counts. */
  readonly byName: ReadonlyMap<string, object>;
  /** What the others found. */
  readonly further: readonly object[];
}

/** Returns a `read.onFailure` hook. A plan cannot tell an unset `engine` from an unknown one, so it only warns about two engines. */
export const reportEngineFailure =
  (noun: string) => (request: Pick<ReadFailureRequest<unknown>, "failure" | "phase">) =>
    reportReadFailure(noun)(request).map((refusal) =>
      request.phase === "plan" &&
      request.failure.state === "unreadable" &&
      request.failure.cause === "ambiguous-engine"
        ? warningDiagnostic(refusal.code, refusal.summary, refusal.detail)
        : refusal,
    );

/** `c3x_inspect` prints this after an engine's JSON, in which control characters are escaped. */
const errorsFollow = "\x1e";

/**
 * A question for all subjects, asked once for each engine.
 *
 * @param inspect calls `c3x_inspect TYPE NAME…`, once or more; `$c3x_inspected` then has what the engine printed
 */
export function inspections<S extends EngineSubject>(inspect: (subjects: readonly S[]) => Script) {
  const byEngine = (subjects: readonly S[]) => [...groupBy(subjects, ({ engine }) => engine)];
  return {
    buildScript: (subjects: readonly S[]): Script =>
      buildRecordsScript(
        byEngine(subjects).map(([engine, group]) => script`c3x_choose_engine ${engine}; ${inspect(group)}`),
        raw(engineLibrary),
      ),
    /** @returns for each subject what its engine reported @throws ResponseError */
    parse(stdout: Buffer, subjects: readonly S[]): readonly Inspection[] {
      const groups = byEngine(subjects);
      const records = parseRecords(stdout, groups.length);
      const found = new Map(
        groups.map(([key, { length }], i) => {
          const record = records[i]!;
          const engine = record.get("engine") ?? "";
          const [first = [], ...others] = record
            .all("inspected")
            .map((text) => parseList(text, length === 1));
          const byName = new Map(first.map((one) => [String(one.Name ?? one.name).replace(/^\//, ""), one]));
          return [key, { engine, byName, further: others.flat() }];
        }),
      );
      return subjects.map(({ engine }) => found.get(engine)!);
    },
  };
}

const harmless =
  /no such (?:container|image|network|volume|object)|network (?:\S+ )?not found|image not known|level=warn|^WARN|^Emulate Docker|^$/i;

/** A name such as `db` that nothing has is also tried as the beginning of an id. Podman then reports no other object either. */
const ambiguous = /more than one result|multiple IDs found|is ambiguous/i;

/** Both engines fail alike for a missing object and for a daemon that is down: only their words tell the two apart. */
function parseList(inspected: string, isAlone: boolean): readonly { Name?: string; name?: string }[] {
  const [json = "", errors = ""] = inspected.split(errorsFollow);
  const problem = errors
    .split("\n")
    .find((line) => !harmless.test(line) && !(isAlone && ambiguous.test(line)));
  if (problem !== undefined) throw new ResponseError(`could not be inspected: ${problem}`);
  try {
    return [...(JSON.parse(json.trim() || "[]") ?? [])];
  } catch (cause) {
    throw new ResponseError("could not be inspected: the container engine did not return a JSON array", {
      cause,
    });
  }
}

/** The lines that a listing printed. @throws ResponseError when it failed */
export function listed({ status, stdout, stderr }: CommandResponse): readonly string[] {
  if (status !== 0) throw new ResponseError(`could not be inspected: ${stderr.toString("utf8").trim()}`);
  return splitNonEmptyLines(stdout.toString("utf8"));
}

/** @module Reads `conformance.json`, which defines the test cases for a plug-in. See docs/guides/extending.md#write-a-plug-in-in-another-language. */
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { didYouMean } from "../../diagnostics/suggestions.ts";
import { readJsonFile } from "../../plugins/json-file.ts";
import { PluginError } from "../../plugins/program/plugin-error.ts";
import { isJsonObject } from "../../values/json/json-tree.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { LifecycleCase } from "../testing/lifecycle-case.ts";

export interface ConformanceCasesFile {
  readonly cases: readonly ConformanceCase[];
  /** The settings of the `ssh` block for the test host. If it is unset, the tests run on the local machine. */
  readonly ssh?: PlainObject;
  /**
   * The environment variables to pass to the plug-in. A variable is passed only if the plug-in's manifest also lists
   * it.
   */
  readonly environment?: readonly string[];
}

/**
 * One test case in `conformance.json`, the JSON form of a {@link LifecycleCase}. In strings, `{root}` stands for the
 * test directory. The `edited` and `another` fields are merged over `settings`, so they only need to list the
 * differences.
 */
interface ConformanceCase {
  readonly settings: PlainObject;
  readonly proof: string;
  readonly vanish: string;
  readonly prepare?: string;
  readonly edited?: PlainObject;
  readonly another?: PlainObject;
  readonly drift?: string;
  readonly drifted?: readonly string[];
}

const typeChecks = {
  object: isJsonObject,
  list: Array.isArray,
  string: (json: unknown) => typeof json === "string",
};
type ExpectedJsonFieldTypes = Readonly<Record<string, keyof typeof typeChecks>>;

const fileShape: ExpectedJsonFieldTypes = { cases: "list", ssh: "object", environment: "list" };
const caseShape: ExpectedJsonFieldTypes = {
  settings: "object",
  proof: "string",
  vanish: "string",
  prepare: "string",
  edited: "object",
  another: "object",
  drift: "string",
  drifted: "list",
};

/**
 * Reads and validates a `conformance.json` file.
 *
 * @throws PluginError if the file is missing or invalid
 */
export function readCases(path: string): ConformanceCasesFile {
  const read = readJsonFile(path);
  if (!("json" in read)) throw new PluginError(read);
  const problem = findFileProblem(read.json);
  if (problem === undefined) return read.json as ConformanceCasesFile;
  throw new PluginError(
    errorDiagnostic(
      "invalid-conformance-cases",
      "Invalid test cases",
      `${path}: ${problem} To generate an example, run "conn3x plugin new NAME -language=python".`,
    ),
  );
}

function findFileProblem(json: unknown): string | undefined {
  if (json === undefined) return "The file does not exist.";
  const problem = findShapeProblem(json, fileShape, ["cases"]);
  if (problem !== undefined) return problem;
  const { cases } = json as ConformanceCasesFile;
  if (cases.length === 0) return 'The "cases" list must not be empty.';
  return cases.map((one) => findShapeProblem(one, caseShape, ["settings", "proof", "vanish"])).find(Boolean);
}

function findShapeProblem(
  json: unknown,
  shape: ExpectedJsonFieldTypes,
  required: readonly string[],
): string | undefined {
  if (!isJsonObject(json)) return `Expected an object that contains ${required.map(quoted).join(", ")}.`;
  for (const name of [...Object.keys(json), ...required]) {
    if (!Object.hasOwn(shape, name))
      return `The key ${quoted(name)} is not supported.${didYouMean(name, Object.keys(shape))}`;
    if (!typeChecks[shape[name]!](json[name]))
      return `The value of ${quoted(name)} must be a JSON ${shape[name]}.`;
  }
  return undefined;
}

const substituteRoot =
  <T>(json: T) =>
  (root: string): T =>
    JSON.parse(JSON.stringify(json), (_, part) =>
      typeof part === "string" ? part.replaceAll("{root}", root) : part,
    );

export function toLifecycleCase(type: string, title: string, testCase: ConformanceCase): LifecycleCase {
  const { settings, proof, vanish, prepare = "true", edited, another = {}, drift, drifted = [] } = testCase;
  const [known] = Object.keys(another);
  return {
    type,
    title,
    settings: substituteRoot(settings),
    proof: substituteRoot(proof),
    vanish: substituteRoot(vanish),
    prepare: substituteRoot(prepare),
    ...(edited && { edited: substituteRoot({ ...settings, ...edited }) }),
    ...(known !== undefined && { known, another: substituteRoot({ ...settings, ...another }) }),
    ...(drift !== undefined && { drift: { script: substituteRoot(drift), paths: drifted } }),
  };
}

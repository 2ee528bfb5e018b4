/** @module The Jinja cases, and their evaluation by Conn3x. `test/engines/differential` evaluates them with Ansible. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  evaluateString,
  evaluateVariable,
  JinjaError,
  type JinjaValue,
  renderTemplateFile,
  toPythonString,
} from "../../../src/lang/jinja/index.ts";

export interface JinjaCase {
  /** The line in `cases.txt`. */
  readonly title: string;
  readonly form: "string" | "file" | "unsupported";
  readonly source: string;
}

export const fixtures = join(import.meta.dirname, "fixtures");
export const recordPath = join(import.meta.dirname, "fixtures/recorded.json");

/** Parses a line of `cases.txt`. */
function parseCase(title: string): JinjaCase {
  const [, form = "string", source = ""] = /^(?:(file|unsupported):)?(.*)$/.exec(title)!;
  return {
    title,
    form: form as JinjaCase["form"],
    source: source.replaceAll("⏎", "\n").replaceAll("␍", "\r"),
  };
}

export const jinjaCases = readFileSync(join(import.meta.dirname, "cases.txt"), "utf8")
  .split("\n")
  .filter((line) => line !== "" && !line.startsWith("# "))
  .map(parseCase);

const values = evaluateString("{{ text | from_json }}", {
  variables: () => readFileSync(join(fixtures, "variables.json"), "utf8"),
}) as Map<string, JinjaValue>;

function variables(name: string): JinjaValue | undefined {
  const value = values.get(name);
  return typeof value === "string" ? evaluateVariable(value, { variables }) : value;
}

/** Returns the text of a file, Python's representation of a list with the value of a string, or the error. */
export function evaluateCase({ form, source }: JinjaCase): string | JinjaError {
  const options = { variables, searchPath: [fixtures] };
  const path = join(fixtures, "case.j2");
  try {
    if (form !== "file") return toPythonString([evaluateString(source, options)]);
    return renderTemplateFile(path, {
      ...options,
      readFile: (file) => (file === path ? Buffer.from(source) : readFileSync(file)),
    });
  } catch (error) {
    if (error instanceof JinjaError) return error;
    throw error;
  }
}

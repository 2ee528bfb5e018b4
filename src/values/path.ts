/** @module Paths to nested parts of a value, such as `network[0].name` or `environment["LOG_LEVEL"]`. */

/** One step of a path, which selects an object attribute, a list index or a map key. */
export type PathStep = { readonly attribute: string } | { readonly index: number } | { readonly key: string };

export type Path = readonly PathStep[];

/** Builds a path, as in `at("network", 0, { key: "x" })`. Strings select attributes and numbers select indexes. */
export function at(...steps: readonly (string | number | PathStep)[]): Path {
  return steps.map((step) =>
    typeof step === "string" ? { attribute: step } : typeof step === "number" ? { index: step } : step,
  );
}

/** Formats a path in HCL syntax. */
export function formatPath(path: Path): string {
  let text = "";
  for (const step of path) {
    if ("attribute" in step) text += text === "" ? step.attribute : `.${step.attribute}`;
    else if ("index" in step) text += `[${step.index}]`;
    else text += `[${JSON.stringify(step.key)}]`;
  }
  return text;
}

/** Checks whether `path` is equal to `ancestor` or nested inside it. */
export function isWithinPath(path: Path, ancestor: Path): boolean {
  if (ancestor.length > path.length) return false;
  for (let i = 0; i < ancestor.length; i++) if (!stepEquals(ancestor[i]!, path[i]!)) return false;
  return true;
}

/** Checks whether two attribute paths are equal. */
export function pathEquals(a: Path, b: Path): boolean {
  return a.length === b.length && isWithinPath(a, b);
}

function stepEquals(a: PathStep, b: PathStep): boolean {
  if ("attribute" in a) return "attribute" in b && a.attribute === b.attribute;
  if ("index" in a) return "index" in b && a.index === b.index;
  return "key" in b && a.key === b.key;
}

/** @module Resolves the built-in names that need no declaration: `each`, `count`, `path` and the workspace. */
import { findClosestName } from "../../../diagnostics/suggestions.ts";
import type { ReferenceResolution } from "../../../lang/eval/scope.ts";
import { stringValue } from "../../../values/value.ts";
import type { ModuleInstance } from "../modules/module-instance.ts";
import type { InstanceBindings } from "./instance-bindings.ts";
import { missingRepetitionError, unsupportedAttributeError } from "./reference-errors.ts";

/**
 * The reference prefixes, such as `host` in `host.name`, that are valid only in steps and handlers. The compiler
 * rewrites them before evaluation.
 */
export const circuitOnlyRoots = new Set(["host", "step", "handler", "circuit"]);

export const circuitOnlyError = (root: string): ReferenceResolution => ({
  code: "reference-not-allowed",
  summary: `Invalid reference to "${root}"`,
  detail: `The "${root}" object is available only in the steps and handlers of a circuit.`,
});

/** The reference prefixes that the language reserves, such as `var` in `var.region`. */
export const reservedRoots = new Set([
  "var",
  "local",
  "each",
  "count",
  "path",
  "terraform",
  "tofu",
  "data",
  "ephemeral",
  "module",
  "self",
]);

/** Yields the built-in reference prefixes, such as `var` and `local`, that an instance's expressions may use. */
export function* rootNames(self: InstanceBindings): Iterable<string> {
  yield* ["var", "local", "module", "path", "terraform", "tofu"];
  if (self.each !== undefined) yield "each";
  if (self.count !== undefined) yield "count";
  if (self.object !== undefined) yield "self";
}

/**
 * Resolves a built-in reference such as `each.key` or `path.module`, or returns an error if the reference is invalid.
 */
export function resolveBuiltinName(
  root: string,
  name: string,
  self: InstanceBindings,
  { directory }: ModuleInstance,
  workspace: string,
): ReferenceResolution {
  switch (root) {
    case "each":
      if (self.each === undefined) return missingRepetitionError("each", "for_each");
      if (name === "key") return { value: self.each.key, consumed: 1 };
      if (name === "value") return { value: self.each.value, consumed: 1 };
      return unsupportedAttributeError("each", name, ["key", "value"]);
    case "count":
      if (self.count === undefined) return missingRepetitionError("count", "count");
      if (name === "index") return { value: self.count, consumed: 1 };
      return unsupportedAttributeError("count", name, ["index"]);
    case "path":
      if (name === "module") return { value: stringValue(directory), consumed: 1 };
      if (name === "root") return { value: stringValue("."), consumed: 1 };
      if (name === "cwd") return { value: stringValue(process.cwd()), consumed: 1 };
      return unsupportedAttributeError("path", name, ["module", "root", "cwd"]);
    case "terraform":
    case "tofu":
      if (name === "workspace") return { value: stringValue(workspace), consumed: 1 };
      return findClosestName(name, ["workspace"]) === undefined
        ? unsupportedReferenceError(`${root}.${name}`)
        : unsupportedAttributeError(root, name, ["workspace"]);
    case "self":
      return {
        code: "reference-not-allowed",
        summary: 'Invalid reference to "self"',
        detail:
          "An instance cannot refer to its own attributes in its settings. In a step, use host for the current host and step.NAME for the results of an earlier step.",
      };
    default:
      return unsupportedReferenceError(root);
  }
}

const unsupportedReferenceError = (name: string): ReferenceResolution => ({
  code: "unsupported-feature",
  summary: `Unsupported reference to "${name}"`,
  detail: `The embedded engine does not support "${name}" references. Use -engine=tofu.`,
});

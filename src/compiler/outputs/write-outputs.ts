/**
 * @module Puts the compiler's outputs into a directory.
 */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { makeDirectory } from "../../platform/files/make-directory.ts";
import { readRegular } from "../../platform/files/read-regular.ts";
import { replaceFile } from "../../platform/files/replace-file.ts";
import { rm } from "../../platform/files/write.ts";
import { type FileAction, mayBeOutput, type OutputPlan, planOutputs } from "./outputs.ts";

/** What {@link writeOutputs} would do. Reads only. */
export async function checkOutputs(
  directory: string,
  outputs: ReadonlyMap<string, string>,
): Promise<OutputPlan> {
  const existing = new Map<string, string>();
  let currentPath = directory;
  try {
    for (const name of (await readdir(directory)).sort()) {
      currentPath = join(directory, name);
      if (mayBeOutput(name)) existing.set(name, String(await readRegular(currentPath)));
    }
  } catch (error) {
    return { actions: [], diagnostics: [fileOperationError("read", currentPath, error)] };
  }
  return planOutputs(outputs, existing);
}

/**
 * Writes the outputs, and removes those of circuit files that are gone. For a file that was edited, or that is not
 * the compiler's, there is an error and nothing is written.
 *
 * @param directory created if it is missing
 * @returns the plan that was carried out, with what went wrong
 */
export async function writeOutputs(
  directory: string,
  outputs: ReadonlyMap<string, string>,
): Promise<OutputPlan> {
  try {
    makeDirectory(directory);
  } catch (error) {
    const problem = errorDiagnostic(
      "directory-create-failed",
      "Failed to create directory",
      `${directory}: ${systemErrorSentence(error)}`,
    );
    return { actions: [], diagnostics: [problem] };
  }
  return applyOutputPlan(directory, await checkOutputs(directory, outputs));
}

/** @returns the part of the plan that was carried out, with what went wrong */
export async function applyOutputPlan(directory: string, plan: OutputPlan): Promise<OutputPlan> {
  if (hasErrors(plan.diagnostics)) return { ...plan, actions: [] };
  const done: FileAction[] = [];
  const diagnostics: Diagnostic[] = [...plan.diagnostics];
  for (const action of plan.actions) {
    const path = join(directory, action.name);
    try {
      if (action.action === "remove") await rm(path);
      else await replaceFile(path, action.text);
      done.push(action);
    } catch (error) {
      diagnostics.push(fileOperationError(action.action, path, error));
    }
  }
  return { actions: done, diagnostics };
}

const fileOperationError = (operation: string, path: string, error: unknown): Diagnostic =>
  errorDiagnostic(
    "generated-file-update-failed",
    `Failed to ${operation} ${path}`,
    capitalise(systemErrorSentence(error)),
  );

const capitalise = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;

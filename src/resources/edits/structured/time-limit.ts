/**
 * @module Limits the time that a parser gets. Whoever can write a file on one host must not stall the run on all of them: a
 * YAML mapping takes time quadratic in its keys, and so does removing the members of an object one by one.
 */
import { type Context, createContext, runInContext } from "node:vm";
import { EditError } from "../../framework/text/edit-error.ts";

let context: Context | undefined;

/** `node:vm` is used only because it can interrupt synchronous code. @throws EditError when the time is over */
export function withinTime<T>(work: () => T, seconds = 20): T {
  context ??= createContext();
  context.work = work;
  try {
    return runInContext("work()", context, { timeout: seconds * 1000, displayErrors: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    throw new EditError(`takes more than ${seconds} seconds to read or edit. Manage it with a file step`);
  } finally {
    context.work = undefined;
  }
}

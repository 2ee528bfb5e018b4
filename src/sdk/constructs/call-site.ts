/** @module Records the line of the user's program at which each construct was created, for use in error messages. */
import { isAbsolute, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import type { IConstruct } from "constructs";
import type { ProgramLocation } from "../../diagnostics/program-location.ts";

const traces = new WeakMap<IConstruct, { readonly stack?: unknown }>();

/**
 * Records the caller of a function as the place where a construct was created, and returns the construct.
 *
 * @param called the running method or constructor that the user's program called
 */
export function recordCallSite<C extends IConstruct>(
  construct: C,
  called: CallableFunction | NewableFunction,
): C {
  const trace = {};
  Error.captureStackTrace(trace, called);
  traces.set(construct, trace);
  return construct;
}

/**
 * Returns the place where a construct was created, relative to the working directory. It is read from the text of the
 * stack trace, because Node.js, tsx and ts-node apply source maps only to that text.
 */
export function findCallSite(construct: IConstruct): ProgramLocation | undefined {
  const frame = /^\s+at (?:async )?(.*)$/m.exec(String(traces.get(construct)?.stack))?.[1] ?? "";
  const [, place, line] = /^.*? \((.+):(\d+):\d+\)$/.exec(frame) ?? /^(.+):(\d+):\d+$/.exec(frame) ?? [];
  const path = place?.startsWith("file://") ? fileURLToPath(place) : place;
  if (path === undefined || !isAbsolute(path)) return undefined;
  return { file: relative(process.cwd(), path).replaceAll(sep, "/"), line: Number(line) };
}

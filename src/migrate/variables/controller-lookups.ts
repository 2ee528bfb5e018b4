/** @module Turns the lookups that read the controller into input variables. Their values are never read. */
import { literal } from "../expression/expr.ts";
import type { Frame } from "../frame.ts";

/** Matches the lookups that read the controller's environment, run programs or create passwords. */
export const controllerLookup = /\b(lookup|query|q)\(\s*["'](?:[\w.]+\.)?(password|env|pipe)["']/;

/** Matches a lookup of one environment variable, or of the plain password in one file. */
const literalLookup =
  /\blookup\(\s*["'](?:ansible\.builtin\.)?(env|password)["']\s*,\s*["'](?!\/dev\/null)([\w./~-]+)(?: +(?:length|chars)=[\w,]+)*["'](?:\s*,\s*(?:length=\d+|chars=\[[\w\s,'"]*\]))*\s*\)/g;

const isPublic = (kind: string, term: string): boolean =>
  kind === "env" && /^(HOME|USER|LOGNAME|PWD|PATH|SHELL|LANG|TZ)$/.test(term);

export const mayLookUpSecret = (text: string): boolean =>
  controllerLookup.test(
    text.replace(literalLookup, (whole, kind, term) => (isPublic(kind, term) ? "" : whole)),
  );

/** Checks whether a text looks up only environment variables, and provides for their absence. */
export const hasOptionalLookups = (text: string): boolean =>
  /\|\s*(default|d)\(|\)\s+(or|else)\b/.test(text) &&
  !controllerLookup.test(text.replace(literalLookup, (whole, kind) => (kind === "env" ? "" : whole)));

/** Replaces the lookups `env` and `password` in Jinja code with variables, which it adds to `run.lookups`. */
export const replaceLookups = ({ run: { lookups, decisions } }: Frame, code: string): string =>
  code.replace(literalLookup, (_, kind: string, term: string) => {
    const name = `lookup_${kind}_${term.replace(/\W/g, "_")}`;
    const isRequired = lookups.get(name)?.isRequired || !hasOptionalLookups(code);
    const isSensitive = !isPublic(kind, term);
    const description = `The ${kind === "env" ? "environment variable" : "password in the file"} ${term} on the controller.`;
    lookups.set(name, { name, type: "string", description, isRequired, isSensitive, default: literal("") });
    decisions.supplied.add(name);
    if (isSensitive) decisions.secret.add(name);
    return name;
  });

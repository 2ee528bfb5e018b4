/** @module The lookups whose results depend only on the variables and on files in the search path. */
import { dirname } from "node:path";
import { toShortName } from "../filters/apply-plugin.ts";
import type { JinjaLocation } from "../jinja-error.ts";
import { joinStrings } from "../python/budget.ts";
import { bindArguments, findBuiltin } from "../python/define-builtin.ts";
import { formatPercent } from "../python/format.ts";
import { capture, fail, failUnsupported, Marker } from "../python/marker.ts";
import { parseInteger } from "../python/numbers.ts";
import { toText } from "../python/to-text.ts";
import {
  asMapping,
  asString,
  createDict,
  getEntry,
  isTruthy,
  iterate,
  type Keywords,
  listEntries,
  use,
  type Value,
} from "../python/value.ts";
import { stripEnd, stripStart } from "../python/whitespace.ts";
import { defaultSyntax, type SyntaxOptions } from "../syntax/syntax-options.ts";
import { listRange } from "./globals.ts";
import type { SearchPath, TemplateFile } from "./search-path.ts";

type Resolver = (name: string) => Value | undefined;

/** The parts of a run that lookups use. */
export interface LookupContext {
  readonly searchPath: SearchPath;
  /** The caller's variables, without the changes that the template has made. */
  readonly variables: Resolver;
  /** Returns a variable in a form that the template may modify. */
  readonly getVariable: Resolver;
  readonly renderFile: (file: {
    source: string;
    origin: JinjaLocation;
    syntax: SyntaxOptions;
    variables: Resolver;
    firstDirectory: string;
  }) => Value;
}

type Lookup = (terms: readonly Value[], options: Keywords, context: LookupContext) => Value[];

const readOptions = (names: string, options: Keywords) =>
  bindArguments(
    names.split(" ").map((name) => `${name}?`),
    [],
    options,
  );

function findFile(
  { searchPath }: LookupContext,
  term: Value,
  subdirectory: "files" | "templates",
): TemplateFile {
  return (
    searchPath.findForLookup(asString(term), subdirectory) ??
    fail("The file of a lookup is not in the search path.")
  );
}

function listSequence(term: string, options: Keywords): Value[] {
  const settings = new Map([...options].map(([name, value]) => [name, toText(value)]));
  const short = /^(?:(\d+)-)?(\d+)(?:\/(\d+))?(?::(.+))?$/.exec(term);
  const pairs = short
    ? ["start", "end", "stride", "format"].map((name, i) => [name, short[i + 1]])
    : (term.match(/\S+/g) ?? []).map(
        (pair) => /^(\w+)=([^"'\\]*)$/.exec(pair)?.slice(1) ?? failUnsupported("This form of a sequence"),
      );
  for (const [name, value] of pairs) if (value !== undefined) settings.set(name!, value);
  const [start = "1", end, stride = "1", count, format = "%d"] = readOptions(
    "start end stride count format",
    settings,
  );
  const toInteger = (text: Value) =>
    parseInteger(asString(text)) ?? fail("A bound of a sequence is not an integer.");
  const [first, step] = [toInteger(start), toInteger(stride)];
  if ((end === undefined) === (count === undefined)) fail('A sequence needs either "end" or "count".');
  if (count !== undefined && toInteger(count) === 0n) return [];
  const last = end === undefined ? first + toInteger(count!) * step - 1n : toInteger(end);
  if ((last - first) * step < 0n) fail("The stride of a sequence has the wrong sign.");
  if (step === 0n) return [];
  return listRange(first, last + (step > 0n ? 1n : -1n), step).map((number) =>
    formatPercent(asString(format), number),
  );
}

export const lookups: Readonly<Record<string, Lookup>> = {
  dict: (terms) =>
    terms
      .flatMap((term) => listEntries(asMapping(term)))
      .map(([key, value]) =>
        createDict([
          ["key", key],
          ["value", use(value)],
        ]),
      ),
  file: (terms, options, context) => {
    const [lstrip = false, rstrip = true] = readOptions("lstrip rstrip", options);
    return terms.map((term) => {
      const { text } = findFile(context, term, "files");
      if (text.startsWith("$ANSIBLE_VAULT")) failUnsupported("A lookup of an encrypted file");
      const rest = isTruthy(lstrip) ? stripStart(text) : text;
      return isTruthy(rstrip) ? stripEnd(rest) : rest;
    });
  },
  items: (terms) => terms.flatMap((term) => (Array.isArray(term) ? iterate(term) : [term])),
  list: (terms) => [...terms],
  sequence: (terms, options) =>
    (terms.length === 0 && options.size > 0 ? [""] : terms).flatMap((term) =>
      listSequence(asString(term), options),
    ),
  template: (terms, options, context) => {
    const delimiters = [
      "variable_start_string",
      "variable_end_string",
      "comment_start_string",
      "comment_end_string",
    ];
    const [extra = new Map(), trim = true] = readOptions(
      `template_vars trim_blocks convert_data ${delimiters.join(" ")}`,
      options,
    );
    const overrides = delimiters.flatMap((name) =>
      options.has(name) ? [[name, asString(options.get(name)!) || fail("A delimiter is empty.")]] : [],
    );
    const syntax = { ...defaultSyntax, ...Object.fromEntries(overrides), trim_blocks: isTruthy(trim) };
    const variables: Resolver = (name) => {
      const value = getEntry(asMapping(extra), name);
      return value === undefined ? context.variables(name) : value;
    };
    return terms.map((term) => {
      const { path, text } = findFile(context, term, "templates");
      const origin = { file: path, line: 1 };
      return context.renderFile({ source: text, origin, syntax, variables, firstDirectory: dirname(path) });
    });
  },
  vars: (terms, options, context) => {
    const [fallback = null] = readOptions("default", options);
    return terms.map((term) => {
      const value = context.getVariable(asString(term));
      if (value !== undefined) return value;
      return fallback ?? new Marker("undefined", 'The variable that the "vars" lookup names is undefined.');
    });
  },
};

/** Returns a supported lookup by its short or fully qualified name. */
export const findLookup = (name: string): Lookup | undefined => findBuiltin(lookups, toShortName(name));

/** Returns the reason for the error about an unsupported lookup. */
export function describeUnsupportedLookup(name: string): string {
  // The name can be computed, so it is quoted only if it is one of Ansible's.
  const isKnown =
    /^(ansible\.builtin\.)?(config|csvfile|env|fileglob|first_found|indexed_items|ini|inventory_hostnames|lines|nested|password|pipe|random_choice|subelements|together|unvault|url|varnames|dig|passwordstore)$|^community\.\w+\.\w+$/.test(
      name,
    );
  return `The lookup ${isKnown ? `"${name}" ` : ""}is not supported. Pass its result as a variable. The supported lookups are ${Object.keys(lookups).join(", ")}.`;
}

/** Implements `lookup()`, and with `isQuery` also `query()`. */
export function runLookup(
  context: LookupContext,
  isQuery: boolean,
  args: readonly Value[],
  keywords: Keywords,
): Value {
  const [name = null, ...terms] = args;
  const lookup = findLookup(asString(name));
  if (!lookup) throw new Marker("unsupported", describeUnsupportedLookup(asString(name)));
  for (const value of [...terms, ...keywords.values()]) use(value);
  const options = new Map(keywords);
  const wantsList = isQuery || isTruthy(options.get("wantlist") ?? false);
  const ignoresErrors = options.get("errors") === "ignore" || options.get("errors") === "warn";
  options.delete("wantlist");
  options.delete("errors");
  const results = capture(() => lookup(terms, options, context));
  if (results instanceof Marker)
    return ignoresErrors && results.kind === "invalid" ? (wantsList ? [] : null) : results;
  if (wantsList || results.length === 0) return results;
  if (results.length === 1) return results[0]!;
  return results.map(use).every((result) => typeof result === "string")
    ? joinStrings(results as string[], ",")
    : results;
}

/**
 * @module The entry point of the child process that runs a script analyzer. It sends the analyzer's rules to the
 * parent, and then responds to each request with violations.
 */
import { relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import * as v from "valibot";
import type { Rule } from "../analyzer.ts";
import { type AnalysisRequest, AnalyzerError, runRules } from "../loaded-analyzer.ts";
import { importTypeScript } from "./import-typescript.ts";
import { validateRules } from "./validation.ts";

export type ScriptAnalyzerResponse<T> = { readonly result: T } | { readonly failure: string };

const send = process.send!.bind(process);
// Hide `process.send` from the analyzer script. Some libraries assume that the parent is a process manager and would
// send it unexpected messages.
delete process.send;
process.on("disconnect", () => process.exit());
process.on("uncaughtException", (error) => {
  process.stderr.write(`${formatError(error)}\n`, () => process.exit(1));
});

void respond(async () => {
  const rules = await loadRules(process.argv[2]!);
  process.on("message", (request: AnalysisRequest) => respond(() => runRules(rules, request, formatError)));
  return rules.map(({ analyze, analyzeResource: _, ...rule }) => ({
    ...rule,
    readsDocument: analyze !== undefined,
  }));
});

async function respond(work: () => Promise<unknown>): Promise<void> {
  try {
    send({ result: await work() });
  } catch (error) {
    send({ failure: formatError(error) });
  }
}

async function loadRules(file: string): Promise<readonly Rule[]> {
  const url = pathToFileURL(file).href;
  const loaded = file.endsWith("ts") ? await importTypeScript(url) : await import(url);
  const callable = v.optional(v.function("a function"));
  // When tsc compiles a module to CommonJS, the default export is nested one level deeper.
  const exported = loaded.default?.default ?? loaded.default ?? loaded;
  const rules = validateRules(exported.rules, { analyze: callable, analyzeResource: callable });
  const emptyRule = rules.find(({ analyze, analyzeResource }) => (analyze ?? analyzeResource) === undefined);
  if (emptyRule !== undefined)
    throw new AnalyzerError(`Rule "${emptyRule.id}" must define an analyze or analyzeResource function.`);
  return rules as readonly Rule[];
}

/** Formats an error with its source location, for example `TypeError: x is not a function (policy/house.ts:12)`. */
function formatError(error: unknown): string {
  if (error instanceof AnalyzerError) return error.message;
  const stack = (error instanceof Error && error.stack) || "";
  const [, url, line] = /^ +at .*?(file:\/\/\S+):(\d+):\d+/m.exec(stack) ?? [];
  return `${String(error)}${url === undefined ? "" : ` (${relative(".", fileURLToPath(url))}:${line})`}`;
}

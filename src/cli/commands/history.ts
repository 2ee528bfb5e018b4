/** @module Implements the subcommands of `conn3x history`. */
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import {
  describeStoreError,
  findRuns,
  type HistoryStore,
  openHistory,
  readRunById,
  type UnreadableRecord,
} from "../../engine/history/index.ts";
import { splitPatterns } from "../../engine/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type {
  BooleanOptionSpec,
  ParsedOptions,
  RepeatableOptionSpec,
  SingleValueOptionSpec,
} from "../command-line/option.ts";
import type { StateOption } from "../command-line/shared-options.ts";
import { readConfigurationWithOptionalSecrets } from "../configuration/configuration.ts";
import { toProject } from "../engine-requests.ts";
import { locateHistory } from "../history/describe-run.ts";
import { runJson, runListJson } from "../history/record-json.ts";
import { renderRun, renderRunList } from "../history/record-text.ts";
import { parseTimeArgument } from "../history/time-argument.ts";
import { recordHtml } from "../render/html/record-html.ts";
import type { Terminal } from "../terminal/terminal.ts";

type HistoryOption = StateOption | RepeatableOptionSpec<"host" | "step"> | BooleanOptionSpec<"json">;

const defaultCount = 20;

/** Runs `conn3x history list`, which prints the newest runs that match the filters. */
export function runHistoryList(
  context: CommandContext<
    HistoryOption | SingleValueOptionSpec<"operation" | "since" | "until" | "last"> | BooleanOptionSpec<"all">
  >,
): Promise<ExitCode> {
  const { terminal, options } = context;
  const readTime = (name: "since" | "until", bound: "start" | "end") =>
    parseTimeArgument(options.value(name) ?? "", bound, Date.now());
  const query = {
    ...readFilter(options),
    operation: options.value("operation"),
    since: readTime("since", "start") ?? -Infinity,
    until: readTime("until", "end") ?? Infinity,
    count: options.flag("all") ? Infinity : Number(options.value("last") ?? defaultCount),
  };
  return withHistory(context, async (store) => {
    const { runs, hasMore, unreadable } = await findRuns(store, query);
    const isJson = options.flag("json");
    if (isJson) terminal.json(`${runListJson(runs, hasMore)}\n`);
    else if (runs.length === 0) terminal.out(`No matching runs were found in ${store.name}.\n`);
    else
      terminal.out(
        `${renderRunList(runs)}${hasMore ? "\nOlder runs are not shown. Use -all to list them.\n" : ""}`,
      );
    warn(terminal, unreadableWarnings(unreadable, store), isJson);
    return 0;
  });
}

/** Runs `conn3x history show`, which prints one run as text, JSON or HTML. */
export function runHistoryShow(
  context: CommandContext<HistoryOption | SingleValueOptionSpec<"format"> | BooleanOptionSpec<"expand">>,
): Promise<ExitCode> {
  const { terminal, options, args } = context;
  const format = options.flag("json") ? "json" : (options.value("format") ?? "text");
  return withHistory(context, async (store) => {
    const found = await readRunById(store, args[0]!, readFilter(options));
    if ("severity" in found) return fail(terminal, found);
    const { key, record } = found;
    if ("cause" in record) return fail(terminal, unreadableWarnings([record], store)[0]!);
    if (format === "json") terminal.json(`${runJson(record)}\n`);
    else if (format === "html") terminal.data(recordHtml(record));
    else terminal.out(renderRun(record, options.flag("expand")));
    if (record.changes === undefined)
      warn(terminal, unreadableWarnings([{ key, cause: "damaged" }], store), format !== "text");
    return 0;
  });
}

const readFilter = (options: ParsedOptions<HistoryOption>) => ({
  hosts: splitPatterns(options.list("host")),
  steps: splitPatterns(options.list("step")),
});

/** Opens the history, calls `work` and closes the history again. A failure to read it is reported as an error. */
async function withHistory(
  context: CommandContext<StateOption>,
  work: (store: HistoryStore) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { terminal, options } = context;
  const read = await readConfigurationWithOptionalSecrets(options);
  const errors = read.diagnostics.filter(
    ({ severity, code }) => severity === "error" && code !== "no-configuration",
  );
  let store: HistoryStore | undefined;
  try {
    store = await openHistory(locateHistory(context, toProject(options, read)));
    // The history is useful while the configuration is broken, but an error may have hidden the `backend` block.
    if (errors.length === 0 || (await store.list()).length > 0) return await work(store);
    terminal.report(errors);
    return 1;
  } catch (error) {
    const detail = describeStoreError(error, store?.name ?? "The history");
    return fail(terminal, errorDiagnostic("history-read-failed", "Failed to read the history", detail));
  } finally {
    await store?.close();
  }
}

const unreadableTexts: Readonly<Record<UnreadableRecord["cause"], string>> = {
  damaged:
    "A part of each record is missing, damaged or not accessible, or was written by a newer version of Conn3x. Other records are not affected.",
  encrypted:
    "The records are encrypted, and no available key decrypts them. Provide the key as you do for an apply, or set CONN3X_HISTORY_PASSPHRASE if the records were written with it.",
};

const unreadableWarnings = (
  records: readonly UnreadableRecord[],
  { name }: HistoryStore,
): readonly Diagnostic[] =>
  Object.entries(unreadableTexts).flatMap(([cause, text]) => {
    const keys = records.filter((record) => record.cause === cause).map(({ key }) => key);
    const detail = `Could not read ${formatNameList(keys)} in ${name}. ${text}`;
    return keys.length === 0
      ? []
      : [warningDiagnostic("history-record-unreadable", "Unreadable history record", detail)];
  });

/** Reports warnings. If standard output holds a document, they go to standard error instead. */
function warn(terminal: Terminal, warnings: readonly Diagnostic[], isDocument: boolean): void {
  if (!isDocument) terminal.report(warnings);
  else for (const { summary, detail } of warnings) terminal.err(`Warning: ${summary}: ${detail}\n`);
}

function fail(terminal: Terminal, problem: Diagnostic): ExitCode {
  terminal.report([{ ...problem, severity: "error" }]);
  return 1;
}

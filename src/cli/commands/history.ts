/** @module Implements the subcommands of `conn3x history`. */
import { findChanges, findRuns, readRunById, type SkippedRecords } from "../../engine/history/index.ts";
import { splitPatterns } from "../../engine/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type {
  BooleanOptionSpec,
  ParsedOptions,
  RepeatableOptionSpec,
  SingleValueOptionSpec,
} from "../command-line/option.ts";
import type { StateOption } from "../command-line/shared-options.ts";
import { changeListJson, runJson, runListJson } from "../history/record-json.ts";
import { renderChangeList, renderRun, renderRunList } from "../history/record-text.ts";
import { parseTimeArgument } from "../history/time-argument.ts";
import { fail, unreadableWarnings, warn, withHistory } from "../history/with-history.ts";
import { formatCount } from "../render/format-count.ts";
import { recordHtml } from "../render/html/record-html.ts";
import { writePieces } from "../terminal/write-pieces.ts";

type HistoryOption = StateOption | RepeatableOptionSpec<"host" | "step"> | BooleanOptionSpec<"json">;
type PeriodOption = SingleValueOptionSpec<"since" | "until">;

const defaultCount = 20;

/** Runs `conn3x history list`, which prints the newest runs that match the filters. */
export function runHistoryList(
  context: CommandContext<
    HistoryOption | PeriodOption | SingleValueOptionSpec<"operation" | "last"> | BooleanOptionSpec<"all">
  >,
): Promise<ExitCode> {
  const { terminal, options } = context;
  const query = {
    ...readFilter(options),
    operation: options.value("operation"),
    ...readPeriod(options),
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

/** Runs `conn3x history changes`, which prints the matching changes of all runs in a period. */
export function runHistoryChanges(
  context: CommandContext<
    HistoryOption | PeriodOption | RepeatableOptionSpec<"path"> | BooleanOptionSpec<"expand">
  >,
): Promise<ExitCode> {
  const { terminal, options } = context;
  const query = { ...readFilter(options), ...readPeriod(options), paths: options.list("path") };
  return withHistory(context, async (store) => {
    const skipped: SkippedRecords = { unreadable: [], withoutPaths: 0 };
    const runs = findChanges(store, query, skipped);
    const isJson = options.flag("json");
    if (isJson) await writePieces(terminal, "json", changeListJson(runs));
    else await writePieces(terminal, "out", renderChangeList(runs, options.flag("expand"), store.name));
    const { unreadable, withoutPaths } = skipped;
    if (withoutPaths > 0)
      terminal.err(
        `Note: -path skipped ${formatCount(withoutPaths, "run")} that an earlier version of Conn3x recorded without paths. Use -step to search all runs.\n`,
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
    if (format === "json") await writePieces(terminal, "json", runJson(record));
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

const readPeriod = (options: ParsedOptions<PeriodOption>) => ({
  since: parseTimeArgument(options.value("since") ?? "", "start", Date.now()) ?? -Infinity,
  until: parseTimeArgument(options.value("until") ?? "", "end", Date.now()) ?? Infinity,
});

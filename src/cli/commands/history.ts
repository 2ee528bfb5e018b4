/** @module Implements the subcommands of `conn3x history`. */
import { findRuns, readRunById } from "../../engine/history/index.ts";
import { splitPatterns } from "../../engine/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type {
  BooleanOptionSpec,
  ParsedOptions,
  RepeatableOptionSpec,
  SingleValueOptionSpec,
} from "../command-line/option.ts";
import type { StateOption } from "../command-line/shared-options.ts";
import { runJson, runListJson } from "../history/record-json.ts";
import { renderRun, renderRunList } from "../history/record-text.ts";
import { parseTimeArgument } from "../history/time-argument.ts";
import { fail, unreadableWarnings, warn, withHistory } from "../history/with-history.ts";
import { recordHtml } from "../render/html/record-html.ts";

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

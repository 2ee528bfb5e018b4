/** @module Implements `conn3x status`. */
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { readHostsStatus, toRecordedCheck } from "../../engine/history/index.ts";
import { loadFleetHosts, readFleetStatus, withStorage } from "../../fleet/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { unreadableWarnings, withHistory } from "../history/with-history.ts";
import { statusHtml } from "../render/html/status-html.ts";
import { checkDocumentOutput, reserveStdout, writeDocument } from "../terminal/report-output.ts";
import { statusJson } from "./status-json.ts";
import { statusMetrics } from "./status-metrics.ts";
import type { StatusOption } from "./status-options.ts";
import { renderStatus } from "./status-text.ts";

export async function runStatus(context: CommandContext<StatusOption>): Promise<ExitCode> {
  const { options } = context;
  const format = options.value("format") ?? "text";
  const file = options.value("out");
  const printsDocument = format !== "text" && file === undefined;
  const terminal = printsDocument ? reserveStdout(context.terminal, true) : context.terminal;
  const refusal = checkDocumentOutput(options, file);
  if (refusal !== undefined) {
    terminal.report([refusal]);
    return 1;
  }
  return withHistory({ ...context, terminal }, async (store, directory) => {
    const { result: schedules, diagnostics } =
      directory.configuration.fleet === undefined
        ? { result: [], diagnostics: [] }
        : await withStorage(directory, readFleetStatus);
    terminal.report(diagnostics);
    if (schedules === undefined) return 1;
    const configured = hasErrors(directory.diagnostics) ? undefined : loadFleetHosts(directory).hosts;
    const { unreadable, ...hosts } = await readHostsStatus(
      store,
      configured && [...configured.placements.keys()],
      schedules.flatMap(({ result, schedule }) =>
        result ? { ...result, ...toRecordedCheck(result, schedule.selection, schedule.surveysHosts) } : [],
      ),
    );
    const [workspace, now] = [context.engine.workspace(), new Date()];
    const status = { ...hosts, workspace, schedules, diagnostics: unreadableWarnings(unreadable, store) };
    if (options.flag("json")) terminal.json(`${statusJson(status)}\n`);
    else if (!printsDocument) {
      const style = { colors: terminal.colors, width: terminal.width, isExpanded: options.flag("expand") };
      terminal.out(renderStatus(status, now, style));
    }
    if (format === "prometheus")
      return writeDocument(terminal, statusMetrics(status, now), file, 0, "metrics");
    return format === "html" ? writeDocument(terminal, statusHtml(status, now), file, 0) : 0;
  });
}

/** @module Implements `conn3x status`. */
import { readFleetStatus } from "../../fleet/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { statusHtml } from "../render/html/status-html.ts";
import { checkDocumentOutput, writeDocument } from "../terminal/report-output.ts";
import { withDirectoryStorage } from "./fleet-directory.ts";
import type { StatusOption } from "./schedule-options.ts";
import { statusJson } from "./status-json.ts";
import { noChecksText, renderCheck } from "./status-text.ts";

export async function runStatus(context: CommandContext<StatusOption>): Promise<ExitCode> {
  const { terminal, options } = context;
  const [isHtml, file] = [options.value("format") === "html", options.value("out")];
  const refusal = checkDocumentOutput(options, file);
  if (refusal !== undefined) {
    terminal.report([refusal]);
    return 1;
  }
  return withDirectoryStorage(context, async (storage) => {
    const [checks, now] = [await readFleetStatus(storage), new Date()];
    if (options.flag("json")) terminal.json(`${statusJson(storage.workspace, checks)}\n`);
    else if (!isHtml || file !== undefined) {
      const style = { colors: terminal.colors, width: terminal.width, isExpanded: options.flag("expand") };
      terminal.out(checks.map((check) => renderCheck(check, now, style)).join("\n") || `${noChecksText}\n`);
    }
    return isHtml ? writeDocument(terminal, statusHtml(storage.workspace, checks, now), file, 0) : 0;
  });
}

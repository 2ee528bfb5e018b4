/** @module Opens the history for a command that reads it, and reports the problems of reading it. */
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import {
  describeStoreError,
  type HistoryStore,
  openHistory,
  type UnreadableRecord,
} from "../../engine/history/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { StateOption } from "../command-line/shared-options.ts";
import {
  type ConfigurationWithVariables,
  readConfigurationWithOptionalSecrets,
} from "../configuration/configuration.ts";
import { toProject } from "../engine-requests.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { locateHistory } from "./describe-run.ts";

/** Opens the history, calls `work` and closes the history again. A failure to read it is reported as an error. */
export async function withHistory(
  context: CommandContext<StateOption>,
  work: (store: HistoryStore, directory: ConfigurationWithVariables) => Promise<ExitCode>,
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
    if (errors.length === 0 || (await store.list()).length > 0) return await work(store, read);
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

export const unreadableWarnings = (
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
export function warn(terminal: Terminal, warnings: readonly Diagnostic[], isDocument: boolean): void {
  if (!isDocument) terminal.report(warnings);
  else for (const { summary, detail } of warnings) terminal.err(`Warning: ${summary}: ${detail}\n`);
}

export function fail(terminal: Terminal, problem: Diagnostic): ExitCode {
  terminal.report([{ ...problem, severity: "error" }]);
  return 1;
}

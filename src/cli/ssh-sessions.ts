/** @module Manages the lifetime of a command's SSH sessions, its provider and its Ctrl-C handler. */

import { createProvider } from "../core/index.ts";
import {
  type Diagnostic,
  type DiagnosticCodeAndSummary,
  warningDiagnostic,
} from "../diagnostics/diagnostic.ts";
import type { HostConnections, Project } from "../engine/index.ts";
import { createSessionPool, type LoginSettingsWarning, type SessionPoolOptions } from "../host/ssh/index.ts";
import type { CommandContext } from "./command.ts";
import type { HostConnectionOption } from "./command-line/shared-options.ts";
import { type HostLoggingOptions, isLogProblem, openHostLog } from "./terminal/host-log.ts";
import { type InterruptController, listenForInterrupts } from "./terminal/interrupts.ts";
import { isPromptError, type PromptedSecrets, promptForSecrets } from "./terminal/secret-prompts.ts";
import type { Terminal } from "./terminal/terminal.ts";

/** The SSH sessions and provider that a CLI command uses, together with its Ctrl-C handler. */
export interface CommandSshSessions extends HostConnections {
  readonly interrupts: InterruptController;
  /** The ID under which the history and the system logs of the hosts record the command. */
  readonly runId: string;
}

export interface CommandSshSessionOptions {
  readonly terminal: Terminal;
  /** Receives warnings about the SSH settings. */
  report(diagnostics: readonly Diagnostic[]): void;
  /** Additional options for the session pool, such as prompted secrets and logging. */
  readonly pool?: SessionPoolOptions;
  readonly onStepOutput?: HostConnections["onStepOutput"];
}

/** Creates a session pool and a provider, calls `callback`, and closes both afterwards, even if `callback` throws. */
export async function withSessions<T>(
  { terminal, report, pool = {}, onStepOutput }: CommandSshSessionOptions,
  callback: (open: CommandSshSessions) => Promise<T>,
): Promise<T> {
  const sessions = createSessionPool({ ...createWarningHandler(report), ...pool });
  const unmasking = terminal.showsSensitive ? "requested" : "available";
  const provider = createProvider({ sessions, unmasking, onStepOutput });
  const forceStop = new AbortController();
  const interrupts = listenForInterrupts(terminal, async () => {
    forceStop.abort();
    provider.stop();
    await sessions.close();
  });
  // While the command is only reading from hosts, it is safe to close the SSH sessions as soon as the user presses
  // Ctrl-C.
  interrupts.signal.addEventListener("abort", () => {
    if (interrupts.phase() !== "reading") return;
    provider.stop();
    void sessions.close();
  });
  try {
    const { signal } = interrupts;
    const onDelegated = () => interrupts.enter("waiting");
    return await callback({
      sessions,
      provider,
      unmasking,
      onStepOutput,
      interrupts,
      runId: sessions.attribution.id,
      signal,
      forceSignal: forceStop.signal,
      onDelegated,
    });
  } finally {
    interrupts.close();
    await provider.close();
    await sessions.close();
  }
}

/**
 * Prepares the options of a command's session pool. Prompts for the requested secrets and opens the log.
 * @param report receives later warnings about the log
 * @returns the options, or an error for the caller to report if no password was entered or the log cannot be opened
 */
export async function preparePoolOptions(
  {
    options,
    terminal,
    engine,
  }: Pick<CommandContext<HostConnectionOption>, "options" | "terminal" | "engine">,
  { configuration, variables }: Pick<Project, "configuration" | "variables">,
  report: (diagnostics: readonly Diagnostic[]) => void,
): Promise<{ readonly pool: PromptedSecrets & HostLoggingOptions } | { readonly problem: Diagnostic }> {
  const secrets = await promptForSecrets(options);
  if (isPromptError(secrets)) return { problem: secrets };
  await engine.registerSecrets({ configuration, variables });
  const hidesCommands = !engine.capabilities.reportsSensitiveValues;
  const log = openHostLog(options, { configuration, variables, report, err: terminal.err, hidesCommands });
  return isLogProblem(log) ? { problem: log } : { pool: { ...secrets, ...log } };
}

/**
 * Returns the `warn` callback for the SSH session pool. It reports warnings, such as an ignored ssh_config setting, as
 * diagnostics.
 */
export function createWarningHandler(report: (diagnostics: readonly Diagnostic[]) => void): {
  readonly warn: (warning: LoginSettingsWarning) => void;
} {
  return {
    warn({ about, text }) {
      const { code, summary } = warningTitles[about];
      report([warningDiagnostic(code, summary, text)]);
    },
  };
}

const warningTitles: Readonly<Record<LoginSettingsWarning["about"], DiagnosticCodeAndSummary>> = {
  ssh_config: { code: "ssh-config-setting-ignored", summary: "Ignored ssh_config setting" },
  algorithms: { code: "weak-ssh-algorithms", summary: "Weak SSH algorithms are enabled" },
};

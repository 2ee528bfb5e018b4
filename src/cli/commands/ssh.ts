/** @module Implements `conn3x ssh`, which opens a shell or runs a command on one host with the system's `ssh`. */
import { createProvider, hostError } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { formatNameList } from "../../diagnostics/name-list.ts";
import { selectHosts, type TargetHost } from "../../engine/index.ts";
import { createOfflineSessionPool, HostError, openTerminal } from "../../host/ssh/index.ts";
import type { SshOption } from "../ad-hoc/ad-hoc-options.ts";
import { withBecome } from "../ad-hoc/become-option.ts";
import { unknownLoginError } from "../ad-hoc/host-runner.ts";
import { readHostSelection, readHostSource, withoutGeneratedSource } from "../ad-hoc/host-source.ts";
import type { CommandContext, ExitCode, RemoteExitStatus } from "../command.ts";

type SshContext = CommandContext<SshOption>;

/** The exit code is that of `ssh`, or 1 if it could not be started. */
export async function runSsh(context: SshContext): Promise<ExitCode> {
  const { terminal, options, args } = context;
  const isNamed = options.list("host").length === 0;
  if (isNamed && args.length === 0) {
    terminal.report([missingHostError]);
    return 1;
  }
  const selected = await selectOneHost(context, isNamed ? args[0] : undefined);
  if (selected === undefined) return 1;
  const target = await withBecome(selected, options.flag("become"));
  const words = isNamed ? args.slice(1) : args;
  const { host } = target;
  try {
    if (!("login" in target)) throw unknownLoginError(host);
    const command = words.length === 0 ? undefined : words.join(" ");
    return (await openTerminal({ ...target.login, host }, command)) as RemoteExitStatus;
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    terminal.report([{ ...hostError(error, true), host }]);
    return 1;
  }
}

/**
 * Returns undefined after it has reported an error.
 * @param name the name of a host, a pattern as for `-limit`, or a destination. Without it, all hosts match.
 */
async function selectOneHost(
  { terminal, options }: SshContext,
  name: string | undefined,
): Promise<TargetHost | undefined> {
  const read = await readHostSource(options, name);
  const report = (diagnostics: readonly Diagnostic[]): void =>
    terminal.report(withoutGeneratedSource(diagnostics));
  if (hasErrors(read.diagnostics)) return void report(read.diagnostics);
  const provider = createProvider({ sessions: createOfflineSessionPool() });
  const limits = name === undefined || read.isDestination ? [] : [name];
  const selection = { ...readHostSelection(options), limits };
  const { hosts, diagnostics } = await selectHosts({ ...read, provider }, selection);
  // Warnings about the configuration would end up in the output of the command.
  if (hasErrors(diagnostics)) return void report(diagnostics);
  // A group may have the same name as one of its hosts.
  const exact = hosts.filter(({ host }) => host === name);
  const matching = exact.length > 0 ? exact : hosts;
  if (matching.length > 1) return void report([ambiguousHostError(matching, exact.length > 0)]);
  return matching[0];
}

function ambiguousHostError(hosts: readonly TargetHost[], isOneName: boolean): Diagnostic {
  const detail = isOneName
    ? `The circuits ${formatNameList(hosts.map(({ circuit }) => circuit))} give ${hosts[0]!.host} different addresses. Select one with -circuit.`
    : `The selection matches ${formatNameList(hosts.map(({ host }) => host))}. Name one host, or use "conn3x run" for several.`;
  return errorDiagnostic("several-hosts-selected", "More than one host selected", detail);
}

const missingHostError = errorDiagnostic(
  "missing-argument",
  "Missing argument HOST",
  'Name a host, as in "conn3x ssh web1". To list the hosts, run "conn3x hosts".',
);

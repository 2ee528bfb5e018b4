/** @module Implements the subcommands of `conn3x state`. */

import { readFileSync } from "node:fs";
import { managesObject } from "../../core/index.ts";
import { requireUtf8 } from "../../diagnostics/decode-text.ts";
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { systemErrorSentence } from "../../diagnostics/system-error.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import {
  createNameResolver,
  decodeStoredInstance,
  findStoredSecrets,
  formatState,
  listStoredInstances,
  type StateFile,
  type StoredInstance,
  splitPatterns,
  subjectFromAddress,
} from "../../engine/index.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { displayName } from "../../values/step-name.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec, SingleValueOptionSpec } from "../command-line/option.ts";
import type { LockOption, limit, StateOption } from "../command-line/shared-options.ts";
import { readConfiguration } from "../configuration/configuration.ts";
import { createStateRequest, getLockTimeout, reportStateResult } from "../engine-requests.ts";
import { recordStateEdit } from "../history/record-state-edit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { showInstances } from "./show.ts";

type StateQueryOption = StateOption | typeof limit;
type StateEditCommandOption = StateQueryOption | LockOption | BooleanOptionSpec<"dry-run">;

/**
 * Runs `conn3x state list`, which prints the addresses of the matching resource instances. Without arguments, it lists
 * all instances.
 */
export async function runStateList(
  context: CommandContext<StateQueryOption | BooleanOptionSpec<"secrets"> | SingleValueOptionSpec<"id">>,
): Promise<ExitCode> {
  const { terminal, options, args, engine } = context;
  const { file, problem } = await engine.readState(createStateRequest(context));
  if (file === undefined) {
    terminal.report([problem]);
    return 1;
  }
  const selected = await selectByArguments(context, listStoredInstances(file));
  if (selected === undefined) return 1;
  const id = options.value("id");
  if (id !== undefined) return listOwners(terminal, selected, id);
  const listsAll = args.length + options.list("limit").length === 0;
  if (options.flag("secrets")) return listSecrets(terminal, selected, listsAll ? file : undefined);
  for (const address of new Set(selected.map(({ address }) => address))) terminal.out(`${address}\n`);
  if (listsAll) for (const { address } of file.foreign) terminal.out(`${address}\n`);
  return 0;
}

/** Prints the name, a tab and the address of each instance that manages an object. */
function listOwners(terminal: Terminal, instances: readonly StoredInstance[], id: string): ExitCode {
  const isOwner = (instance: StoredInstance): boolean => {
    const object = decodeStoredInstance(instance);
    return !("severity" in object) && managesObject(instance.type, object, id);
  };
  const owners = new Set(instances.filter(isOwner).map(({ address }) => address));
  for (const address of owners)
    terminal.out(`${sanitizeText(displayName(subjectFromAddress(address)))}\t${address}\n`);
  if (owners.size === 0) terminal.err(`No step in the state manages ${sanitizeText(id)}.\n`);
  return 0;
}

/**
 * Prints each address that holds sensitive values, a tab, and the names of those attributes.
 * @param file the state, if its outputs and the resources of other providers are listed too
 */
function listSecrets(
  terminal: Terminal,
  instances: readonly StoredInstance[],
  file: StateFile | undefined,
): ExitCode {
  const diagnostics: Diagnostic[] = [];
  const found = findStoredSecrets(instances, file, (problem) => diagnostics.push(problem));
  for (const { address, attributes } of found) terminal.out(`${address}\t${attributes.join(", ")}\n`);
  return reportStateResult(terminal, { diagnostics });
}

/**
 * Runs `conn3x state show`, which prints the matching resource instances. As in OpenTofu, deposed objects are omitted.
 */
export async function runStateShow(context: CommandContext<StateQueryOption>): Promise<ExitCode> {
  const { terminal, engine } = context;
  const { file, problem } = await engine.readState(createStateRequest(context));
  if (file === undefined) {
    terminal.report([problem]);
    return 1;
  }
  const current = listStoredInstances(file).filter(({ stored }) => stored.deposed === undefined);
  const selected = await selectByArguments(context, current);
  return selected === undefined ? 1 : showInstances(terminal, selected, { outputs: new Map() });
}

const createResolver = ({ options }: CommandContext<StateQueryOption>) =>
  createNameResolver(splitPatterns(options.list("limit")), () => readConfiguration(options));

/** Returns the instances that the arguments and `-limit` select, or reports an error and returns undefined. */
async function selectByArguments(
  context: CommandContext<StateQueryOption>,
  stored: readonly StoredInstance[],
): Promise<readonly StoredInstance[] | undefined> {
  const { value, problem } = await createResolver(context).select(context.args, stored);
  if (problem !== undefined) context.terminal.report([problem]);
  return value;
}

/** Prints the state as JSON. As in OpenTofu, the output is empty if there is no state. */
export async function runStatePull(context: CommandContext<StateOption>): Promise<ExitCode> {
  const { terminal, engine } = context;
  const { file, problem } = await engine.readState(createStateRequest(context));
  if (file === undefined) {
    terminal.report([problem]);
    return 1;
  }
  if (file.lineage !== "") for (const text of formatState(file)) terminal.data(text);
  return 0;
}

/** Replaces the state with the contents of a file or of standard input. */
export async function runStatePush(
  context: CommandContext<StateOption | LockOption | BooleanOptionSpec<"force">>,
): Promise<ExitCode> {
  const { terminal, options, args, engine } = context;
  const [path = ""] = args;
  let content: Buffer;
  try {
    content = requireUtf8(path === "-" ? readFileSync(0) : readRegularSync(path, { pipes: true }));
  } catch (error) {
    terminal.report([
      errorDiagnostic(
        "state-read-failed",
        "Failed to read state",
        `Could not read ${path}: ${systemErrorSentence(error)}`,
      ),
    ]);
    return 1;
  }
  const request = { ...createStateRequest(context), lockTimeout: getLockTimeout(options) };
  const exitCode = reportStateResult(
    terminal,
    await engine.pushState(request, content, options.flag("force")),
  );
  if (exitCode === 0) await recordStateEdit(context, "state push", []);
  return exitCode;
}

/** Runs `conn3x state discard-journal`, which removes the journal of an interrupted run. */
export async function runStateDiscardJournal(
  context: CommandContext<StateOption | LockOption | BooleanOptionSpec<"force">>,
): Promise<ExitCode> {
  const { terminal, options, engine } = context;
  const request = { ...createStateRequest(context), lockTimeout: getLockTimeout(options) };
  const { discarded, diagnostics } = await engine.discardJournal(request, options.flag("force"));
  const exitCode = reportStateResult(terminal, { diagnostics });
  if (discarded !== undefined)
    terminal.out(`Discarded ${discarded}. Review the next plan, because commands may run again.\n`);
  else if (exitCode === 0) terminal.out("The state has no journal.\n");
  return exitCode;
}

/** Runs `conn3x state rm`, which removes resource instances from the state without changing anything on the hosts. */
export async function runStateRm(context: CommandContext<StateEditCommandOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const request = createEditRequest(context);
  const { dryRun } = request;
  const { value: addresses, problem } = await createResolver(context).removals(args, () =>
    engine.readState(request),
  );
  if (problem !== undefined) return reportStateResult(terminal, { diagnostics: [problem] });
  const { edits, ...result } = await engine.removeInstances(request, addresses);
  const exitCode = reportStateResult(terminal, result);
  if (exitCode === 0 && !dryRun)
    await recordStateEdit(context, "state rm", edits ?? addresses.map((address) => ({ address })));
  if (edits === undefined) return exitCode;
  for (const { address } of edits) terminal.out(`${dryRun ? "Would remove" : "Removed"} ${address}\n`);
  const count = `${edits.length} ${edits.length === 1 ? "instance" : "instances"}`;
  terminal.out(
    dryRun
      ? `Would remove ${count} from the state.\n`
      : `Removed ${count} from the state. No host was changed.\n`,
  );
  return exitCode;
}

/** Moves a step, an instance, a resource or a module to another name or address. */
export async function runStateMv(context: CommandContext<StateEditCommandOption>): Promise<ExitCode> {
  const { terminal, args, engine } = context;
  const [source = "", destination = ""] = args;
  const request = createEditRequest(context);
  const move = { source, destination };
  const { value: moves, problem } = await createResolver(context).moves(move, () =>
    engine.readState(request),
  );
  if (problem !== undefined) return reportStateResult(terminal, { diagnostics: [problem] });
  const { edits = [], ...result } = await engine.moveInstances(request, moves);
  const exitCode = reportStateResult(terminal, result);
  if (exitCode === 0 && !request.dryRun)
    await recordStateEdit(
      context,
      "state mv",
      edits.length > 0 ? edits : moves.map((one) => ({ address: one.source, movedTo: one.destination })),
    );
  for (const { address, movedTo } of edits)
    terminal.out(`${request.dryRun ? "Would move" : "Moved"} ${address} to ${movedTo}\n`);
  return exitCode;
}

const createEditRequest = (context: CommandContext<StateEditCommandOption>) => ({
  ...createStateRequest(context),
  lockTimeout: getLockTimeout(context.options),
  dryRun: context.options.flag("dry-run"),
});

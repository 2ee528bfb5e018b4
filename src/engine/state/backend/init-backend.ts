/**
 * @module Initialises the backend for `conn3x init`: checks that the state is readable, migrates it from the previous
 * backend on request, and records the backend settings.
 */

import { existsSync } from "node:fs";
import type { Configuration } from "../../../compiler/index.ts";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import {
  type Diagnostic,
  errorDiagnostic,
  hasErrors,
  warningDiagnostic,
} from "../../../diagnostics/diagnostic.ts";
import { decodeSourceFile } from "../../../diagnostics/source-bytes.ts";
import { systemErrorSentence, systemErrorText } from "../../../diagnostics/system-error.ts";
import { createScope } from "../../../lang/eval/scope.ts";
import { parseFile } from "../../../lang/hcl/parse/parse.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { historyPath } from "../../../platform/files/state-paths.ts";
import { rm } from "../../../platform/files/write.ts";
import { defaultWorkspace } from "../../../values/urn.ts";
import { pushState } from "../edit.ts";
import { encodeToBuffer } from "../encode-text.ts";
import { peekState } from "../read-without-lock.ts";
import { hasShardedMarker } from "../sharded-marker.ts";
import { isEmptyState, type StateFile } from "../state.ts";
import type { StateBackend } from "../state-backend.ts";
import { serializeState } from "../write-state.ts";
import { remoteBackends } from "./backends.ts";
import {
  areSettingsEqual,
  type BackendDeclaration,
  createBackend,
  detectBackendChange,
  readBackendDeclaration,
} from "./configured-backend.ts";
import { readRecord, type SavedBackendConfig, writeRecord } from "./saved-backend-config.ts";
import {
  type BackendSettingsSchema,
  type BackendSettingValues,
  parseStringSettings,
  readBodySettings,
} from "./settings.ts";
import { checkStateRestrictions } from "./state-restrictions.ts";
import { checkSelectedWorkspace, selectedWorkspace } from "./workspace.ts";
import { listWorkspaces } from "./workspace-operations.ts";

export interface InitBackendOptions {
  readonly configuration: Pick<Configuration, "backend" | "incomplete" | "unsupportedBlocks" | "diagnostics">;
  readonly environment: NodeJS.ProcessEnv;
  /** The values of the `-backend-config` options. Each is `NAME=VALUE` or the path of a settings file. */
  readonly given: readonly string[];
  /** How to handle a state in the previous backend: report an error, copy the state, or ignore it. */
  readonly elsewhere: "refuse" | "migrate" | "leave";
  /** How long to wait for the state lock, in milliseconds. */
  readonly lockTimeout: number;
  /** Adds the configured encryption to a backend. */
  readonly withEncryption: (backend: StateBackend) => StateBackend;
}

/** The state of one workspace that `init` has copied to a new backend. */
export interface MigratedState {
  /** The display name of the new location. */
  readonly destination: string;
  /** The number of resource instances in the state. */
  readonly instances: number;
  /** The display names of the copies that remain in the previous backend, such as a backup and a local history. */
  readonly leftovers: readonly string[];
}

export interface InitBackendResult {
  /** The backend type. Absent if initialisation failed. */
  readonly type?: string;
  /** The display name of the backend that now stores the state. */
  readonly name?: string;
  /** The states that were copied to the backend. */
  readonly migrated?: readonly MigratedState[];
  readonly diagnostics: readonly Diagnostic[];
}

/** Initialises the configured backend and records its settings for later commands. */
export async function initBackend(options: InitBackendOptions): Promise<InitBackendResult> {
  const { configuration, environment, elsewhere } = options;
  const restriction = checkStateRestrictions(configuration) ?? checkSelectedWorkspace(environment);
  if (restriction !== undefined) return { diagnostics: [restriction] };
  const problems: Diagnostic[] = [];
  const report: DiagnosticCallback = (diagnostic) => problems.push(diagnostic);
  const read = elsewhere === "leave" ? { record: undefined } : await readRecord();
  if (read.problem !== undefined) return { diagnostics: [read.problem] };
  const { record } = read;
  const declaration = readBackendDeclaration(configuration.backend, report);
  const given = await parseBackendConfigOptions(options.given, declaration, record, report);
  if (problems.length > 0) return { diagnostics: problems };
  const usable = createBackend(declaration, given, environment, report, selectedWorkspace(environment));
  if (usable === undefined) return { diagnostics: problems };
  const change =
    detectBackendChange(record, declaration) ??
    (areSettingsEqual(record?.given ?? {}, given) ? undefined : "other");
  const { problem } = await peekState(options.withEncryption(usable));
  // An unusable journal must not stop `init`, because the commands that explain and discard it need the backend.
  if (problem !== undefined && !problem.code.startsWith("state-journal-")) return { diagnostics: [problem] };
  const previous = record ?? { type: "local", block: {}, given: {} };
  const moved =
    change === undefined || elsewhere === "leave"
      ? { diagnostics: [] }
      : await migrateWorkspaces(previous, { ...declaration, given }, options);
  if (hasErrors(moved.diagnostics)) return moved;
  const remembered = remoteBackends.has(declaration.type) ? { ...declaration, given } : undefined;
  const { cautions = [] } = usable;
  const diagnostics = [...moved.diagnostics, ...cautions, ...(await writeRecord(remembered))];
  return { ...moved, type: declaration.type, name: usable.name, diagnostics };
}

/**
 * Parses the `-backend-config` options. If none were passed, reuses the values from the previous `init`, unless the
 * backend type has changed.
 */
export async function parseBackendConfigOptions(
  given: readonly string[],
  { type }: BackendDeclaration,
  record: SavedBackendConfig | undefined,
  report: DiagnosticCallback,
): Promise<BackendSettingValues> {
  if (given.length === 0) return record?.type === type ? record.given : {};
  const spec = remoteBackends.get(type)?.spec;
  if (spec === undefined) {
    report(
      errorDiagnostic(
        "backend-config-ignored",
        "-backend-config has no effect",
        `The configuration has no backend that accepts -backend-config (supported: ${[...remoteBackends.keys()].join(", ")}). Add a block such as terraform { backend "http" {} }, or remove the option.`,
      ),
    );
    return {};
  }
  let settings: BackendSettingValues = {};
  for (const text of given) {
    const [, name, value] = /^([A-Za-z_]\w*)=(.*)$/s.exec(text) ?? [];
    settings =
      name === undefined
        ? { ...settings, ...(await readSettingsFile(text, type, spec, report)) }
        : { ...settings, ...parseStringSettings([[name, value ?? ""]], { type, spec }, report) };
  }
  return settings;
}

async function readSettingsFile(
  path: string,
  type: string,
  spec: BackendSettingsSchema,
  report: DiagnosticCallback,
): Promise<BackendSettingValues> {
  try {
    const { body, diagnostics } = parseFile(
      decodeSourceFile(path, readRegularSync(path, { pipes: true }), "values"),
    );
    diagnostics.forEach(report);
    return diagnostics.length > 0
      ? {}
      : readBodySettings(body, { type, spec, scope: createScope({}) }, report);
  } catch (error) {
    const detail = `${path}: ${systemErrorText(error)}. The option must be NAME=VALUE, or the path of a file with NAME = "VALUE" lines.`;
    report(errorDiagnostic("invalid-backend-config-option", "Invalid -backend-config option", detail));
    return {};
  }
}

/**
 * Copies the state of each workspace to the new backend, if migration was requested. It stops at the first error. A
 * repeated migration skips the states that are already copied.
 */
async function migrateWorkspaces(
  previous: SavedBackendConfig,
  next: SavedBackendConfig,
  options: InitBackendOptions,
): Promise<InitBackendResult> {
  const diagnostics: Diagnostic[] = [];
  const open = (config: SavedBackendConfig, workspace: string) =>
    createBackend(config, config.given, options.environment, (one) => diagnostics.push(one), workspace);
  const source = open(previous, defaultWorkspace);
  if (source === undefined) return { diagnostics };
  const { names, problem } = await listWorkspaces(source);
  if (problem !== undefined) return { diagnostics: [problem] };
  const hasWorkspaces = open(next, defaultWorkspace)?.workspaces !== undefined;
  if (!hasWorkspaces && names.length > 1) diagnostics.push(workspacesLeftWarning(next.type, names.slice(1)));
  const migrated: MigratedState[] = [];
  for (const workspace of hasWorkspaces ? names : [defaultWorkspace]) {
    const [before, after] = [open(previous, workspace), open(next, workspace)];
    const result =
      before &&
      after &&
      (await migrateState(options.withEncryption(before), options.withEncryption(after), options));
    diagnostics.push(...(result?.diagnostics ?? []));
    if (hasErrors(diagnostics)) return { diagnostics };
    migrated.push(...(result?.migrated ?? []));
  }
  return { diagnostics, migrated };
}

const workspacesLeftWarning = (type: string, names: readonly string[]): Diagnostic =>
  warningDiagnostic(
    "workspaces-not-migrated",
    "Workspaces were not migrated",
    `The "${type}" backend stores only the default workspace. These workspaces remain in the previous backend: ${names.join(", ")}.`,
  );

/** Copies the state of one workspace to the new backend, if migration was requested. */
async function migrateState(
  before: StateBackend,
  usable: StateBackend,
  { elsewhere, lockTimeout }: InitBackendOptions,
): Promise<InitBackendResult> {
  if (before.name === usable.name) return { diagnostics: [] };
  const source = await peekState(before);
  if (source.problem?.code === "state-file-empty" && (await peekState(usable)).file?.lineage)
    // OpenTofu and Terraform truncate a local state after they have migrated it. The empty file would block a later
    // migration back to it.
    return { diagnostics: await removeOldState(before, false) };
  if (source.problem !== undefined) return { diagnostics: [source.problem] };
  if (isEmptyState(source.file)) return { diagnostics: [] };
  const destination = await peekState(usable);
  if (destination.problem !== undefined) return { diagnostics: [destination.problem] };
  if (isAlreadyMigrated(source.file, destination.file)) return { diagnostics: [] };
  if (hasShardedMarker(source.file)) return { diagnostics: [shardedMigrationError(before)] };
  if (elsewhere === "refuse") return { diagnostics: [migrationRequiredError(before, source.file, usable)] };
  if (
    destination.file.lineage !== "" &&
    destination.file.lineage !== source.file.lineage &&
    !isEmptyState(destination.file)
  )
    return { diagnostics: [migrationConflictError(before, usable)] };
  const pushed = await pushState(
    { path: usable, operation: "init", lockTimeout },
    encodeToBuffer(serializeState(source.file)),
    false,
  );
  if (hasErrors(pushed)) return { diagnostics: pushed };
  const diagnostics = [...pushed, ...(await removeOldState(before, true))];
  const instances = countInstances(source.file);
  return {
    migrated: [{ destination: usable.name, instances, leftovers: listLeftovers(before) }],
    diagnostics,
  };
}

/** Returns the names of the copies that remain in the previous backend after a migration. */
const listLeftovers = ({ isRemote, name }: StateBackend): readonly string[] =>
  isRemote ? [name] : [`${name}.backup`, historyPath(name)].filter((path) => existsSync(path));

/** Checks whether the destination already has the same or a newer version of the state. */
const isAlreadyMigrated = (state: StateFile, destination: StateFile): boolean =>
  state.lineage === destination.lineage && state.serial <= destination.serial;

/** Removes the old local state file, so that it cannot be mistaken for the current state. */
async function removeOldState(before: StateBackend, needsBackup: boolean): Promise<readonly Diagnostic[]> {
  if (before.isRemote) return [];
  try {
    if (needsBackup) await before.backUp();
    await rm(before.name);
    return [];
  } catch (error) {
    return [
      errorDiagnostic(
        "migrated-state-remains",
        "Failed to remove the old state after migration",
        `${before.name}: ${systemErrorSentence(error)}`,
      ),
    ];
  }
}

const countInstances = ({ resources, foreign }: StateFile): number =>
  [...resources.values()].reduce((sum, { instances }) => sum + instances.size, foreign.length);

const shardedMigrationError = (before: StateBackend): Diagnostic =>
  errorDiagnostic(
    "state-sharded",
    "State is sharded",
    `The state in ${before.name} is sharded, so it cannot be copied to another backend. Restore the previous backend settings and run "conn3x shards merge" in that workspace. Then migrate the state, and run "conn3x shards split".`,
  );

const migrationRequiredError = (before: StateBackend, state: StateFile, usable: StateBackend): Diagnostic =>
  errorDiagnostic(
    "state-migration-required",
    "State migration required",
    `${before.name} contains a state with ${countInstances(state)} instances, but the configuration now stores its state at ${usable.name}. Run "conn3x init -migrate-state" to copy the state, or "conn3x init -reconfigure" to use the new location without copying.`,
  );

/**
 * Creates the error for a migration that would overwrite a state.
 *
 * @param init the `init` command to recommend
 */
export const migrationConflictError = (
  before: StateBackend,
  usable: StateBackend,
  init = "conn3x init",
): Diagnostic =>
  errorDiagnostic(
    "state-migration-conflict",
    "Both backends already contain a state",
    `${before.name} and ${usable.name} contain different states, so nothing was copied. Run "${init} -reconfigure" to use the state at ${usable.name}. To overwrite that state, run "conn3x state push -force FILE" afterwards.`,
  );

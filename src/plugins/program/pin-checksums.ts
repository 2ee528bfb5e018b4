/**
 * @module Pins executable plug-ins in the lock file, and verifies them against it before they are started.
 *
 * @example
 * const plugin = await startPlugin(await resolvePinnedProgram("conn3x-analyzer-costs", context));
 * try { await plugin.call(method, request); } finally { await plugin.close(); }
 */
import { isDeepStrictEqual } from "node:util";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { lockFile } from "../../platform/files/dependency-lock.ts";
import { checkPluginsAllowed, type PluginLoadContext } from "../plugin-opt-in.ts";
import { readSettings, settingsFile } from "../settings-file.ts";
import { findProgram, type PluginExecutable } from "./discovery.ts";
import { createLaunchOptions, type PluginLaunchOptions, restrictEnvironment } from "./launch-options.ts";
import {
  matchesPin,
  type PluginLockEntries,
  type PluginLockEntry,
  platform,
  readPins,
  writePins,
} from "./lock-file.ts";
import { PluginError, pluginError } from "./plugin-error.ts";

/**
 * Finds a plug-in, verifies it against the lock file and returns its launch options. The plug-in is not started.
 *
 * @param name the plug-in's name, in the form `conn3x-ROLE-NAME`
 * @throws PluginError if the plug-in is not allowed, not installed or does not match the lock file
 */
export async function resolvePinnedProgram(
  name: string,
  context: PluginLoadContext,
): Promise<PluginLaunchOptions & PluginExecutable> {
  const program = await findAllowedProgram(name, context);
  const pin = readPins(context.directory)[name];
  if (pin === undefined)
    throw pluginError(
      name,
      "is not pinned",
      `${lockFile} has no entry for this plug-in. List it under "programs" in ${settingsFile}, and run "conn3x init".`,
    );
  if (!matchesPin(pin, program.checksum)) throw createMismatchError(program, pin);
  return { ...restrictEnvironment(program, pin.environment ?? []), version: pin.version };
}

/**
 * Updates the lock file so that it lists exactly the given plug-ins. New and upgraded plug-ins are started briefly to
 * find out their version and the environment variables that they need.
 *
 * @param upgrade whether to accept an executable that differs from its lock file entry
 * @param isReadOnly whether to fail instead of changing the lock file
 * @throws PluginError if a plug-in cannot be pinned, in which case the lock file is unchanged
 */
export async function pinPrograms(
  names: readonly string[],
  context: PluginLoadContext,
  upgrade: boolean,
  isReadOnly = false,
): Promise<PluginLockEntries> {
  const before = readPins(context.directory);
  if (isReadOnly && !isDeepStrictEqual(new Set(names), new Set(Object.keys(before))))
    throw new PluginError(
      errorDiagnostic(
        "lock-file-outdated",
        `${lockFile} is out of date`,
        `The pinned plug-ins differ from those in ${settingsFile}, and -lockfile=readonly forbids changes. Run "conn3x init" without that option, and commit the lock file.`,
      ),
    );
  const pins: Record<string, PluginLockEntry> = {};
  for (const name of new Set(names))
    pins[name] = await resolvePin(await findAllowedProgram(name, context), before[name], upgrade);
  if (!isDeepStrictEqual(pins, before)) await writePins(context.directory, pins);
  return pins;
}

async function resolvePin(
  program: PluginLaunchOptions & PluginExecutable,
  pin: PluginLockEntry | undefined,
  upgrade: boolean,
): Promise<PluginLockEntry> {
  if (pin !== undefined && !upgrade) {
    if (matchesPin(pin, program.checksum)) return pin;
    throw createMismatchError(program, pin);
  }
  const { readManifest } = await import("./plugin-process.ts");
  const { version, variables } = await readManifest(program);
  const others = pin?.version === version ? pin.checksums : {};
  return {
    version,
    checksums: { ...others, [platform]: program.checksum },
    ...(variables.length > 0 && { environment: variables }),
  };
}

async function findAllowedProgram(
  name: string,
  context: PluginLoadContext,
): Promise<PluginLaunchOptions & PluginExecutable> {
  const settings = checkPluginsAllowed([name], context) ?? readSettings(context.directory);
  if (!("programs" in settings)) throw new PluginError(settings);
  const found = await findProgram(name, context);
  return { ...found, ...createLaunchOptions(name, found.path, context.environment, settings.programs[name]) };
}

function createMismatchError(
  { name, path, checksum }: PluginLaunchOptions & PluginExecutable,
  { version, checksums }: PluginLockEntry,
): PluginError {
  const pinned =
    checksums[platform] ?? `no checksum for ${platform}, only for ${Object.keys(checksums).join(", ")}`;
  return pluginError(
    name,
    `does not match ${lockFile}`,
    `The plug-in ${path} was not started because its checksum differs from the checksum that the lock file records for version ${version}.\n  found:  ${checksum}\n  pinned: ${pinned}\nIf you trust the plug-in, run "conn3x init -upgrade".`,
  );
}

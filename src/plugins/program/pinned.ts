/**
 * @module From the name of a plug-in to the program that may be started: permitted, found, and as the lock file pins it.
 *
 * @example
 * const plugin = await startPlugin(await pinnedProgram("conn3x-analyzer-costs", context));
 * try { await plugin.call(method, request); } finally { await plugin.close(); }
 */
import { isDeepStrictEqual } from "node:util";
import { type PluginContext, refusalOf } from "../permission.ts";
import { readSettings, settingsFile } from "../settings-file.ts";
import { type FoundProgram, findProgram } from "./discovery.ts";
import { type Launch, launchOf, withDeclared } from "./launch.ts";
import { accepts, lockFile, type Pin, type Pins, platform, readPins, writePins } from "./lock-file.ts";
import { PluginError, pluginError } from "./plugin-error.ts";

/** Runs nothing. @param name `conn3x-ROLE-NAME` @throws PluginError */
export async function pinnedProgram(name: string, context: PluginContext): Promise<Launch & FoundProgram> {
  const program = await permittedProgram(name, context);
  const pin = readPins(context.directory)[name];
  if (pin === undefined)
    throw pluginError(
      name,
      "is not pinned",
      `${lockFile} has no entry for this plug-in. List it under "programs" in ${settingsFile}, and run conn3x init.`,
    );
  if (!accepts(pin, program.checksum)) throw mismatch(program, pin);
  return { ...withDeclared(program, pin.environment ?? []), version: pin.version };
}

/**
 * Makes the lock file pin these programs and no others. New ones are started, for their version and variables.
 *
 * @param upgrade whether a program that differs from its pin is accepted
 * @throws PluginError; the file is then unchanged
 */
export async function pinPrograms(
  names: readonly string[],
  context: PluginContext,
  upgrade: boolean,
): Promise<Pins> {
  const before = readPins(context.directory);
  const pins: Record<string, Pin> = {};
  for (const name of new Set(names))
    pins[name] = await pinOf(await permittedProgram(name, context), before[name], upgrade);
  if (!isDeepStrictEqual(pins, before)) await writePins(context.directory, pins);
  return pins;
}

async function pinOf(program: Launch & FoundProgram, pin: Pin | undefined, upgrade: boolean): Promise<Pin> {
  if (pin !== undefined && !upgrade) {
    if (accepts(pin, program.checksum)) return pin;
    throw mismatch(program, pin);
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

async function permittedProgram(name: string, context: PluginContext): Promise<Launch & FoundProgram> {
  const settings = refusalOf([name], context) ?? readSettings(context.directory);
  if (!("programs" in settings)) throw new PluginError(settings);
  const found = await findProgram(name, context);
  return { ...found, ...launchOf(name, found.path, context.environment, settings.programs[name]) };
}

function mismatch({ name, path, checksum }: Launch & FoundProgram, { version, checksums }: Pin): PluginError {
  const pinned =
    checksums[platform] ?? `no checksum for ${platform}, only for ${Object.keys(checksums).join(", ")}`;
  return pluginError(
    name,
    `does not match ${lockFile}`,
    `${path} was not started because its checksum differs from the pinned version ${version}.\n  found:  ${checksum}\n  pinned: ${pinned}\nIf you trust the program, run conn3x init -upgrade.`,
  );
}

/** @module Defines the options for starting an executable plug-in. */
import type { EnvironmentVariables } from "../plugin-opt-in.ts";
import type { ExecutablePluginSettings } from "../settings-file.ts";

export interface PluginLaunchOptions {
  /** The name of the plug-in, such as `conn3x-resource-motd`. */
  readonly name: string;
  /** The absolute path of the executable. */
  readonly path: string;
  /** The environment variables that are passed to the plug-in. */
  readonly environment: EnvironmentVariables;
  /** The timeout for startup and for each call, in seconds. */
  readonly timeout: number;
  /**
   * Whether error messages always include the plug-in's output. By default, the output is hidden once the plug-in has
   * received values that may be secret.
   */
  readonly showsOutput: boolean;
  /** The version that the plug-in must report. If it is unset, any version is accepted. */
  readonly version?: string;
}

export function createLaunchOptions(
  name: string,
  path: string,
  parentEnvironment: EnvironmentVariables,
  { environment = [], timeout = 30 }: ExecutablePluginSettings = {},
): PluginLaunchOptions {
  // Always pass PATH, because scripts need it to find their interpreter.
  const passed = ["PATH", ...environment].map((variable) => [variable, parentEnvironment[variable]]);
  return {
    name,
    path,
    timeout,
    environment: Object.fromEntries(passed),
    showsOutput: parentEnvironment.CONN3X_PLUGIN_OUTPUT === "show",
  };
}

/** Returns launch options whose environment is limited to PATH and the variables that the plug-in declares. */
export function restrictEnvironment<L extends PluginLaunchOptions>(
  launch: L,
  declared: readonly string[],
): L {
  const passed = Object.entries(launch.environment).filter(
    ([variable]) => variable === "PATH" || declared.includes(variable),
  );
  return { ...launch, environment: Object.fromEntries(passed) };
}

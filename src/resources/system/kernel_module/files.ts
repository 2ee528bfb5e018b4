import { knownEntries } from "../../framework/index.ts";

/** The settings that a module's two files contain. */
export interface ModuleConfig {
  readonly state: "loaded" | "blocked" | "on_demand";
  readonly options: Readonly<Record<string, string | null>>;
}

export const loadFile = (name: string): string => `/etc/modules-load.d/conn3x-${name}.conf`;

/** The last value of a parameter counts, and systemd sets some in `systemd.conf`. */
export const optionsFile = (name: string): string => `/etc/modprobe.d/zz-conn3x-${name}.conf`;

/** The kernel makes no difference between `-` and `_`. */
export const kernelName = (name: string): string => name.replaceAll("-", "_");

/**
 * Quotes a parameter's value for both the kernel and a shell. If an `install` command of the module contains `$CMDLINE_OPTS`,
 * modprobe pastes the options into that command (modprobe.d(5)). The schema refuses the characters that are special in quotes.
 */
const quoteOption = (value: string): string => (/^[\w,.:/=+@%-]+$/.test(value) ? value : `"${value}"`);

/** `blacklist` alone only ignores the module's aliases: by its name, or as a dependency, it would still load. */
const blockingLines = (name: string) => [`blacklist ${name}`, `install ${name} /bin/false`];

export function formatOptionsFile(name: string, { state, options }: ModuleConfig): string {
  const words = knownEntries(options).map(([key, value]) => `${key}=${quoteOption(value)}`);
  return [
    "# Managed by Conn3x.",
    ...(state === "blocked" ? blockingLines(name) : []),
    ...(words.length === 0 ? [] : [`options ${name} ${words.join(" ")}`]),
    "",
  ].join("\n");
}

/** The settings that the texts of both files stand for. */
export function parseModuleFiles(name: string, load: string, options: string): ModuleConfig {
  const lines = options.split("\n").map((line) => line.trim());
  const assignments = lines
    .filter((line) => line.startsWith(`options ${name} `))
    .flatMap((line) => [...line.matchAll(/([\w.-]+)=(?:"([^"]*)"|(\S*))/g)]);
  const unblocked = load.split("\n").includes(name) ? "loaded" : "on_demand";
  return {
    state: blockingLines(name).every((line) => lines.includes(line)) ? "blocked" : unblocked,
    options: Object.fromEntries(assignments.map(([, key, quoted, bare]) => [key, quoted ?? bare])),
  };
}

import { knownEntries } from "../../framework/index.ts";

/** The settings that are stored in a module's files in `modules-load.d` and `modprobe.d`. */
export interface KernelModuleFileSettings {
  readonly state: "loaded" | "blocked" | "on_demand";
  readonly options: Readonly<Record<string, string | null>>;
}

export const loadFile = (name: string): string => `/etc/modules-load.d/conn3x-${name}.conf`;

/**
 * Returns the path of a module's options file. The `zz-` prefix sorts it after files such as `systemd.conf`, because
 * the last value of a parameter wins.
 */
export const optionsFile = (name: string): string => `/etc/modprobe.d/zz-conn3x-${name}.conf`;

/** Returns a module's name as the kernel reports it. The kernel treats `-` and `_` as equivalent. */
export const kernelName = (name: string): string => name.replaceAll("-", "_");

/**
 * Quotes a module parameter's value so that it is safe for both the kernel and a shell. modprobe passes it to a shell
 * if the module's `install` command uses `$CMDLINE_OPTS` (modprobe.d(5)). No escaping is needed, because validation
 * rejects characters that are special inside double quotes.
 */
const quoteOption = (value: string): string => (/^[\w,.:/=+@%-]+$/.test(value) ? value : `"${value}"`);

/**
 * Returns the lines that block a module. `blacklist` alone only disables its aliases, so it could still be loaded by
 * name or as a dependency.
 */
const blockingLines = (name: string) => [`blacklist ${name}`, `install ${name} /bin/false`];

export function formatOptionsFile(name: string, { state, options }: KernelModuleFileSettings): string {
  const words = knownEntries(options).map(([key, value]) => `${key}=${quoteOption(value)}`);
  return [
    "# Managed by Conn3x.",
    ...(state === "blocked" ? blockingLines(name) : []),
    ...(words.length === 0 ? [] : [`options ${name} ${words.join(" ")}`]),
    "",
  ].join("\n");
}

/** Parses the contents of a module's files in `modules-load.d` and `modprobe.d` into settings. */
export function parseModuleFiles(name: string, load: string, options: string): KernelModuleFileSettings {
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

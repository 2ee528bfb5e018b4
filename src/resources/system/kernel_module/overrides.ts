/** @module Finds the lines of other `modprobe.d` files that defeat a module's settings at boot. See modprobe.d(5). */
import { posix } from "node:path";
import {
  type Diagnostic,
  excerpt,
  knownEntries,
  type Sections,
  splitWords,
  warningAt,
} from "../../framework/index.ts";
import { type KernelModuleFileSettings, kernelName, optionsFile } from "./config-files.ts";

/** A file in a later directory masks a file of the same name in an earlier one. */
export const modprobeDirectories = ["/lib", "/usr/local/lib", "/run", "/etc"].map(
  (root) => `${root}/modprobe.d`,
);

/** A line about a module in a file that Conn3x does not manage. */
export interface ModprobeDirective {
  readonly path: string;
  readonly command: string;
  readonly words: readonly string[];
}

/** Returns the directives for a module from the other files, in the order in which modprobe reads them. */
export function parseOtherDirectives(sections: Sections, name: string): readonly ModprobeDirective[] {
  const paths = sections.names.filter((path) => modprobeDirectories.includes(posix.dirname(path)));
  return [...new Map(paths.map((path) => [posix.basename(path), path]))]
    .filter(([, path]) => path !== optionsFile(name))
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, path]) =>
      sections
        .get(path)!
        .replaceAll("\\\n", "")
        .split("\n")
        .map(splitWords)
        .filter(([, module = ""]) => kernelName(module) === kernelName(name))
        .map(([command = "", , ...words]) => ({ path, command, words })),
    );
}

/** Returns a warning for each directive that overrides the state or a parameter of the module. */
export function warnOfOverrides(
  name: string,
  { state, options }: KernelModuleFileSettings,
  directives: readonly ModprobeDirective[],
): readonly Diagnostic[] {
  return directives.flatMap(({ path, command, words }) => {
    const warn = (setting: string, effect: string) =>
      warningAt(
        setting,
        "kernel-module-overridden",
        "Another file overrides the module's settings",
        `${excerpt(path)} ${effect}. Remove that line from the file.`,
      );
    const isLater = posix.basename(path) > posix.basename(optionsFile(name));
    const isInstall = command === "install";
    const blocks = command === "blacklist" || (isInstall && /(?:^|\/)(?:true|false)$/.test(words.join(" ")));
    // systemd-modules-load(8) obeys a blacklist, although modprobe ignores it for a module that is loaded by name.
    if (state === "loaded" && blocks) return [warn("state", `prevents ${name} from being loaded at boot`)];
    // modprobe runs only the first install command of a module.
    if (state === "blocked" && isInstall && !blocks && !isLater)
      return [warn("state", `has an install command that can still load ${name}`)];
    if (command !== "options" || !isLater) return [];
    return knownEntries(options)
      .filter(([key, value]) => {
        const last = words.findLast((word) => word.startsWith(`${key}=`));
        return last !== undefined && last.replaceAll('"', "") !== `${key}=${value}`;
      })
      .map(([key]) => warn("options", `sets ${key} to a different value, and modprobe reads it later`));
  });
}

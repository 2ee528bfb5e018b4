/** @module Reads the state of kernel modules from `/sys/module` and from the index files of depmod(8). */

import {
  defineSystemQuery,
  type FollowUpHooks,
  type FstabEntry,
  fstabPath,
  getFileText,
  isRequiredAtBoot,
  memoizeParser,
  type Planned,
  parseFstab,
  type Sections,
  script,
  splitNonEmptyLines,
  type TextFile,
} from "../../framework/index.ts";
import {
  type KernelModuleFileSettings,
  kernelName,
  loadFile,
  optionsFile,
  parseModuleFiles,
} from "./config-files.ts";
import { type ModprobeDirective, modprobeDirectories, parseOtherDirectives } from "./overrides.ts";
import type { KernelModuleSettings } from "./schema.ts";

export interface KernelModuleFacts {
  readonly load: TextFile;
  readonly options: TextFile;
  /** The settings parsed from the kernel module's files in `modules-load.d` and `modprobe.d`. */
  readonly stored: KernelModuleFileSettings;
  readonly loaded: boolean;
  /** The readable parameters of the loaded module. */
  readonly parameters: ReadonlyMap<string, string>;
  readonly otherDirectives: readonly ModprobeDirective[];
  readonly builtIn: boolean;
  readonly hasModprobe: boolean;
  /** The first fstab entry that is required at boot and needs this module. */
  readonly bootMount: FstabEntry | undefined;
  /**
   * The names of the modules that are installed for the running kernel. Undefined unless this module needs to be
   * loaded.
   */
  readonly installed?: ReadonlySet<string>;
}

const enterIndexes = script`read -r release </proc/sys/kernel/osrelease
# shellcheck disable=SC2164 # The callers test the exit status.
cd "/lib/modules/$release" 2>/dev/null`;

const moduleNames = (paths: string): ReadonlySet<string> =>
  new Set([...paths.matchAll(/([\w-]+)\.ko\b/g)].map(([, name]) => kernelName(name!)));

const builtInModules = memoizeParser((sections: Sections) =>
  moduleNames(sections.get("modules.builtin") ?? ""),
);

const requiredMounts = memoizeParser((sections: Sections) =>
  parseFstab(sections.get(fstabPath) ?? "").filter(isRequiredAtBoot),
);

/**
 * The kernel modules that each file system type needs. Types that are not listed need only the module of the same name.
 */
const filesystemModules = new Map([
  ["vfat", ["vfat", "fat"]],
  ["msdos", ["msdos", "fat"]],
  ["iso9660", ["isofs"]],
]);

export const moduleFacts = defineSystemQuery<KernelModuleFacts, string, Planned<KernelModuleSettings>>({
  subject: ({ name }) => name,
  files: (name) => [loadFile(name), optionsFile(name)],
  buildScript: (names) => script`c3x_programs modprobe
c3x_show ${fstabPath}
for d in ${modprobeDirectories}; do c3x_show "$d"/*.conf; done
unseen=
for name in ${names.map(kernelName)}; do
  if [ -e "/sys/module/$name/initstate" ]; then c3x_section "loaded $name"; grep -s '' /dev/null "/sys/module/$name/parameters"/*
  elif [ -d "/sys/module/$name" ]; then c3x_section "built in $name"
  else unseen=y
  fi
done
if [ -n "$unseen" ]; then ${enterIndexes} && c3x_show modules.builtin; fi`,
  facts: ([load, options], sections, name) => ({
    load: load!,
    options: options!,
    stored: parseModuleFiles(name, getFileText(load!), getFileText(options!)),
    loaded: sections.has(`loaded ${kernelName(name)}`),
    parameters: new Map(
      splitNonEmptyLines(sections.get(`loaded ${kernelName(name)}`)).map((row) => {
        const [, key = "", value = ""] = /([^/:]*):(.*)/.exec(row) ?? [];
        return [key, value];
      }),
    ),
    otherDirectives: parseOtherDirectives(sections, name),
    builtIn: sections.has(`built in ${kernelName(name)}`) || builtInModules(sections).has(kernelName(name)),
    hasModprobe: sections.hasProgram("modprobe"),
    bootMount: requiredMounts(sections).find(({ type }) =>
      (filesystemModules.get(type) ?? [type]).includes(name),
    ),
  }),
});

/**
 * An extra host query that lists the installed kernel modules before one is loaded, so that a misspelled name can be
 * reported.
 */
export const installedModules: FollowUpHooks<KernelModuleSettings, KernelModuleFacts> = {
  buildProbe({ facts: { loaded, builtIn }, settings: { state, live }, purpose }) {
    const loads = state === "loaded" && live !== false && !loaded && !builtIn;
    if (!loads || purpose === "refresh" || purpose === "verify") return undefined;
    return { type: "script", script: script`${enterIndexes} && sed 's/:.*//; s|.*/||' modules.dep` };
  },
  parse: ({ response: { stdout }, facts }) => ({ ...facts, installed: moduleNames(stdout.toString("utf8")) }),
};

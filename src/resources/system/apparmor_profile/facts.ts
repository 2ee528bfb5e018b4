/**
 * @module A policy file of AppArmor, the links that choose its mode at boot, and its profiles in the kernel: apparmor(7).
 */

import {
  defineSystemQuery,
  memoizeParser,
  type Sections,
  script,
  splitNonEmptyLines,
  type TextFile,
} from "../../framework/index.ts";
import { parseLoadedProfiles } from "./profiles.ts";

export const policyDirectory = "/etc/apparmor.d";
export const securityfs = "/sys/kernel/security/apparmor";

/** By mode: the directory in which a link to the file chooses it. */
export const linkDirectories = { disabled: "disable", complain: "force-complain" } as const;

export interface ApparmorFacts {
  readonly file: TextFile;
  /** The mode by the links. */
  readonly linked: "enforce" | keyof typeof linkDirectories;
  /** Modes of all loaded profiles; undefined where the kernel has no AppArmor. */
  readonly loaded: ReadonlyMap<string, string> | undefined;
  readonly hasParser: boolean;
  /** Names of all policy files, only where the configured one is missing. */
  readonly names: readonly string[];
}

const readLoadedProfiles = memoizeParser((sections: Sections) =>
  sections.has("loaded") ? parseLoadedProfiles(sections.get("loaded")!) : undefined,
);

export const apparmorFacts = defineSystemQuery<ApparmorFacts, string, { readonly name: string }>({
  subject: ({ name }) => name,
  files: (name) => [`${policyDirectory}/${name}`],
  buildScript: (names) => script`c3x_programs apparmor_parser
if [ -e ${securityfs}/profiles ]; then c3x_section loaded; cat ${securityfs}/profiles || exit; fi
if cd ${policyDirectory} 2>/dev/null; then
  for name in ${names}; do
    for directory in ${Object.values(linkDirectories)}; do
      if [ -L "$directory/$name" ] || [ -e "$directory/$name" ]; then c3x_section "$directory/$name"; fi
    done
    [ -e "$name" ] || { c3x_section names; printf '%s\n' *; }
  done
fi`,
  facts: ([file], sections, name) => ({
    file: file!,
    linked:
      (["disabled", "complain"] as const).find((mode) => sections.has(`${linkDirectories[mode]}/${name}`)) ??
      "enforce",
    loaded: readLoadedProfiles(sections),
    hasParser: sections.hasProgram("apparmor_parser"),
    names: splitNonEmptyLines(sections.get("names")),
  }),
});

/**
 * @module Reads an AppArmor policy file, the links that select its mode at boot, and the profiles in the kernel. See
 * apparmor(7).
 */

import {
  defineSystemQuery,
  memoizeParser,
  raw,
  type Sections,
  script,
  splitNonEmptyLines,
  type TextFile,
} from "../../framework/index.ts";
import { parseLoadedProfiles } from "./profiles.ts";
import replacedLibrary from "./replaced.sh";

export const policyDirectory = "/etc/apparmor.d";
export const securityfs = "/sys/kernel/security/apparmor";

/**
 * The subdirectories that set a profile's mode at boot. For example, a link to a policy file in `disable` disables its
 * profiles.
 */
export const linkDirectories = { disabled: "disable", complain: "force-complain" } as const;

export interface ApparmorFacts {
  readonly file: TextFile;
  /**
   * The profile's mode at boot, as determined by the symbolic links in the `disable` and `force-complain` directories.
   */
  readonly linked: "enforce" | keyof typeof linkDirectories;
  /** The modes of all loaded profiles by name, or undefined if AppArmor is not enabled in the kernel. */
  readonly loaded: ReadonlyMap<string, string> | undefined;
  /** Whether a profile in the kernel differs from the compiled form of the policy file. */
  readonly isReplaced: boolean;
  readonly hasParser: boolean;
  /** The names of all policy files, for "did you mean" suggestions. Empty unless a configured file is missing. */
  readonly names: readonly string[];
}

const readLoadedProfiles = memoizeParser((sections: Sections) =>
  sections.has("loaded") ? parseLoadedProfiles(sections.get("loaded")!) : undefined,
);

export const apparmorFacts = defineSystemQuery<ApparmorFacts, string, { readonly name: string }>({
  subject: ({ name }) => name,
  files: (name) => [`${policyDirectory}/${name}`],
  buildScript: (names) => script`${raw(replacedLibrary)}
c3x_programs apparmor_parser
if [ -e ${securityfs}/profiles ]; then c3x_section loaded; cat ${securityfs}/profiles || exit; fi
if cd ${policyDirectory} 2>/dev/null; then
  for name in ${names}; do
    for directory in ${Object.values(linkDirectories)}; do
      if [ -L "$directory/$name" ] || [ -e "$directory/$name" ]; then c3x_section "$directory/$name"; fi
    done
    if c3x_is_replaced "$name"; then c3x_section "replaced $name"; fi
    [ -e "$name" ] || { c3x_section names; printf '%s\n' *; }
  done
fi`,
  facts: ([file], sections, name) => ({
    file: file!,
    linked:
      (["disabled", "complain"] as const).find((mode) => sections.has(`${linkDirectories[mode]}/${name}`)) ??
      "enforce",
    loaded: readLoadedProfiles(sections),
    isReplaced: sections.has(`replaced ${name}`),
    hasParser: sections.hasProgram("apparmor_parser"),
    names: splitNonEmptyLines(sections.get("names")),
  }),
});

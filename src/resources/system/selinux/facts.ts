/**
 * @module Reads the live SELinux state from selinuxfs, and the local policy changes from the files of libsemanage. The
 * files are read directly because semanage(8) takes about a second to list them.
 */

import {
  defineSystemQuery,
  definiteValue,
  type Planned,
  ResponseError,
  readShellVariable,
  script,
  splitNonEmptyLines,
  splitWords,
  type TextFile,
} from "../../framework/index.ts";
import type { SelinuxSettings } from "./schema.ts";

export const configPath = "/etc/selinux/config";

export interface SelinuxFacts {
  readonly config: TextFile;
  readonly storedMode: string;
  readonly liveMode: "enforcing" | "permissive" | "disabled";
  /** The value that the SELinux boolean will have after a reboot, or undefined if the policy's default applies. */
  readonly storedBoolean: boolean | undefined;
  /** The current value of the SELinux boolean, or undefined if the loaded policy does not define it. */
  readonly liveBoolean: boolean | undefined;
  /**
   * The names of all SELinux booleans, for "did you mean" suggestions. Empty unless a configured boolean is missing.
   */
  readonly booleans: readonly string[];
  /** The SELinux type that a local rule assigns to the files or the port, or undefined if no such rule exists. */
  readonly type: string | undefined;
  readonly hasSemanage: boolean;
}

/**
 * Identifies the SELinux setting to read from the host: a boolean's name, or a rule's file pattern or port. The unused
 * element is an empty string.
 */
export type SelinuxQueryKey = readonly [boolean: string, rule: string];

const selinuxfs = "/sys/fs/selinux";

export const selinuxFacts = defineSystemQuery<SelinuxFacts, SelinuxQueryKey, Planned<SelinuxSettings>>({
  subject: ({ boolean, files, port }) => [
    definiteValue(boolean) ?? "",
    definiteValue(files) ?? definiteValue(port) ?? "",
  ],
  files: () => [configPath],
  buildScript: (subjects) => script`c3x_programs semanage
c3x_show ${selinuxfs}/enforce /var/lib/selinux/*/active/*.local /etc/selinux/*/active/*.local
for store in /var/lib/selinux/* /var/lib/selinux/*/active /etc/selinux/*/active; do
  if [ -d "$store" ] && ! [ -r "$store" ]; then c3x_section denied; fi
done
for name in ${subjects.flatMap(([name]) => name || [])}; do
  if [ -f ${selinuxfs}/booleans/"$name" ]; then c3x_show ${selinuxfs}/booleans/"$name"
  elif cd ${selinuxfs}/booleans 2>/dev/null; then c3x_section booleans; printf '%s\n' *
  fi
done`,
  facts([config], sections, [boolean, rule]) {
    if (sections.has("denied") && (boolean || rule))
      throw new ResponseError("is in a policy store that only root can read. Set become = true");
    const policy = readShellVariable(config!, "SELINUXTYPE") ?? "targeted";
    const local = (name: string) =>
      splitNonEmptyLines(
        sections.get(`/var/lib/selinux/${policy}/active/${name}.local`) ??
          sections.get(`/etc/selinux/${policy}/active/${name}.local`),
      );
    const enforces = sections.get(`${selinuxfs}/enforce`)?.startsWith("1");
    const liveMode = enforces ? "enforcing" : "permissive";
    return {
      config: config!,
      storedMode: readShellVariable(config!, "SELINUX")?.toLowerCase() ?? "disabled",
      liveMode: enforces === undefined ? "disabled" : liveMode,
      storedBoolean: local("booleans")
        .find((row) => row.startsWith(`${boolean}=`))
        ?.endsWith("=1"),
      liveBoolean: sections.get(`${selinuxfs}/booleans/${boolean}`)?.startsWith("1"),
      booleans: splitNonEmptyLines(sections.get("booleans")),
      type: findRuleType(local(rule.startsWith("/") ? "file_contexts" : "ports"), rule),
      hasSemanage: sections.hasProgram("semanage"),
    };
  },
});

/**
 * Returns the SELinux type of the local rule for a file pattern or port.
 *
 * @param rows lines of the form `PATTERN CONTEXT` or `portcon tcp 6000 - 6010 CONTEXT`, where a context is
 *   `user:role:type:level`
 */
function findRuleType(rows: readonly string[], rule: string): string | undefined {
  const ruleKey = ([first, protocol, ...ports]: readonly string[]) => {
    if (first === "portcon") return `${ports.join("")}/${protocol}`;
    return protocol === undefined ? first : undefined;
  };
  const context = rows
    .map(splitWords)
    .find((words) => ruleKey(words.slice(0, -1)) === rule)
    ?.at(-1);
  return context?.split(":")[2] ?? context;
}

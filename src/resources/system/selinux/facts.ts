/**
 * @module SELinux as the kernel has it (selinuxfs), and the local changes to its policy. These are read from the files that
 * libsemanage keeps them in: semanage(8) takes about a second to list them.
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
  /** Undefined where the policy's default applies. */
  readonly storedBoolean: boolean | undefined;
  /** Undefined where the kernel has no such boolean. */
  readonly liveBoolean: boolean | undefined;
  /** All that the kernel has, only where the configured one is not among them. */
  readonly booleans: readonly string[];
  /** The type in the local rule for the files or the port. */
  readonly type: string | undefined;
  readonly hasSemanage: boolean;
}

/** Empty texts for what is not set. */
export type SelinuxSubject = readonly [boolean: string, rule: string];

const selinuxfs = "/sys/fs/selinux";

export const selinuxFacts = defineSystemQuery<SelinuxFacts, SelinuxSubject, Planned<SelinuxSettings>>({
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

/** @param rows `PATTERN CONTEXT`, or `portcon tcp 6000 - 6010 CONTEXT`; a context is `user:role:type:level` */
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

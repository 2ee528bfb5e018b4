/**
 * @module Builds the operations that change SELinux settings. See setenforce(8), setsebool(8), semanage-fcontext(8),
 * semanage-port(8) and restorecon(8).
 */

import {
  type Operation,
  quickScript,
  type Script,
  type Stored,
  script,
  slowScript,
  systemFile,
  withShellVariable,
  writeText,
} from "../../framework/index.ts";
import { configPath, type SelinuxFacts } from "./facts.ts";
import type { SelinuxSettings } from "./schema.ts";

type StoredSelinuxSettings = Stored<SelinuxSettings>;

/** Returns the mode closest to `mode` that the kernel can switch to without a reboot. */
export function reachableMode(mode: string, { liveMode }: SelinuxFacts): string {
  if (liveMode === "disabled") return liveMode;
  return mode === "disabled" ? "permissive" : mode;
}

export function configureSelinux(desired: StoredSelinuxSettings, facts: SelinuxFacts): readonly Operation[] {
  const { mode, boolean, enabled, type } = desired;
  if (typeof mode === "string") return setMode(mode, facts);
  if (typeof boolean === "string" && typeof enabled === "boolean") {
    if (facts.storedBoolean === enabled && facts.liveBoolean === enabled) return [];
    // Pass -P to setsebool only if the persistent value must change. It rebuilds the policy, which takes several
    // seconds.
    const persist = facts.storedBoolean === enabled ? [] : ["-P"];
    return [
      policyOperation(
        `set the SELinux boolean ${boolean}`,
        script`setsebool ${persist} ${boolean} ${enabled ? "on" : "off"}`,
      ),
    ];
  }
  if (typeof type !== "string" || type === facts.type) return [];
  const modify = semanage(desired, ["-m", "-t", type]);
  // Adding a rule fails if the base policy already defines it, so the script falls back to modifying the rule.
  const change =
    facts.type === undefined ? script`${semanage(desired, ["-a", "-t", type])} || ${modify}` : modify;
  return [policyOperation("set the SELinux type", change), ...relabel(desired)];
}

export function removeSelinux(prior: StoredSelinuxSettings, { type }: SelinuxFacts): readonly Operation[] {
  return type === undefined
    ? []
    : [policyOperation("remove the SELinux rule", semanage(prior, ["-d"])), ...relabel(prior)];
}

function setMode(mode: string, facts: SelinuxFacts): readonly Operation[] {
  const live = reachableMode(mode, facts);
  const operations: Operation[] = [];
  if (live !== facts.liveMode)
    operations.push(
      quickScript(`set the SELinux mode to ${live}`, script`setenforce ${live === "enforcing" ? 1 : 0}`),
    );
  if (facts.storedMode === mode) return operations;
  // Schedule a relabel when enabling SELinux, because files written while it was disabled are unlabelled (selinux(8)).
  if (live === "disabled" && mode !== "disabled")
    operations.push(
      quickScript(
        "schedule a relabel of all files for the next boot",
        script`printf '%s\n' -F >/.autorelabel`,
      ),
    );
  return [
    ...operations,
    ...writeText(facts.config, withShellVariable(facts.config, "SELINUX", mode), systemFile(configPath)),
  ];
}

function semanage({ files, port }: StoredSelinuxSettings, action: readonly string[]): Script {
  if (typeof files === "string") return script`semanage fcontext ${action} ${files}`;
  const [range = "", protocol = ""] = (port ?? "").split("/");
  return script`semanage port ${action} -p ${protocol} ${range}`;
}

/**
 * Returns the fixed path prefix of an SELinux file pattern, such as `/srv/web` for `/srv/web(/.*)?`. Returns an empty
 * string if the prefix is the root directory.
 */
function findPatternRoot(pattern: string): string {
  const [, literal = "", rest = ""] = /^((?:[^\\.*+?()[\]{}|^$]|\\\W)*)(.*)/.exec(pattern)!;
  const path = literal.replace(/\\(.)/g, "$1");
  return rest === "" || rest.startsWith("(/") ? path : path.slice(0, path.lastIndexOf("/"));
}

function relabel({ files }: StoredSelinuxSettings): readonly Operation[] {
  if (typeof files !== "string") return [];
  const root = findPatternRoot(files);
  const body =
    root === ""
      ? script`echo 'The pattern does not start with a fixed directory. Run restorecon on the matching files.' >&2`
      : script`if [ -e ${root} ]; then restorecon -R ${root}; fi`;
  return [
    slowScript(`relabel the files that match ${files}`, body, {
      warns: "Existing files were not relabelled",
    }),
  ];
}

const policyOperation = (purpose: string, body: Script): Operation =>
  slowScript(purpose, body, { work: "selinux policy" });

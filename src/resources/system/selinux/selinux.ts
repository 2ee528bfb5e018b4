/**
 * @module `conn3x_selinux`: the mode of SELinux, a boolean, or a rule for files or a port.
 *
 * Faults that it avoids:
 * - A boolean is set until the next boot only, or `setsebool` by hand goes unseen.
 * - A new rule for files leaves the existing ones with their old labels.
 * - `disabled` is a change on every run until the reboot.
 * - A host goes from `disabled` to `enforcing` with files that have no labels, and does not boot.
 *
 * Reported in ansible/ansible#6520, #22779.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../../diagnostics/nearest.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { Unknown } from "../../../values/value.ts";
import type { StepKind } from "../../framework/kind.ts";
import { lastingIfMisspelled, obstacle, warningAt } from "../../framework/obstacles.ts";
import { missingProgram } from "../../framework/programs.ts";
import { converging } from "../../framework/system/converge.ts";
import { observeViews } from "../../framework/system/observe.ts";
import { configPath, type SelinuxFacts, type SelinuxSubject, selinuxFacts } from "./facts.ts";
import { operateSelinux, reachableMode, removeSelinux } from "./operate.ts";
import { selinuxSchema } from "./schema.ts";

const isRule = ({ files, port }: PlainObject): boolean => (files ?? port ?? null) !== null;

export const selinuxKind: StepKind<SelinuxFacts, SelinuxSubject> = {
  role: "step",
  name: "selinux",
  type: "conn3x_selinux",
  example: `step "proxy" {
  selinux {
    boolean = "httpd_can_network_connect"
    enabled = true
  }
}

step "content" {
  selinux {
    files = "/srv/web(/.*)?"
    type  = "httpd_sys_content_t"
  }
}`,
  id: {
    from: ["boolean", "files", "port"],
    of: ({ boolean, files, port }) => String(boolean ?? files ?? port ?? "mode"),
  },
  importForm: "mode, BOOLEAN, PORT/PROTOCOL or PATH_REGEXP",
  imported(identity) {
    const name = identity.slice(1);
    if (name === "mode") return {};
    if (/^[\d-]+\/\w+$/.test(name)) return { port: name };
    return /^\w+$/.test(name) ? { boolean: name } : { files: identity };
  },
  shown: { removal: (object) => (isRule(object) ? undefined : "stays as it is") },
  check,
  facts: selinuxFacts,
  isOurs: (facts, object) =>
    isRule(object) ? facts.type !== undefined : object.boolean === null || facts.liveBoolean !== undefined,
  observe,
  exclusive: () => configPath,
  ...converging({
    noun: "SELinux setting",
    schema: selinuxSchema,
    obstacle: findObstacle,
    warnings,
    operate: operateSelinux,
    remove: removeSelinux,
  }),
};

function check(config: PlainObject): readonly Diagnostic[] {
  const { mode, boolean, enabled, files, port, type } = config;
  if ([mode, boolean, enabled, files, port, type].some((value) => value instanceof Unknown)) return [];
  const incomplete = (setting: string, detail: string) => [
    obstacle(setting, "conflicting-settings", "Settings do not fit together", detail),
  ];
  if (mode === null && boolean === null && !isRule(config))
    return incomplete("mode", "Set one of mode, boolean, files and port.");
  if ((boolean === null) !== (enabled === null))
    return incomplete("enabled", "Set both boolean and enabled, or neither.");
  return isRule(config) === (type === null)
    ? incomplete("type", "Set type with files or port, and only with these.")
    : [];
}

function observe(facts: SelinuxFacts, object: PlainObject): PlainObject {
  if (isRule(object)) return { ...object, type: facts.type ?? null };
  if (object.boolean !== null)
    return observeViews(
      selinuxSchema,
      object,
      { enabled: facts.liveBoolean },
      { enabled: facts.storedBoolean },
    );
  // A kernel that was booted with selinux=0 does not enforce, whatever the file says.
  const awaitsBoot =
    facts.storedMode !== "enforcing" && reachableMode(facts.storedMode, facts) === facts.liveMode;
  return observeViews(
    selinuxSchema,
    object,
    { mode: facts.storedMode },
    { mode: awaitsBoot ? undefined : facts.liveMode },
  );
}

function findObstacle(want: PlainObject, facts: SelinuxFacts): Diagnostic | undefined {
  const { mode, boolean } = want;
  const subject = ["boolean", "files", "port"].find((name) => want[name] !== null) ?? "mode";
  if (facts.config.content === undefined && mode !== "disabled")
    return obstacle(
      subject,
      "selinux-not-found",
      "Host has no SELinux",
      `It has no ${configPath}. Install a policy in an earlier step, or leave the host out with when.`,
    );
  if (facts.liveMode === "disabled" && (mode === "enforcing" || boolean !== null)) {
    const detail =
      'Apply mode = "permissive" and reboot first, which labels all files. The kernel must not be booted with selinux=0.';
    return obstacle(subject, "selinux-disabled", "SELinux is disabled", detail);
  }
  if (typeof boolean === "string" && facts.liveBoolean === undefined) {
    const hint = didYouMean(boolean, facts.booleans);
    return lastingIfMisspelled(
      hint !== "",
      obstacle(
        subject,
        "unknown-selinux-boolean",
        "No such SELinux boolean",
        `The host's policy has no ${boolean}.${hint}`,
      ),
    );
  }
  return isRule(want) && !facts.hasSemanage
    ? missingProgram(subject, "semanage", "policycoreutils-python-utils")
    : undefined;
}

function warnings({ mode }: PlainObject, facts: SelinuxFacts): readonly Diagnostic[] {
  if (typeof mode !== "string" || reachableMode(mode, facts) === mode) return [];
  return [
    warningAt(
      "mode",
      "selinux-mode-requires-reboot",
      "Mode takes a reboot",
      `SELinux is ${reachableMode(mode, facts)} until the host boots again.`,
    ),
  ];
}

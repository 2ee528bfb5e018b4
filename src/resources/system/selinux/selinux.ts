/**
 * @module Defines `conn3x_selinux`, which manages the SELinux mode, a boolean, or a rule for files or a port.
 *
 * It avoids these bugs of similar tools:
 * - A boolean is set only until the next boot, or a manual `setsebool` is not detected.
 * - Existing files keep their old labels after a file rule is added.
 * - The mode `disabled` is reported as a change on every run until the host is rebooted.
 * - A host with unlabelled files switches from `disabled` to `enforcing` and fails to boot.
 *
 * Reported in ansible/ansible#6520, #22779.
 */

import {
  type Desired,
  type Diagnostic,
  defineStep,
  didYouMean,
  driftedValues,
  errorAt,
  markPersistentIfMisspelled,
  missingProgramError,
  type PartialValues,
  type Problems,
  type ReadRequest,
  reportReadFailure,
  type Settings,
  Unknown,
  type ValidateRequest,
  warningAt,
} from "../../framework/index.ts";
import { configPath, type SelinuxFacts, selinuxFacts } from "./facts.ts";
import { configureSelinux, reachableMode, removeSelinux } from "./operations.ts";
import { type SelinuxSettings, selinuxSettings } from "./schema.ts";

const isRule = ({ files, port }: { readonly files?: unknown; readonly port?: unknown }): boolean =>
  (files ?? port ?? null) !== null;

export const selinuxKind = defineStep({
  name: "selinux",
  inImage: "refuse",
  description:
    "Manages one persistent SELinux setting. That is the `mode`, a `boolean`, or the type of `files` or of a `port`. Removing the step deletes a file or port rule, but leaves the mode and booleans unchanged.",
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
  settings: selinuxSettings,
  validate: validateCombination,
  occupies: {
    id: {
      from: ["boolean", "files", "port"],
      format: ({ settings: { boolean, files, port } }) => boolean ?? files ?? port ?? "mode",
    },
    lock: () => configPath,
  },
  read: {
    query: selinuxFacts,
    exists: ({ settings, facts }) =>
      isRule(settings)
        ? facts.type !== undefined
        : settings.boolean === null || facts.liveBoolean !== undefined,
    values: readValues,
    onFailure: reportReadFailure("SELinux setting"),
  },
  preconditions({ known, facts }) {
    const error = known && findPreconditionError(known, facts);
    return error && [error];
  },
  plan: { check: ({ known, facts }) => known && warnOfReboot(known, facts) },
  apply: ({ desired, facts }) => configureSelinux(desired, facts),
  delete: ({ prior, facts }) => removeSelinux(prior, facts),
  import: {
    format: "mode, BOOLEAN, PORT/PROTOCOL or PATH_REGEXP",
    parse({ id }): PartialValues<SelinuxSettings> {
      const name = id.slice(1);
      if (name === "mode") return {};
      if (/^[\d-]+\/\w+$/.test(name)) return { port: name };
      return /^\w+$/.test(name) ? { boolean: name } : { files: id };
    },
  },
  display: { removal: ({ settings }) => (isRule(settings) ? undefined : "is left unchanged") },
});

function validateCombination({ config }: ValidateRequest<SelinuxSettings>): Problems {
  const { mode, boolean, enabled, files, port, type } = config;
  if ([mode, boolean, enabled, files, port, type].some((value) => value instanceof Unknown)) return [];
  const incomplete = (setting: string, detail: string) => [
    errorAt(setting, "conflicting-settings", "Invalid combination of settings", detail),
  ];
  if (mode === null && boolean === null && !isRule(config))
    return incomplete("mode", 'Set exactly one of "mode", "boolean", "files" and "port".');
  if ((boolean === null) !== (enabled === null))
    return incomplete("enabled", 'Set both "boolean" and "enabled", or neither.');
  return isRule(config) === (type === null)
    ? incomplete(
        "type",
        'The setting "type" is required with "files" or "port", and is not allowed otherwise.',
      )
    : [];
}

function readValues({
  settings,
  facts,
}: ReadRequest<SelinuxSettings, SelinuxFacts>): PartialValues<SelinuxSettings> {
  if (isRule(settings)) return { type: facts.type ?? null };
  if (settings.boolean !== null)
    return driftedValues(
      selinuxSettings,
      settings,
      { enabled: facts.liveBoolean },
      { enabled: facts.storedBoolean },
    );
  // A mode change that only awaits a reboot is not drift. The exception is "enforcing": a kernel booted with selinux=0
  // ignores the configuration file, so a reboot may never enable it.
  const awaitsBoot =
    facts.storedMode !== "enforcing" && reachableMode(facts.storedMode, facts) === facts.liveMode;
  // The file may contain an invalid mode. The cast passes it through, so that the drift report shows the actual text.
  const stored = facts.storedMode as SelinuxFacts["liveMode"];
  return driftedValues(
    selinuxSettings,
    settings,
    { mode: stored },
    { mode: awaitsBoot ? undefined : facts.liveMode },
  );
}

function findPreconditionError(
  desired: Desired<SelinuxSettings>,
  facts: SelinuxFacts,
): Diagnostic | undefined {
  const { mode, boolean } = desired;
  const subject = (["boolean", "files", "port"] as const).find((name) => desired[name] !== null) ?? "mode";
  if (facts.config.content === undefined && mode !== "disabled")
    return errorAt(
      subject,
      "selinux-not-found",
      "SELinux is not installed",
      `${configPath} does not exist on the host. Install an SELinux policy in an earlier step, or use "when" to skip this host.`,
    );
  if (facts.liveMode === "disabled" && (mode === "enforcing" || boolean !== null)) {
    const detail =
      'This step requires SELinux to be enabled. First apply mode = "permissive" and reboot the host, which relabels all files. Make sure that the kernel command line does not contain selinux=0.';
    return errorAt(subject, "selinux-disabled", "SELinux is disabled", detail);
  }
  if (typeof boolean === "string" && facts.liveBoolean === undefined) {
    const hint = didYouMean(boolean, facts.booleans);
    return markPersistentIfMisspelled(
      hint !== "",
      errorAt(
        subject,
        "unknown-selinux-boolean",
        "Unknown SELinux boolean",
        `The host's SELinux policy does not define the boolean ${boolean}.${hint}`,
      ),
    );
  }
  return isRule(desired) && !facts.hasSemanage
    ? missingProgramError(subject, "semanage", "policycoreutils-python-utils")
    : undefined;
}

function warnOfReboot({ mode }: Settings<SelinuxSettings>, facts: SelinuxFacts): readonly Diagnostic[] {
  if (typeof mode !== "string" || reachableMode(mode, facts) === mode) return [];
  return [
    warningAt(
      "mode",
      "selinux-mode-requires-reboot",
      "SELinux mode change requires a reboot",
      `The SELinux mode will be ${reachableMode(mode, facts)} until the host is rebooted.`,
    ),
  ];
}

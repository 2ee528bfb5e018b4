/**
 * @module Defines `conn3x_kernel_module`, which loads or blocks a kernel module.
 *
 * It avoids these bugs of similar tools:
 * - A module that is built into the kernel is "loaded" on every run, or is reported as blocked.
 * - A blacklisted module can still be loaded by its name.
 * - A hardening guide blocks `vfat`, and the next boot fails because it cannot mount `/boot/efi`.
 * - New parameters of a loaded module are silently ignored.
 *
 * Reported in ansible-collections/community.general#1608.
 */

import {
  type ApplyRequest,
  claimWholeFile,
  type Desired,
  type Diagnostic,
  defineStep,
  didYouMean,
  driftedValues,
  errorAt,
  ignored,
  knownEntries,
  lines,
  markPersistentIfMisspelled,
  missingProgramError,
  nameImport,
  type Operation,
  type Problems,
  persistentErrorAt,
  quickScript,
  quoted,
  removeText,
  reportReadFailure,
  type Settings,
  script,
  slowScript,
  systemFile,
  warningAt,
  writeText,
} from "../../framework/index.ts";
import {
  formatOptionsFile,
  type KernelModuleFileSettings,
  kernelName,
  loadFile,
  optionsFile,
} from "./config-files.ts";
import { installedModules, type KernelModuleFacts, moduleFacts } from "./facts.ts";
import { warnOfOverrides } from "./overrides.ts";
import { differsInKernel, observeParameters } from "./parameters.ts";
import { type KernelModuleSettings, moduleSettings } from "./schema.ts";

export const kernelModuleKind = defineStep({
  name: "kernel_module",
  description:
    "Loads or blocks a kernel module, both immediately and at boot. Removing the step deletes its configuration files but does not unload the module. If the module is part of the initramfs, `notify` a handler that rebuilds the initramfs.",
  example: `step "unused" {
  for_each = toset(["cramfs", "dccp"])
  kernel_module {
    name  = each.key
    state = "blocked"
  }
}`,
  settings: moduleSettings,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => kernelName(settings.name) },
    paths: [loadFile, optionsFile].map((file) => file("{name}")),
    lock: ({ settings }) => optionsFile(settings.name),
    claims: ({ settings }) =>
      [loadFile, optionsFile].flatMap((file) =>
        claimWholeFile(file(settings.name), "kernel_module", { setting: "name" }),
      ),
  },
  read: {
    query: moduleFacts,
    followUp: installedModules,
    exists: ({ facts }) => facts.load.content !== undefined || facts.options.content !== undefined,
    values({ settings, facts, isIgnored }) {
      const inKernel = observeParameters(
        settings,
        settings.live && !isIgnored("options") ? facts.parameters : new Map(),
      );
      const drifted = { ...inKernel, ...driftedValues(moduleSettings, settings, facts.stored) };
      const change = isIgnored("state") ? undefined : liveChange(settings, facts);
      if (change === undefined || drifted.state !== undefined) return drifted;
      return { ...drifted, state: change === "load" ? "on_demand" : "loaded" };
    },
    warnings: ({ settings, facts }) => warnOfOverrides(settings.name, facts.stored, facts.otherDirectives),
    differences: {
      state({ host }) {
        if (
          host === undefined ||
          driftedValues(moduleSettings, host.settings, host.facts.stored).state !== undefined
        )
          return undefined;
        return host.facts.loaded
          ? [{ text: "The module is blocked but still loaded.", remedy: "It will be unloaded." }]
          : [{ text: "The module is not loaded.", remedy: "It will be loaded." }];
      },
    },
    onFailure: reportReadFailure("kernel module"),
  },
  preconditions: ({ known, facts, isIgnored }) => known && checkModule(known, facts, isIgnored("state")),
  plan: {
    modify({ diff }) {
      if (diff.hasChange("options") || diff.hasChange("state") || diff.hasChange("live"))
        diff.setNewComputed("effective");
    },
    check: ({ known, facts }) =>
      known && [...warnIfBuiltIn(known, facts), ...warnOfOverrides(known.name, known, facts.otherDirectives)],
  },
  apply: configureModule,
  delete: ({ prior: { name }, facts }) => [
    ...removeText(facts.load, systemFile(loadFile(name))),
    ...removeText(facts.options, systemFile(optionsFile(name))),
  ],
  removal: {
    weakens: ({ prior }) =>
      prior.state === "blocked" ? ["A blocked kernel module can be loaded again."] : [],
  },
  import: nameImport,
});

function liveChange(
  { state, live }: Desired<KernelModuleSettings>,
  { loaded, builtIn }: KernelModuleFacts,
): "load" | "unload" | undefined {
  if (!live || builtIn || state === "on_demand") return undefined;
  if (state === "blocked") return loaded ? "unload" : undefined;
  return loaded ? undefined : "load";
}

function checkModule(
  desired: Desired<KernelModuleSettings>,
  facts: KernelModuleFacts,
  ignoresState: boolean,
): Problems {
  if (desired.state === "blocked" && facts.bootMount !== undefined && !facts.builtIn) {
    const detail = `This module is required to mount ${quoted(facts.bootMount.path)} from /etc/fstab. If it is blocked, the host may boot into emergency mode, where sshd does not run. Skip this step on this host. Alternatively, first remove the /etc/fstab entry or add the option "nofail" to it.`;
    return [
      persistentErrorAt("state", "kernel-module-required-at-boot", "Module is required at boot", detail),
    ];
  }
  const change = ignoresState ? undefined : liveChange(desired, facts);
  if (change !== undefined && !facts.hasModprobe) return [missingProgramError("name", "modprobe", "kmod")];
  const name = kernelName(desired.name);
  if (change !== "load" || facts.installed === undefined || facts.installed.has(name)) return undefined;
  const hint = didYouMean(name, facts.installed);
  const advice =
    facts.installed.size === 0
      ? " No modules are installed for this kernel. Reboot the host if the kernel was upgraded, or set live = false in a container."
      : hint ||
        ` If the name is an alias, run "modprobe -R ${name}" on the host to find the module's real name.`;
  return [
    markPersistentIfMisspelled(
      hint !== "",
      errorAt(
        "name",
        "unknown-kernel-module",
        "Kernel module not found",
        `The module ${name} is not available for the running kernel.${advice}`,
      ),
    ),
  ];
}

function warnIfBuiltIn(
  { name, state, options }: Settings<KernelModuleSettings>,
  { builtIn }: KernelModuleFacts,
): readonly Diagnostic[] {
  if (!builtIn || (state !== "blocked" && knownEntries(options).length === 0)) return [];
  const detail = `${name} is built into the running kernel, so it cannot be blocked, and its parameters must be set on the kernel command line. This step takes effect only if the host boots a kernel in which the module is loadable.`;
  return [warningAt("name", "kernel-module-built-in", "Module is built into the kernel", detail)];
}

/**
 * Returns the operations that apply a module's settings. The order matters: a module is enabled at boot only after it
 * has loaded successfully, and it is blocked before it is unloaded.
 */
function configureModule({
  desired,
  facts,
  isIgnored,
}: ApplyRequest<KernelModuleSettings, KernelModuleFacts>): readonly Operation[] {
  const { name, state, options } = desired;
  const change = isIgnored("state") ? undefined : liveChange(desired, facts);
  // If drift in a setting is ignored, keep its current value from the configuration files on the host, not from the
  // running kernel.
  const stored: KernelModuleFileSettings = {
    state: state === ignored || isIgnored("state") ? facts.stored.state : state,
    options: options === ignored || isIgnored("options") ? facts.stored.options : options,
  };
  const atBoot = systemFile(loadFile(name));
  const staysLoaded = facts.loaded && desired.live && change === undefined;
  const advice =
    "The module will be blocked after the next reboot. If it must stay loaded until then, set live = false.";
  return [
    ...(staysLoaded && !isIgnored("options") ? setParameters(name, stored, facts) : []),
    ...writeText(facts.options, formatOptionsFile(name, stored), systemFile(optionsFile(name))),
    ...(change === "load" ? [slowScript(`load the module ${name}`, script`modprobe ${name}`)] : []),
    ...(stored.state === "loaded"
      ? writeText(facts.load, `${name}\n`, atBoot)
      : removeText(facts.load, atBoot)),
    ...(change === "unload"
      ? [slowScript(`unload the module ${name}`, script`rmmod ${name}`, { advice })]
      : []),
  ];
}

/**
 * Returns an operation that sets changed parameters through sysfs. The module is never reloaded, because it may be the
 * network or disk driver.
 */
function setParameters(
  name: string,
  { options }: KernelModuleFileSettings,
  { stored, parameters }: KernelModuleFacts,
): readonly Operation[] {
  const [before, after] = [new Map(knownEntries(stored.options)), new Map(knownEntries(options))];
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
    (key) => before.get(key) !== after.get(key) || differsInKernel(parameters, key, after.get(key)!),
  );
  if (changed.length === 0) return [];
  const attempts = changed.map((key) => {
    const [file, value] = [`/sys/module/${kernelName(name)}/parameters/${key}`, after.get(key)];
    const report = script`echo ${`the change to ${key} takes effect when ${name} is next loaded`} >&2`;
    if (value === undefined) return report;
    return script`{ [ "$(cat ${file})" = ${value} ] || printf %s ${value} >${file}; } 2>/dev/null || ${report}`;
  });
  return [
    quickScript(`set the parameters of the module ${name}`, lines(attempts), {
      warns: "Parameter change requires a module reload",
    }),
  ];
}

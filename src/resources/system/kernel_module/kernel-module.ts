/**
 * @module `conn3x_kernel_module`: a kernel module that is loaded or blocked.
 *
 * Faults that it avoids:
 * - A module that is built into the kernel is "loaded" on every run, or counts as blocked.
 * - A blacklisted module can still be loaded by its name.
 * - A hardening guide blocks `vfat`, and the next boot fails because it cannot mount `/boot/efi`.
 * - New parameters of a loaded module are ignored without a word.
 *
 * Reported in ansible-collections/community.general#1608.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../../diagnostics/nearest.ts";
import { quoted } from "../../../diagnostics/quoted.ts";
import { lines, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName } from "../../framework/name-id.ts";
import { lastingIfMisspelled, lastingObstacle, obstacle, warningAt } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import { systemFile } from "../../framework/system/config-files.ts";
import { converging, quickScript, slowScript } from "../../framework/system/converge.ts";
import { isTheirs, observeViews, wantedOf } from "../../framework/system/observe.ts";
import { removeText, writeText } from "../../framework/text/write.ts";
import { installedModules, type ModuleFacts, moduleFacts } from "./facts.ts";
import { formatOptionsFile, kernelName, loadFile, optionsFile } from "./files.ts";
import { kernelModuleSchema } from "./schema.ts";

export const kernelModuleKind: StepKind<ModuleFacts> = {
  role: "step",
  name: "kernel_module",
  type: "conn3x_kernel_module",
  example: `step "unused" {
  for_each = toset(["cramfs", "dccp"])
  kernel_module {
    name  = each.key
    state = "blocked"
  }
}`,
  id: { from: ["name"], of: ({ name }) => kernelName(String(name)) },
  imported: importName,
  facts: moduleFacts,
  closer: installedModules,
  isOurs: ({ load, options }) => load.content !== undefined || options.content !== undefined,
  observe(facts, object) {
    const stored = observeViews(kernelModuleSchema, object, facts.stored);
    const change = liveChange(object, facts);
    if (change === undefined || stored.state !== object.state) return stored;
    return { ...stored, state: change === "load" ? "on_demand" : "loaded" };
  },
  exclusive: ({ name }) => optionsFile(String(name)),
  ...converging({
    noun: "kernel module",
    schema: kernelModuleSchema,
    obstacle: findObstacle,
    warnings,
    operate,
    remove,
  }),
};

function liveChange(want: PlainObject, { loaded, builtIn }: ModuleFacts): "load" | "unload" | undefined {
  const { state, live } = want;
  if (live === false || builtIn || isTheirs(want, "state") || state === "on_demand") return undefined;
  if (state === "blocked") return loaded ? "unload" : undefined;
  return loaded ? undefined : "load";
}

function findObstacle(want: PlainObject, facts: ModuleFacts): Diagnostic | undefined {
  if (want.state === "blocked" && facts.bootMount !== undefined && !facts.builtIn) {
    const detail = `/etc/fstab needs this module to mount ${quoted(facts.bootMount.path)}. If the module is blocked, the next boot can end in emergency mode, without sshd. Leave the module out on this host, or first remove the entry or add the option "nofail" to it.`;
    return lastingObstacle("state", "kernel-module-required-at-boot", "Module is required at boot", detail);
  }
  const change = liveChange(want, facts);
  if (change !== undefined && !facts.hasModprobe) return missingProgram("name", "modprobe", "kmod");
  const name = kernelName(String(want.name));
  if (change !== "load" || facts.installed === undefined || facts.installed.has(name)) return undefined;
  const hint = didYouMean(name, facts.installed);
  const advice =
    facts.installed.size === 0
      ? " It has no modules at all: reboot if it was upgraded, or in a container set live = false."
      : hint || ` If that is an alias, \`modprobe -R ${name}\` prints the module's name.`;
  return lastingIfMisspelled(
    hint !== "",
    obstacle(
      "name",
      "unknown-kernel-module",
      "No such kernel module",
      `The running kernel has no module ${name}.${advice}`,
    ),
  );
}

function warnings({ name, state, options }: PlainObject, { builtIn }: ModuleFacts): readonly Diagnostic[] {
  if (!builtIn || (state !== "blocked" && entriesOf(options).length === 0)) return [];
  const detail = `${String(name)} is part of the running kernel: it cannot be blocked, and takes its parameters from the kernel's command line. The files only affect a kernel that has it as a module.`;
  return [warningAt("name", "kernel-module-built-in", "Module is built in", detail)];
}

/** A module is listed for the boot only after it has loaded, and is blocked before it is unloaded. */
function operate(want: PlainObject, facts: ModuleFacts): readonly Operation[] {
  const name = String(want.name);
  const change = liveChange(want, facts);
  const stored = wantedOf(facts.stored, want);
  const atBoot = systemFile(loadFile(name));
  const staysLoaded = facts.loaded && want.live !== false && change === undefined;
  const advice = "It is blocked from the next boot on. If it is in use until then, set live = false.";
  return [
    ...(staysLoaded ? setParameters(stored, facts) : []),
    ...writeText(facts.options, formatOptionsFile(stored), systemFile(optionsFile(name))),
    ...(change === "load" ? [slowScript(`load the module ${name}`, script`modprobe ${name}`)] : []),
    ...((stored.state ?? "loaded") === "loaded"
      ? writeText(facts.load, `${name}\n`, atBoot)
      : removeText(facts.load, atBoot)),
    ...(change === "unload"
      ? [slowScript(`unload the module ${name}`, script`rmmod ${name}`, { advice })]
      : []),
  ];
}

/** The module is never reloaded for them: it may be the driver of the network or the disk. */
function setParameters({ name, options }: PlainObject, { stored }: ModuleFacts): readonly Operation[] {
  const [before, after] = [new Map(entriesOf(stored.options)), new Map(entriesOf(options))];
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
    (key) => before.get(key) !== after.get(key),
  );
  if (changed.length === 0) return [];
  const attempts = changed.map((key) => {
    const [file, value] = [`/sys/module/${kernelName(String(name))}/parameters/${key}`, after.get(key)];
    const report = script`echo ${`${key} changes when ${String(name)} is loaded again`} >&2`;
    if (value === undefined) return report;
    return script`{ [ "$(cat ${file})" = ${value} ] || printf %s ${value} >${file}; } 2>/dev/null || ${report}`;
  });
  return [
    quickScript(`set parameters of ${String(name)}`, lines(attempts), {
      warns: "Loaded module keeps a parameter",
    }),
  ];
}

function remove({ name }: PlainObject, { load, options }: ModuleFacts): readonly Operation[] {
  return [
    ...removeText(load, systemFile(loadFile(String(name)))),
    ...removeText(options, systemFile(optionsFile(String(name)))),
  ];
}

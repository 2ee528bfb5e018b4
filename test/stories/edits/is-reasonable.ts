/** @module Decides whether a user would expect a configuration to work. The generator discards all others. */
import {
  type Circuit,
  type Configuration,
  expand,
  type Instance,
  listModules,
  listSteps,
  moduleKey,
  type Step,
  vendorService,
} from "./configuration.ts";

/** Limits the cost of an apply. */
const maxInstances = 20;
const maxDepth = 3;

/** The kinds that must precede a step of the same service, and be enabled with it. */
const prerequisites: Readonly<Record<Step["kind"], readonly Step["kind"][]>> = {
  package: [],
  user: [],
  directory: ["user"],
  file: ["directory"],
  systemd_unit: ["user", "directory"],
  service: ["systemd_unit"],
  command: ["directory"],
};

export function isReasonable(configuration: Configuration): boolean {
  const { steps } = expand(configuration);
  return (
    configuration.circuits.every((circuit) => isWellFormed(circuit, false, 0)) &&
    steps.length <= maxInstances &&
    // Edits prove little if nothing runs.
    steps.some((step) => step.isEnabled && step.kind === "systemd_unit") &&
    new Set(steps.map((step) => step.object)).size === steps.length &&
    steps.every((step) => step.service === vendorService || hasPrerequisites(step, steps))
  );
}

function isWellFormed(circuit: Circuit, hasKey: boolean, depth: number): boolean {
  const templates = [...circuit.handlers, ...circuit.members].flatMap((block) => [
    block.service,
    "file" in block ? block.file : undefined,
  ]);
  return (
    depth <= maxDepth &&
    circuit.members.length > 0 &&
    (hasKey || !templates.some((text) => text?.includes(moduleKey))) &&
    listModules(circuit).every(
      (module) =>
        !(hasKey && module.keys) &&
        // The `notify` of a call applies to all of its steps.
        (!module.notify ||
          listSteps(module).every(
            (step) => step.service === module.service && step.notify === module.notify,
          )) &&
        isWellFormed(module, hasKey || module.keys !== undefined, depth + 1),
    )
  );
}

function hasPrerequisites(step: Instance, steps: readonly Instance[]): boolean {
  const find = (kind: Step["kind"]) =>
    steps.find((other) => other.service === step.service && other.kind === kind);
  const precedes = (other: Instance | undefined) =>
    other !== undefined && steps.indexOf(other) < steps.indexOf(step) && (other.isEnabled || !step.isEnabled);
  const unit = find("systemd_unit");
  if (unit === undefined || !prerequisites[step.kind].map(find).every(precedes)) return false;
  if (step === unit && find("package") && !precedes(find("package"))) return false;
  if (step === unit && unit.hasServiceStep && find("service")?.isEnabled !== unit.isEnabled) return false;
  // A handler runs at the end of its circuit, and needs the unit by then.
  return (
    !step.target || steps.indexOf(unit) <= steps.indexOf(step) || unit.scopes.includes(step.target.scope)
  );
}

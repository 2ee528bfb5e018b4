/** @module Computes the state that a configuration gives a fresh host. */
import { type Configuration, expand, type Instance, vendorService } from "./configuration.ts";
import { packageName, renderUnit } from "./services.ts";

/**
 * Returns the objects of a step in the format of a snapshot. The number of a service's group is replaced by its name,
 * because the host assigns it.
 */
export function describeObjects(step: Instance): Readonly<Record<string, string>> {
  const { service, mode, version } = step;
  const unit = `/etc/systemd/system/${service}.service`;
  const link = { [`/etc/systemd/system/multi-user.target.wants/${service}.service`]: `120777 0:0 \n${unit}` };
  switch (step.kind) {
    case "package":
      return { [`package:${packageName}`]: "installed\n" };
    case "user":
      return { [`user:${service}`]: `version ${version}\n`, [`group:${service}`]: service };
    case "directory":
      return { [`/etc/${service}`]: "40755 0:0 \n", [`/etc/${service}/conf.d`]: `4${mode} 0:${service} \n` };
    case "file":
      return { [`/etc/${service}/conf.d/${step.file}.conf`]: `10${mode} 0:0 \n${step.file} ${version}\n` };
    case "systemd_unit":
      return { [unit]: `100644 0:0 \n${renderUnit(service, version)}`, ...link };
    case "service":
    case "command":
      return {};
  }
}

const listEnabled = (configuration: Configuration) =>
  expand(configuration).steps.filter((step) => step.isEnabled);

/** Returns the snapshot of a fresh host after an apply. */
export const describeFreshHost = (configuration: Configuration): Readonly<Record<string, string>> =>
  Object.assign({}, ...listEnabled(configuration).map(describeObjects));

/** Describes one service on a fresh host. */
export function describeService(configuration: Configuration, name: string) {
  const steps = listEnabled(configuration).filter(({ service }) => service === name);
  const unit = steps.find(({ kind }) => kind === "systemd_unit");
  const files = steps.filter(({ kind }) => kind === "file");
  return {
    /** Whether a step keeps the service running. */
    isManaged: unit !== undefined || steps.some(({ kind }) => kind === "service"),
    /** The lines that the service loads when it starts. */
    lines: [
      `unit ${name === vendorService ? 1 : unit?.version}`,
      ...files.map(({ file, version }) => `${file} ${version}`),
    ].sort(),
    /** The objects whose change justifies a restart or reload. */
    inputs: Object.assign({}, ...steps.filter((step) => step.notify).map(describeObjects)) as object,
  };
}

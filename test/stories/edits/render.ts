/** @module Renders a configuration as circuit files. */
import type { Stage } from "../stage.ts";
import {
  type Circuit,
  type Configuration,
  expand,
  findHandler,
  type Handler,
  listModules,
  type Member,
  moduleKey,
  type Step,
  vendorService,
} from "./configuration.ts";
import type { EngineName } from "./engines.ts";
import { packageName, renderUnit } from "./services.ts";

/** Renders a block. Lines that are not strings are omitted. */
export function renderBlock(header: string, lines: readonly unknown[]): string {
  const body = lines.filter((line) => typeof line === "string").flatMap((line) => line.split("\n"));
  return [`${header} {`, ...body.map((line) => `  ${line}`), "}"].join("\n");
}

export const renderSettings = (settings: object): readonly string[] =>
  Object.entries(settings).map(([name, value]) => `${name} = ${JSON.stringify(value)}`);

/** Returns the settings of a circuit that runs on the hosts of the stages. */
export function renderLogin(...stages: readonly Stage[]): readonly string[] {
  const hosts = stages.map(
    ({ host }) => `${host.name} = { address = "${host.address}", host_key = "${host.hostKey}" }`,
  );
  const key = `private_key_file = "${stages[0]!.keyFile}"`;
  return [
    `hosts = { ${hosts.join(", ")} }`,
    `ssh = { user = "deploy", ${key}, agent = false, become = true, connect_timeout = 4 }`,
  ];
}

function getSettings({ kind, service, version, mode, ...step }: Step): object {
  const removal = step.isKept ? {} : { on_remove: "delete" };
  const running = { running: true, ...(service !== vendorService && { enabled: true }) };
  const file = `${step.file}${step.keys ? `-\${each.key}` : ""}`;
  switch (kind) {
    case "package":
      return { name: packageName, update_cache: false, ...removal };
    case "user":
      return { name: service, system: true, comment: `version ${version}`, ...removal };
    case "directory":
      return { path: `/etc/${service}/conf.d`, group: service, mode };
    case "file":
      return { path: `/etc/${service}/conf.d/${file}.conf`, content: `${file} ${version}\n`, mode };
    case "systemd_unit":
      return {
        name: `${service}.service`,
        content: renderUnit(service, version),
        ...(!step.hasServiceStep && running),
      };
    case "service":
      return { name: service, ...running };
  }
}

/** The properties that a module inherits from its callers. */
interface Context {
  readonly hasKey?: boolean;
  readonly callerNotifies?: boolean;
  readonly isDisabled?: boolean;
  readonly caller?: Circuit;
}

/**
 * Returns the contents of the configuration's files by their paths.
 * @param settings the lines that each circuit with hosts starts with
 */
export function renderFiles(
  configuration: Configuration,
  engine: EngineName,
  settings: readonly string[],
): Readonly<Record<string, string>> {
  const files: Record<string, string> = {};
  const units = expand(configuration).steps.filter((step) => step.kind === "systemd_unit" && step.isEnabled);
  const exists = (service: string) =>
    service === vendorService ||
    units.some((unit) => unit.service.startsWith(service.replace(moduleKey, "")));

  function renderMember(member: Member, circuit: Circuit, context: Context): string {
    const target = context.callerNotifies ? undefined : findHandler(circuit, member);
    const common = [
      member.keys && `for_each = toset(${JSON.stringify(member.keys)})`,
      member.when !== undefined && `when = ${member.when}`,
      target &&
        `notify = [${target.module ? `module.${target.module.name}.` : ""}handler.${target.handler.name}]`,
    ];
    if (member.kind !== "module")
      return renderBlock(`step "${member.name}"`, [
        ...common,
        renderBlock(member.kind, renderSettings(getSettings(member))),
      ]);
    return renderBlock(`module "${member.name}"`, [
      `source = "${context.caller ? ".." : "./modules"}/${member.id}"`,
      ...common,
      member.keys ? "key = each.key" : context.hasKey && "key = var.key",
    ]);
  }

  function renderHandler(handler: Handler, { caller, isDisabled }: Context): string {
    const { name, service, action } = handler;
    return renderBlock(`handler "${name}"`, [
      caller?.members.some((member) => findHandler(caller, member)?.handler === handler) && "expose = true",
      // Plain OpenTofu only skips the handler of a missing service in the apply that removes the service (C20).
      engine === "plain" && !isDisabled && !exists(service) && "when = false",
      renderBlock("service", renderSettings({ name: service, action })),
    ]);
  }

  function renderCircuit(circuit: Circuit, header: readonly unknown[], context: Context): string {
    for (const module of listModules(circuit)) {
      const hasKey = context.hasKey || module.keys !== undefined;
      const text = renderCircuit(module, [], {
        hasKey,
        callerNotifies: context.callerNotifies || module.notify !== undefined,
        isDisabled: context.isDisabled || module.when === false,
        caller: circuit,
      });
      files[`modules/${module.id}/main.circuit.hcl`] =
        `${hasKey ? 'variable "key" { type = string }\n' : ""}${text}`;
    }
    return `${renderBlock(`circuit "${circuit.id}"`, [
      ...header,
      ...circuit.members.map((member) => renderMember(member, circuit, context)),
      ...circuit.handlers.map((handler) => renderHandler(handler, context)),
    ])}\n`;
  }

  const { circuits, hasDependsOn } = configuration;
  for (const [index, circuit] of circuits.entries()) {
    const header = [
      ...settings,
      index > 0 && (hasDependsOn || engine !== "embedded") && `depends_on = [circuit.${circuits[0]!.id}]`,
    ];
    files[`${circuit.id}.circuit.hcl`] = renderCircuit(circuit, header, {});
  }
  return files;
}

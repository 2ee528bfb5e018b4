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
import { newlineFile, packageName, renderUnit, resultDirectory } from "./services.ts";

/** Renders a block. Lines that are not strings are omitted. */
export function renderBlock(header: string, lines: readonly unknown[]): string {
  const body = lines.filter((line) => typeof line === "string").flatMap((line) => line.split("\n"));
  return [`${header} {`, ...body.map((line) => `  ${line}`), "}"].join("\n");
}

export const renderSettings = (settings: object): readonly string[] =>
  Object.entries(settings).map(([name, value]) => `${name} = ${JSON.stringify(value)}`);

/** Returns the settings of a circuit that runs on the hosts of the stages. */
export function renderLogin(...stages: readonly Pick<Stage, "host" | "keyFile">[]): readonly string[] {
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
  const newline = step.usesRead ? `\${step.${step.name}_input.content}` : "\n";
  switch (kind) {
    case "package":
      return { name: packageName, update_cache: false, ...removal };
    case "user":
      return { name: service, system: true, comment: `version ${version}`, ...removal };
    case "directory":
      return { path: `/etc/${service}/conf.d`, group: service, mode };
    case "file":
      return {
        path: `/etc/${service}/conf.d/${file}.conf`,
        content: `${file} ${version}${newline}`,
        mode,
        ...(step.isPresent && removal),
      };
    case "command": {
      const result = step.isPresent ? newlineFile : `${resultDirectory}/${service}-${file}`;
      return {
        run: `echo ${service} command >>/run/edits/log; touch ${result}`,
        ...(step.guard === "creates" ? { creates: result } : { unless: `test -e ${result}` }),
        triggers: { version },
      };
    }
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

/** Renders the step whose result the content of a file uses. */
const renderRead = ({ name }: Step): string =>
  renderBlock(`step "${name}_input"`, [renderBlock("read_file", renderSettings({ path: newlineFile }))]);

/**
 * Renders the circuit in which each host creates and reads a key, and `web1` writes a file from the keys of all hosts.
 * @param settings the lines that it starts with
 */
export function renderMesh({ circuits, keyVersion }: Configuration, settings: readonly string[]): string {
  const path = `/run/edits-key-${keyVersion}`;
  const step = (name: string, kind: string, own: object, ...lines: readonly string[]) =>
    renderBlock(`step "${name}"`, [...lines, renderBlock(kind, renderSettings(own))]);
  const content = "peers ${max([for key in circuit.mesh.steps.public_key : tonumber(key.content)]...)}\n";
  const peers = { path: `/etc/${vendorService}/conf.d/peers.conf`, content, mode: "0644" };
  return `${renderBlock('circuit "mesh"', [
    ...settings,
    `depends_on = [${circuits.map(({ id }) => `circuit.${id}`).join(", ")}]`,
    step("key", "command", { run: `printf ${keyVersion} >${path}`, creates: path }),
    step("public_key", "read_file", { path }),
    step("peers", "file", peers, 'when = host.name == "web1"', "notify = [handler.reload]"),
    renderBlock('handler "reload"', [
      renderBlock("service", renderSettings({ name: vendorService, action: "reload" })),
    ]),
  ])}\n`;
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
      ...circuit.members.flatMap((member) => [
        member.kind === "file" && member.usesRead && renderRead(member),
        renderMember(member, circuit, context),
      ]),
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

/** @module Describes a configuration of services as plain data, and expands it into the instances of its steps. */

export type Action = "restart" | "reload";

/** The placeholder for the key of the enclosing module call with `for_each`. */
export const moduleKey = "${var.key}";

/** The service that comes with the host, like an nginx from the image. It runs even if no step manages it. */
export const vendorService = "gateway";

interface Block {
  name: string;
  when?: boolean;
  /** The keys of `for_each`. */
  keys?: string[];
  /** The action of the notified handler. In a module call, it replaces the `notify` of the module's steps. */
  notify?: Action;
  /** The service that the block belongs to. A module call has one only if it sets `notify`. */
  service?: string;
}

export interface Step extends Block {
  kind: "package" | "user" | "directory" | "file" | "systemd_unit" | "service" | "command";
  service: string;
  /** The number that the content of a file or unit, the comment of a user, or the trigger of a command contains. */
  version: number;
  /** The name of a file in the service's `conf.d`, without the suffix, or of the file that a command creates. */
  file?: string;
  mode?: string;
  /** Whether a user or package has the default `on_remove`, which keeps it. */
  isKept?: boolean;
  /** Whether a unit leaves `running` and `enabled` to a `service` step. */
  hasServiceStep?: boolean;
  /** Whether the step notifies the exposed handler of a module in its circuit, if there is one. */
  prefersExposed?: boolean;
  /** The run condition of a command. */
  guard?: "creates" | "unless";
  /** Whether the host already has the file, or the result of the command, when the step is added. */
  isPresent?: boolean;
  /** Whether the content of a file uses the result of a `read_file` step, which does not alter it. */
  usesRead?: boolean;
}

export interface Handler {
  /** The original name, which identifies the handler after a rename. */
  id: string;
  name: string;
  service: string;
  action: Action;
}

/** A circuit with hosts, or the circuit of a module. */
export interface Circuit {
  /** The name of the circuit, and of a module's directory. */
  id: string;
  members: Member[];
  handlers: Handler[];
}

export interface Module extends Block, Circuit {
  kind: "module";
}

export type Member = Step | Module;

export interface Configuration {
  /** The circuits in the order in which they must run. */
  circuits: Circuit[];
  /** Whether the second circuit has a `depends_on` under the embedded engine. Under the others, it always has. */
  hasDependsOn: boolean;
  /** The version of the keys that the hosts exchange in a last circuit, `mesh`. Without it, that circuit does not exist. */
  keyVersion?: number;
}

/** A step for one key of its own `for_each` and of its module's. Its `service` and `file` contain no placeholder. */
export interface Instance extends Step {
  /** Identifies the object on the host, whichever step declares it. */
  readonly object: string;
  readonly address: string;
  readonly isEnabled: boolean;
  /** The ID of the notified handler, and the address prefix of the circuit whose `notify` names it. */
  readonly target: { readonly id: string; readonly scope: string } | undefined;
  /** The address prefixes of the circuits that contain the step. */
  readonly scopes: readonly string[];
}

interface Expansion {
  /** The instances in the order in which they run. */
  readonly steps: readonly Instance[];
  readonly handlers: readonly (Handler & { readonly address: string })[];
}

/** Expands the modules and `for_each` arguments. The addresses are those of the compiled resources on `web1`. */
export function expand({ circuits, keyVersion }: Configuration): Expansion {
  const steps: Instance[] = [];
  const handlers: Expansion["handlers"][number][] = [];
  type Context = {
    path: string;
    scopes: string[];
    isEnabled: boolean;
    key?: string;
    target?: Instance["target"];
  };

  function visit(circuit: Circuit, context: Context): void {
    const scope = `${context.path}${circuit.id}`;
    const scopes = [...context.scopes, scope];
    const bind = (text: string) => text.replace(moduleKey, context.key ?? moduleKey);
    const address = (type: string, name: string, key?: string) =>
      `${context.path}conn3x_${type}.${circuit.id}__${name}["web1${key ? `/${key}` : ""}"]`;
    for (const member of circuit.members)
      for (const key of member.keys ?? [undefined]) {
        const isEnabled = context.isEnabled && member.when !== false;
        const id = findHandler(circuit, member)?.handler.id;
        const target = context.target ?? (id === undefined ? undefined : { id, scope });
        if (member.kind === "module") {
          const path = `${context.path}module.${circuit.id}__${member.name}${key ? `["${key}"]` : ""}.`;
          visit(member, { ...context, path, scopes, isEnabled, target, ...(key && { key }) });
          continue;
        }
        const service = bind(member.service);
        const file = bind(member.file ?? "") + (key ? `-${key}` : "");
        steps.push({
          ...member,
          service,
          file,
          object: `${member.kind} ${service} ${file}`,
          address: address(member.kind, member.name, key),
          isEnabled,
          target,
          scopes,
        });
      }
    for (const handler of circuit.handlers)
      handlers.push({
        ...handler,
        service: bind(handler.service),
        address: address("service_action", handler.name),
      });
  }

  const mesh = keyVersion === undefined ? [] : [describeMesh(keyVersion)];
  for (const circuit of [...circuits, ...mesh]) visit(circuit, { path: "", scopes: [], isEnabled: true });
  return { steps, handlers };
}

/** Describes the effect of the circuit `mesh` on `web1`. */
function describeMesh(version: number): Circuit {
  const service = vendorService;
  return {
    id: "mesh",
    members: [
      { kind: "file", name: "peers", service, file: "peers", mode: "0644", version, notify: "reload" },
    ],
    handlers: [{ id: "reload", name: "reload", service, action: "reload" }],
  };
}

/** Lists circuits with the modules that they call at any depth. */
export const listCircuits = (circuits: readonly Circuit[]): Circuit[] =>
  circuits.flatMap((circuit) => [circuit, ...listCircuits(listModules(circuit))]);

export const listModules = ({ members }: Circuit): Module[] =>
  members.filter((member) => member.kind === "module");

/** Lists the steps of a module at any depth, or the step itself. */
export const listSteps = (member: Member): Step[] =>
  member.kind === "module" ? member.members.flatMap(listSteps) : [member];

/** Finds the handler that a member of `circuit` notifies, and the module that exposes it, if any. */
export function findHandler(
  circuit: Circuit,
  member: Member,
): { readonly handler: Handler; readonly module?: Module } | undefined {
  const search = ({ handlers }: Circuit) =>
    handlers.find(({ service, action }) => service === member.service && action === member.notify);
  if (member.kind === "file" && member.prefersExposed)
    for (const module of listModules(circuit)) {
      const handler = search(module);
      const isUsed = module.members.some(
        (own) => own.service === member.service && own.notify === member.notify,
      );
      if (handler && isUsed && module.when !== false && !module.keys) return { handler, module };
    }
  const handler = search(circuit);
  return handler && { handler };
}

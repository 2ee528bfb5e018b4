/** @module Creates the groups of steps that configurations consist of, and keeps their handlers complete. */
import {
  type Action,
  type Circuit,
  type Configuration,
  findHandler,
  listCircuits,
  listModules,
  listSteps,
  type Member,
  type Module,
  moduleKey,
  type Step,
  vendorService,
} from "./configuration.ts";
import type { Random } from "./random.ts";

/** The keys of every `for_each`. */
export const keys = ["a", "b", "c"];

/** The services that a bundle can install. A module call with `for_each` installs one `pool` for each key. */
export const bundleServices = ["shop", "queue", `pool-${moduleKey}`, vendorService];

const pickAction = (random: Random): Action => (random.chance(60) ? "reload" : "restart");

function createStep(random: Random, kind: Step["kind"], service: string, settings: Partial<Step> = {}): Step {
  return { kind, name: random.name(kind.replace("systemd_", "")), service, version: 1, ...settings };
}

export function createFile(random: Random, service: string): Step {
  return createStep(random, "file", service, {
    file: random.name("part"),
    mode: "0644",
    notify: pickAction(random),
    ...(random.chance(20) && { keys: keys.slice(0, 2) }),
    ...(random.chance(25) && { prefersExposed: true }),
  });
}

export function createCommand(random: Random, service: string): Step {
  return createStep(random, "command", service, {
    file: random.name("done"),
    notify: pickAction(random),
    guard: random.chance(50) ? "creates" : "unless",
    isPresent: random.chance(60),
  });
}

/** Wraps members in a module. If they all notify the same handler, the call sometimes does so in their place. */
export function createModule(random: Random, members: Member[], prefix = "group"): Module {
  const name = random.name(prefix);
  const [first, ...others] = members.flatMap(listSteps);
  const isUniform = others.every((step) => step.service === first!.service && step.notify === first!.notify);
  const { service, notify } = first!;
  const canNotify = isUniform && notify && !service.includes(moduleKey);
  return {
    kind: "module",
    id: name,
    name,
    members,
    handlers: [],
    ...(canNotify && random.chance(30) && { service, notify }),
  };
}

/** Creates a module that only adds a file to the `conf.d` of a service. */
export function createSite(random: Random, service: string): Module {
  const file = createFile(random, service);
  if (random.chance(60)) return createModule(random, [file], "site");
  file.file += `-${moduleKey}`;
  return { ...createModule(random, [file], "site"), keys: keys.slice(0, 2) };
}

/** Creates the steps that install and run a service, either inline or in a module. */
export function createBundle(random: Random, service: string): Member[] {
  const step = (kind: Step["kind"], settings?: Partial<Step>) => createStep(random, kind, service, settings);
  const files: Member[] = [createFile(random, service)];
  if (random.chance(40))
    files.push(random.chance(50) ? createFile(random, service) : createSite(random, service));
  const hasServiceStep = random.chance(30);
  const members =
    service === vendorService
      ? [...files, step("service")]
      : [
          // Packages are rare, because apt is slow.
          ...(service === "shop" && random.chance(40)
            ? [step("package", { isKept: random.chance(50) })]
            : []),
          step("user", { isKept: random.chance(30) }),
          step("directory", { mode: "0750" }),
          ...files,
          step("systemd_unit", { notify: "restart", hasServiceStep }),
          ...(hasServiceStep ? [step("service")] : []),
        ];
  if (service.includes(moduleKey))
    return [{ ...createModule(random, members, "pools"), keys: keys.slice(0, 1 + random.below(2)) }];
  return random.chance(50) ? members : [createModule(random, members, service)];
}

/** Adds the handlers that steps need, and usually deletes the unused ones, as the warning about them advises. */
export function updateHandlers(random: Random, { circuits }: Configuration): void {
  const services = listCircuits(circuits).flatMap(({ members }) => members.map(({ service }) => service));

  function update(circuit: Circuit, callerNotifies: boolean): void {
    for (const module of listModules(circuit)) update(module, callerNotifies || module.notify !== undefined);
    const used = circuit.members.flatMap((member) => {
      if (callerNotifies || !member.notify) return [];
      if (!findHandler(circuit, member)) {
        const name = random.name(member.notify);
        circuit.handlers.push({ id: name, name, service: member.service!, action: member.notify });
      }
      return findHandler(circuit, member)!.handler;
    });
    circuit.handlers = circuit.handlers.filter(
      (handler) => used.includes(handler) || (services.includes(handler.service) && random.chance(30)),
    );
  }

  for (const circuit of circuits) update(circuit, false);
}

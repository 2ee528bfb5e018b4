/** @module Defines the edits that people make to a configuration. */
import {
  bundleServices,
  createBundle,
  createCommand,
  createFile,
  createModule,
  createSite,
  keys,
} from "./bundles.ts";
import {
  type Circuit,
  type Configuration,
  expand,
  listCircuits,
  listSteps,
  type Member,
  type Step,
  vendorService,
} from "./configuration.ts";
import type { Random } from "./random.ts";

/**
 * Changes a configuration in place and describes the change, or returns undefined if it has nothing to change. The
 * result need not be reasonable, and its handlers need not be complete.
 */
export type Edit = (random: Random, configuration: Configuration) => string | undefined;

/** A member with the circuit that contains it. */
type Place = readonly [member: Member, circuit: Circuit];

const listPlaces = ({ circuits }: Configuration): Place[] =>
  listCircuits(circuits).flatMap((circuit) => circuit.members.map((member): Place => [member, circuit]));

const takeOut = ([member, { members }]: Place) => members.splice(members.indexOf(member), 1);

function insert(random: Random, { members }: Circuit, added: readonly Member[]): void {
  members.splice(random.below(members.length + 1), 0, ...added);
}

/** Defines an edit of one member. Modules are preferred, because there are fewer of them. */
const editMember =
  (edit: (random: Random, place: Place, configuration: Configuration) => string | undefined): Edit =>
  (random, configuration) => {
    const onlyModules = random.chance(30);
    const place = random.pick(
      listPlaces(configuration).filter(([{ kind }]) => !onlyModules || kind === "module"),
    );
    return place && edit(random, place, configuration);
  };

/** Defines an edit of all the outermost members that belong to one service. */
const editService =
  (verb: string, applies: (member: Member) => boolean, edit: (place: Place) => void): Edit =>
  (random, { circuits }) => {
    const [family] = random.pick(bundleServices)!.split("-");
    const collect = (circuit: Circuit): Place[] =>
      circuit.members.flatMap((member): Place[] => {
        if (applies(member) && listSteps(member).every(({ service }) => service.startsWith(family!)))
          return [[member, circuit]];
        return member.kind === "module" ? collect(member) : [];
      });
    const places = circuits.flatMap(collect);
    for (const place of places) edit(place);
    return places.length === 0 ? undefined : `${verb} ${places.map(([{ name }]) => name).join(", ")}`;
  };

const change = editMember((random, [step]) => {
  if (step.kind === "module" || step.kind === "package" || step.kind === "service") return undefined;
  const setting =
    step.kind === "file" ? random.pick(["content", "content", "mode", "path", "notify"]) : undefined;
  if (step.kind === "directory") step.mode = step.mode === "0750" ? "0755" : "0750";
  else if (setting === "mode") step.mode = step.mode === "0644" ? "0640" : "0644";
  else if (setting === "path") step.file = step.file!.replace(/^part\d+/, random.name("part"));
  else if (setting === "notify") step.notify = step.notify === "reload" ? "restart" : "reload";
  else step.version++;
  return `change ${setting ? `the ${setting} of ` : ""}${step.name}`;
});

/** Defines an edit that adds a member for one of the services. */
const addMember =
  (create: (random: Random, service: string) => Member): Edit =>
  (random, configuration) => {
    const services = [vendorService, ...expand(configuration).steps.map(({ service }) => service)];
    const circuit = random.pick(listCircuits(configuration.circuits))!;
    const service = random.pick([...services, ...circuit.members.flatMap((member) => member.service ?? [])])!;
    const member = create(random, service);
    insert(random, circuit, [member]);
    return `add ${member.name} to ${circuit.id}`;
  };

const add = addMember((random, service) => random.pick([createFile, createSite])!(random, service));

/** Defines an edit that adds a step next to one with a handler, so that the handler has already run. */
const addSibling = (verb: string, create: (random: Random, service: string) => Step): Edit =>
  editMember((random, [{ kind, service, notify }, circuit]) => {
    if (kind === "module" || notify === undefined) return undefined;
    const step = create(random, service);
    insert(random, circuit, [{ ...step, notify }]);
    return `${verb} ${step.name} in ${circuit.id}`;
  });

const adoptFile = addSibling("adopt", (random, service) => ({
  ...createFile(random, service),
  isPresent: true,
}));

const changeTrigger = editMember((_, [step]) => {
  if (step.kind !== "command") return undefined;
  step.version++;
  return `change the trigger of ${step.name}`;
});

const toggleRead = editMember((_, [step]) => {
  if (step.kind !== "file") return undefined;
  step.usesRead = !step.usesRead;
  return `${step.usesRead ? "add" : "remove"} the read of ${step.name}`;
});

const rotateKeys: Edit = (_, configuration) => {
  configuration.keyVersion = (configuration.keyVersion ?? 0) + 1;
  return `exchange version ${configuration.keyVersion} of the keys`;
};

const addBundle: Edit = (random, { circuits }) => {
  const members = createBundle(random, random.pick(bundleServices)!);
  insert(random, random.pick(circuits)!, members);
  return `add ${members.map(({ name }) => name).join(", ")}`;
};

const toggleKey = editMember((random, [member]) => {
  if (!member.keys) return undefined;
  const key = random.pick(keys)!;
  const isPresent = member.keys.includes(key);
  member.keys = isPresent ? member.keys.filter((other) => other !== key) : [...member.keys, key];
  return `${isPresent ? "remove" : "add"} the key ${key} of ${member.name}`;
});

const remove = editMember((_, place) => `remove ${takeOut(place)[0]!.name}`);

const disable = editMember((_, [member]) => {
  if (member.when === false) return undefined;
  member.when = false;
  return `disable ${member.name}`;
});

const enable = editMember((random, [member]) => {
  if (member.when !== false) return undefined;
  if (random.chance(50)) member.when = true;
  else delete member.when;
  return `enable ${member.name}`;
});

function rename(random: Random, block: { name: string }): string {
  const old = block.name;
  block.name = random.name(old.replace(/\d+$/, ""));
  return `rename ${old} to ${block.name}`;
}

const renameHandler: Edit = (random, { circuits }) => {
  const handler = random.pick(listCircuits(circuits).flatMap(({ handlers }) => handlers));
  return handler && rename(random, handler);
};

const reorder = editMember((random, place) => {
  const [member, circuit] = place;
  if (circuit.handlers.length > 1 && random.chance(10)) {
    circuit.handlers.reverse();
    return `reorder the handlers of ${circuit.id}`;
  }
  const position = circuit.members.indexOf(member);
  insert(random, circuit, takeOut(place));
  return circuit.members.indexOf(member) === position ? undefined : `reorder ${member.name}`;
});

const extractModule = editMember((random, [member, { members }]) => {
  const position = members.indexOf(member);
  const module = createModule(random, members.splice(position, 1 + random.below(6)));
  members.splice(position, 0, module);
  return `move ${module.members.map(({ name }) => name).join(", ")} into the new module ${module.name}`;
});

const inlineModule = editMember((_, [module, { members }]) => {
  if (module.kind !== "module" || module.keys) return undefined;
  if (module.when === false) for (const member of module.members) member.when = false;
  members.splice(members.indexOf(module), 1, ...module.members);
  return `move all members out of ${module.name}`;
});

const move = editMember((random, place, configuration) => {
  const [member, source] = place;
  takeOut(place);
  const target = random.pick(listCircuits(configuration.circuits).filter((circuit) => circuit !== source));
  if (target) insert(random, target, [member]);
  return target && `move ${member.name} from ${source.id} to ${target.id}`;
});

const isDisabled = (member: Member): boolean => member.when === false;
const setWhen = (when: boolean) => (place: Place) => void Object.assign(place[0], { when });

/** Repeats each edit according to its weight. */
const repeat = (weighted: readonly (readonly [weight: number, edit: Edit])[]): readonly Edit[] =>
  weighted.flatMap(([weight, edit]) => Array(weight).fill(edit));

/** The edits that need nothing but a clean host. */
export const basicEdits = repeat([
  [4, change],
  [2, add],
  [1, addBundle],
  [2, toggleKey],
  [3, remove],
  [1, editService("remove", () => true, takeOut)],
  [3, disable],
  [1, editService("disable", (member) => !isDisabled(member), setWhen(false))],
  [2, enable],
  [2, editService("enable", isDisabled, setWhen(true))],
  [2, editMember((random, [member]) => rename(random, member))],
  [1, renameHandler],
  [2, reorder],
  [1, extractModule],
  [1, inlineModule],
  [2, move],
]);

/** These edits also have guarded commands, adopted files, reads, and keys from a second host. */
export const allEdits = [
  ...basicEdits,
  ...repeat([
    [1, addMember(createCommand)],
    [5, addSibling("guard", createCommand)],
    [4, changeTrigger],
    [4, adoptFile],
    [4, toggleRead],
    [3, rotateKeys],
  ]),
];

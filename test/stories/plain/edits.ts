/** @module Makes random edits to a hand-written configuration. */
import { randomBytes } from "node:crypto";
import type { LabHost } from "../../support/lab/host.ts";
import type { Random } from "../edits/random.ts";
import {
  type Block,
  type BlockType,
  type Configuration,
  formatAddress,
  type Instance,
  isModule,
  type Machine,
  objectNames,
} from "./configuration.ts";
import { listObjects, plantKey } from "./objects.ts";

/** The configuration, and the effects of its edits on the next apply. Objects are named by {@link objectKey}. */
export interface Editor {
  readonly configuration: Configuration;
  readonly random: Random;
  /** The hosts that no machine has used yet. */
  readonly spareHosts: LabHost[];
  /** The objects that were on their host before the instance that declares them, which therefore must not delete them. */
  readonly foreign: Set<string>;
  /** The objects that the next apply must leave on their host, with a warning. */
  readonly kept: Set<string>;
  readonly movedBlocks: string[];
  readonly options: string[];
}

/** Makes one edit and describes it. The result is undefined if the edit is not possible. */
type Edit = (editor: Editor) => string | undefined | Promise<string | undefined>;

export const objectKey = (host: LabHost, name: string): string => `${host.address} ${name}`;

const listObjectKeys = (instances: readonly Instance[]): readonly string[] =>
  instances.flatMap(({ machine, objects }) => objects.map((name) => objectKey(machine.host, name)));

export const listDeclared = ({ blocks }: Configuration): readonly string[] =>
  listObjectKeys(blocks.flatMap(({ instances }) => instances));

/** Returns the names that no instance declares on any of the machines. */
function listUnusedNames({ configuration }: Editor, type: BlockType, machines: readonly Machine[]) {
  const declared = listDeclared(configuration);
  return objectNames[type].filter((name) =>
    machines.every(({ host }) => !declared.includes(objectKey(host, name))),
  );
}

const pickBlock = ({ configuration, random }: Editor, matches: (block: Block) => boolean = () => true) =>
  random.pick(configuration.blocks.filter((block) => block.instances.length > 0 && matches(block)));

/** Adds an instance on some machine. It prefers the objects of `model`, so that hosts have equally named objects. */
function addInstance(editor: Editor, block: Block, model: Block | undefined = block): boolean {
  const { configuration, random } = editor;
  const machine = random.pick(configuration.machines)!;
  const unused: readonly string[] = listUnusedNames(editor, block.type, [machine]);
  const hasModule = configuration.blocks.some(
    ({ type, instances }) => type === block.type && instances.some((one) => one.machine === machine),
  );
  if (unused.length === 0 || (isModule(block.type) && hasModule)) return false;
  const equal = model?.instances[0]?.objects;
  const count = isModule(block.type) || block.type === "authorized_key" ? 1 + random.below(2) : 1;
  const objects = equal?.every((name) => unused.includes(name)) ? equal : unused.slice(0, count);
  // Separate calls of a module may use the same name for different machines.
  const hostName = block.instances.length === 0 && random.chance(50) ? "web" : machine.name;
  const key = isModule(block.type) ? hostName : random.name("k");
  block.instances = [...block.instances, { key, machine, objects }];
  return true;
}

const addBlock: Edit = (editor) => {
  const { configuration, random } = editor;
  const model = random.chance(50) ? pickBlock(editor) : undefined;
  const type = model?.type ?? random.pick(Object.keys(objectNames) as BlockType[])!;
  const block: Block = {
    name: random.name("r"),
    type,
    usesCount: !isModule(type) && random.chance(50),
    createsFirst: !isModule(type) && random.chance(35),
    dependsOn: random.chance(65) ? (model ?? pickBlock(editor)) : undefined,
    instances: [],
  };
  if (!addInstance(editor, block, model)) return undefined;
  configuration.blocks = [...configuration.blocks, block];
  if (!block.usesCount) addInstance(editor, block);
  return `add ${formatAddress(block)}`;
};

const extendBlock: Edit = (editor) => {
  const block = pickBlock(editor, ({ usesCount }) => !usesCount);
  return block && addInstance(editor, block) ? `add an instance to ${formatAddress(block)}` : undefined;
};

/** Removes instances. The `firewall` module keeps its rules by default. */
export function removeInstances({ kept }: Editor, block: Block, removed: readonly Instance[]): void {
  if (block.type === "firewall") for (const key of listObjectKeys(removed)) kept.add(key);
  block.instances = block.instances.filter((instance) => !removed.includes(instance));
}

const removeInstance: Edit = (editor) => {
  const block = pickBlock(editor);
  if (block === undefined) return undefined;
  const instance = editor.random.pick(block.instances)!;
  removeInstances(editor, block, [instance]);
  return `remove ${instance.key} from ${formatAddress(block)}`;
};

const removeBlock: Edit = (editor) => {
  const block = pickBlock(editor);
  if (block === undefined) return undefined;
  removeInstances(editor, block, block.instances);
  editor.configuration.blocks = editor.configuration.blocks.filter((other) => other !== block);
  return `remove ${formatAddress(block)}`;
};

/** Swaps the first object of an instance for another one, or drops it from a longer list. */
function changeObjects(editor: Editor, block: Block | undefined): string | undefined {
  if (block === undefined) return undefined;
  const instances = isModule(block.type) ? block.instances : [editor.random.pick(block.instances)!];
  const machines = instances.map(({ machine }) => machine);
  const [, ...rest] = instances[0]!.objects;
  const added = rest.length > 0 ? [] : listUnusedNames(editor, block.type, machines).slice(0, 1);
  if (rest.length + added.length === 0) return undefined;
  for (const instance of instances) instance.objects = [...rest, ...added];
  return `change the objects of ${formatAddress(block)}`;
}

const forceReplacement: Edit = (editor) => {
  const block = pickBlock(editor, ({ type }) => !isModule(type));
  if (block === undefined) return undefined;
  const key = block.usesCount ? 0 : editor.random.pick(block.instances)!.key;
  editor.options.push(`-replace=${formatAddress(block)}[${JSON.stringify(key)}]`);
  return editor.options.at(-1);
};

/** Renames a block, and often changes its objects in the same edit. A module is only renamed with a `moved` block. */
const renameBlock: Edit = (editor) => {
  const { random, movedBlocks } = editor;
  const block = pickBlock(editor);
  if (block === undefined) return undefined;
  const from = formatAddress(block);
  block.name = random.name("r");
  const isMoved = isModule(block.type) || random.chance(25);
  if (isMoved) movedBlocks.push(`moved {\n  from = ${from}\n  to = ${formatAddress(block)}\n}\n`);
  const change = random.chance(50) ? changeObjects(editor, block) : undefined;
  return `rename ${from} ${isMoved ? "with" : "without"} moved${change ? `, and ${change}` : ""}`;
};

const addKeyByHand: Edit = async ({ configuration, random, foreign }) => {
  const { host, name: machine } = random.pick(configuration.machines)!;
  const name = random.pick(objectNames.authorized_key)!;
  if ((await listObjects(host)).has(name)) return undefined;
  await plantKey(host, name);
  foreign.add(objectKey(host, name));
  return `add ${name} to ${machine} by hand`;
};

/** Installs what the resources need, and gives the host its own machine ID. */
export const prepareHost = (host: LabHost): Promise<string> =>
  host.must(`apt-get install -y nftables >/dev/null
rm /etc/machine-id && echo ${randomBytes(16).toString("hex")} >/etc/machine-id`);

/** Replaces a machine by another host, by a reinstallation, or by a clone that has all objects of the original. */
const replaceMachine: Edit = async ({ configuration, random, spareHosts, foreign, kept }) => {
  const machine = random.pick(configuration.machines)!;
  const { host, hostId } = machine;
  // Without `host_id`, a clone cannot be detected, and the plan only warns about the host as a whole if its address changes.
  const method = hostId === undefined ? "reinstallation" : random.pick(["host", "clone", "reinstallation"]);
  if (method === "host" && spareHosts.length === 0) return undefined;
  const objects = listDeclared(configuration).filter((key) => key.startsWith(objectKey(host, "")));
  if (method === "reinstallation") {
    await host.reset();
    await prepareHost(host);
    for (const key of foreign) if (key.startsWith(objectKey(host, ""))) foreign.delete(key);
  } else for (const key of objects) (method === "host" ? kept : foreign).add(key);
  if (method === "host") machine.host = spareHosts.pop()!;
  machine.hostId &&= random.name("i-");
  return `replace ${machine.name} by a ${method}`;
};

/** The edits with their weights. */
const edits: readonly (readonly [Edit, number])[] = [
  [addBlock, 3],
  [extendBlock, 1],
  [removeInstance, 4],
  [removeBlock, 1],
  [(editor) => changeObjects(editor, pickBlock(editor)), 2],
  [forceReplacement, 3],
  [renameBlock, 4],
  [addKeyByHand, 1],
  [replaceMachine, 2],
];

async function makeEdit(editor: Editor, choices: readonly Edit[]): Promise<string> {
  return (await editor.random.pick(choices)!(editor)) ?? makeEdit(editor, choices);
}

/** Adds the blocks of a first apply. */
export async function addInitialBlocks(editor: Editor): Promise<string> {
  for (let count = 0; count < 7; count++) await makeEdit(editor, [addBlock]);
  return "first apply";
}

/** Makes one random edit and describes it. */
export const makeRandomEdit = (editor: Editor): Promise<string> =>
  makeEdit(
    editor,
    edits.flatMap(([edit, weight]) => Array<Edit>(weight).fill(edit)),
  );

/**
 * @module Determines which properties of a JSON object are nested blocks and how many labels they have. JSON syntax
 * does not distinguish blocks from arguments.
 */
import type { KindRegistry } from "../declare/declaration.ts";
import type { JsonNode } from "./tree.ts";

/**
 * A function that classifies a property of a JSON block body. It returns the number of labels for a nested block, or
 * undefined for an argument.
 */
export type BlockLabelCountLookup = (name: string, value: JsonNode) => number | undefined;

const layoutFromLabelCounts = (types: Readonly<Record<string, number>>): BlockLabelCountLookup => {
  const known = new Map(Object.entries(types));
  return (name) => known.get(name);
};

/** Treats an unknown property as a block if it can be one, because an external engine may support it. */
export const topLevelLayout: BlockLabelCountLookup = (name, value) =>
  knownTopLevelLayout(name, value) ?? (mayBeBlock(value) ? 0 : undefined);

const knownTopLevelLayout = layoutFromLabelCounts({
  circuit: 1,
  procedure: 1,
  variable: 1,
  locals: 0,
  output: 1,
  provider: 1,
  resource: 2,
  data: 2,
  ephemeral: 2,
  module: 1,
  check: 1,
  analyzer: 1,
  fleet: 0,
  moved: 0,
  removed: 0,
  import: 0,
  terraform: 0,
  tofu: 0,
});

const fixedLayouts: Readonly<Record<string, BlockLabelCountLookup>> = {
  variable: layoutFromLabelCounts({ validation: 0 }),
  output: layoutFromLabelCounts({ precondition: 0 }),
  lifecycle: layoutFromLabelCounts({ precondition: 0, postcondition: 0 }),
  terraform: layoutFromLabelCounts({
    required_providers: 0,
    backend: 1,
    cloud: 0,
    encryption: 0,
    provider_meta: 1,
  }),
  tofu: layoutFromLabelCounts({
    required_providers: 0,
    backend: 1,
    cloud: 0,
    encryption: 0,
    provider_meta: 1,
  }),
  removed: layoutFromLabelCounts({ lifecycle: 0, provisioner: 1 }),
  dynamic: layoutFromLabelCounts({ content: 0 }),
};

const encryptionLayouts: Readonly<Record<string, BlockLabelCountLookup>> = {
  encryption: layoutFromLabelCounts({
    key_provider: 2,
    method: 2,
    state: 0,
    plan: 0,
    remote_state_data_sources: 0,
  }),
  state: layoutFromLabelCounts({ fallback: 0 }),
  plan: layoutFromLabelCounts({ fallback: 0 }),
  fallback: layoutFromLabelCounts({ fallback: 0 }),
};

const resourceBlocks = { lifecycle: 0, provisioner: 1, connection: 0, dynamic: 1 };

/** The arguments of steps and handlers whose values may be objects. */
const objectArguments: readonly string[] = ["for_each", "when", "run_on", "allow_findings"];

/**
 * Returns the function that distinguishes nested blocks from arguments in the body of a block.
 *
 * @param type the block type
 * @param path the types and labels of the block and its enclosing blocks, outermost first
 */
export function getBlockLayout(
  type: string,
  path: readonly string[],
  kinds: KindRegistry,
): BlockLabelCountLookup {
  if ((path[0] === "terraform" || path[0] === "tofu") && path[1] === "encryption")
    return encryptionLayouts[type] ?? argumentsOnly;
  if (path[0] === "fleet") return layoutFromLabelCounts({ temporal: 0 });
  switch (type) {
    case "circuit":
      return (name, value) => circuitBlocks.get(name) ?? sshBlockLayout(name, value);
    case "procedure":
      return (name, value) =>
        name === "on_error" || name === "finally" ? 1 : getBlockLayout("circuit", path, kinds)(name, value);
    case "on_error":
    case "finally":
    case "step":
    case "handler":
    case "before":
    case "after":
      return memberLayout;
    case "module":
      return path[0] === "module"
        ? argumentsOnly
        : (name, value) => (name === "drift" && mayBeBlock(value) ? 0 : undefined);
    case "maintenance":
      return layoutFromLabelCounts({ before: 1, after: 1 });
    case "provider":
      return path[1] === "conn3x" ? layoutFromLabelCounts({ ssh: 0 }) : argumentsOnly;
    case "resource":
      return getResourceLayout(path[1] ?? "", kinds);
    case "data":
      return path.at(-2)?.startsWith("conn3x_") ? layoutFromLabelCounts(resourceBlocks) : argumentsOnly;
    case "ephemeral":
      return path.at(-2)?.startsWith("conn3x_")
        ? layoutFromLabelCounts({ lifecycle: 0, dynamic: 1, approle: 0, jwt: 0 })
        : argumentsOnly;
    case "check":
    case "verify":
      return path[0] === "check" ? layoutFromLabelCounts({ data: 2, assert: 0 }) : checksLayout;
    case "content":
      return checksContentPaths.test(path.join(" ")) ? checksLayout : argumentsOnly;
    case "ssh":
      return (name, value) =>
        name === "dynamic" ? 1 : name === "bastion" && mayBeBlock(value) ? 0 : undefined;
    default:
      return Object.hasOwn(fixedLayouts, type) ? fixedLayouts[type]! : getKindLayout(type, path, kinds);
  }
}

const argumentsOnly: BlockLabelCountLookup = () => undefined;

/** Treats each property of a step or handler as a block if it can be one, because the kind's name is not known. */
const memberLayout: BlockLabelCountLookup = (name, value) => {
  if (value.kind === "string" || objectArguments.includes(name) || !mayBeBlock(value)) return undefined;
  return name === "dynamic" ? 1 : 0;
};

const checksLayout = layoutFromLabelCounts({ wait_for: 0, command: 0, dynamic: 1 });
const checksContentPaths = / dynamic (check|verify) content$/;
const circuitBlocks = new Map([
  ["step", 1],
  ["module", 1],
  ["handler", 1],
  ["maintenance", 1],
  ["rollout", 0],
  ["moved", 0],
  ["locals", 0],
]);

/**
 * Treats `ssh` as a block without labels if its value is an object. Otherwise it is an argument with a computed value.
 */
const sshBlockLayout = (name: string, value: JsonNode): number | undefined =>
  name === "ssh" && mayBeBlock(value) ? 0 : undefined;

/** Checks whether a value is an object or an array that contains objects. */
const mayBeBlock = (value: JsonNode): boolean =>
  value.kind === "object" || (value.kind === "array" && value.items.some((item) => item.kind === "object"));

function getResourceLayout(resourceType: string, kinds: KindRegistry): BlockLabelCountLookup {
  const blocks = Object.keys(kinds.get(resourceType)?.schema.blocks ?? {}).filter((name) => name !== "ssh");
  return layoutFromLabelCounts({ ...resourceBlocks, ...Object.fromEntries(blocks.map((name) => [name, 0])) });
}

/**
 * Returns the function that distinguishes nested blocks from arguments inside a step's resource block, such as `file`.
 */
function getKindLayout(type: string, path: readonly string[], kinds: KindRegistry): BlockLabelCountLookup {
  if (path[0] !== "circuit" && path[0] !== "procedure") return argumentsOnly;
  const kind = [...kinds.values()].find((one) => one.name === type);
  return layoutFromLabelCounts(
    Object.fromEntries(Object.keys(kind?.schema.blocks ?? {}).map((name) => [name, 0])),
  );
}

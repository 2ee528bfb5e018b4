/** @module Lists the arguments and nested blocks that the body at a cursor accepts. */
import { blockContents, executionKeywords } from "../../../compiler/index.ts";
import { hostSettings, providerBlock, sharedSshSettings, sshBlock } from "../../../host/login/index.ts";
import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import { driftBlock, onRemove } from "../../../resources/framework/settings.ts";
import { dataSources, kinds, sampleSystems } from "../../../resources/index.ts";
import { ephemeralResourceTypes } from "../../../secrets/index.ts";
import { type TestBodySchema, testBodySchemas } from "../../../test-runner/index.ts";
import { ignorableSettings } from "../../../values/schema/attribute-flags.ts";
import type { BlockSchema } from "../../../values/schema/schema.ts";
import { boolType } from "../../../values/type.ts";
import type { Document } from "../document.ts";
import { findCalledDirectory, listBlocks } from "../navigation/declarations.ts";
import { isTestFile } from "../navigation/search.ts";
import type { Workspace } from "../workspace.ts";
import { anyElement, type EnclosingBlock } from "./cursor-context.ts";
import { getModuleDirectory, listVariables } from "./declarations.ts";
import { describeBlockSchema, type Entry, listMembers, listSettings, quoteAll } from "./entry.ts";
import { findKind, type KindRole, listFacts, listKinds } from "./kinds.ts";
import { findReferenceText } from "./reference-text.ts";

const typeChoices = [
  "string",
  "number",
  "bool",
  "list(string)",
  "set(string)",
  "map(string)",
  "object({})",
  "any",
];

/** The module that a file belongs to. */
interface Module {
  readonly workspace: Workspace;
  readonly directory: string;
}

/** The properties that the entries of a body have in addition to their name and reference text. */
type Details = Readonly<Record<string, Partial<Entry>>>;

export function listBodyMembers(
  workspace: Workspace,
  document: Document,
  blocks: readonly EnclosingBlock[],
): readonly Entry[] {
  const module = { workspace, directory: getModuleDirectory(workspace, document) };
  let members = isTestFile(document.file.name) ? listTestFileMembers(module) : listFileMembers(module);
  for (const { type, block } of blocks) {
    const entry = members.find(({ name, role }) => name === type && role !== "argument");
    members = listMembers(entry, block);
  }
  return members;
}

/** The schemas of the types that each kind of resource block can have. */
export const resourceTypes: Readonly<Record<string, ReadonlyMap<string, { readonly schema: BlockSchema }>>> =
  {
    resource: kinds,
    data: dataSources,
    ephemeral: ephemeralResourceTypes,
  };

/**
 * Describes the names of a body. A name that can be a block or an argument is described as a block.
 *
 * @param headings the sections of the reference that describe the names
 */
function describeBody(
  {
    attributes = [],
    blocks = [],
  }: { readonly attributes?: readonly string[]; readonly blocks?: readonly string[] },
  headings: readonly string[] = [],
  details: Details = {},
): readonly Entry[] {
  return [...new Set([...attributes, ...blocks])].map((name) => ({
    name,
    role: blocks.includes(name) ? "block" : "argument",
    ...sharedDetails[name],
    description: findReferenceText(headings, name) ?? sharedDetails[name]?.description,
    ...details[name],
  }));
}

const named = (listMembers: NonNullable<Entry["listMembers"]>): Partial<Entry> => ({
  labels: ["name"],
  isRepeatable: true,
  listMembers,
});

const selectSshSettings = (names: readonly string[]): readonly Entry[] =>
  listSettings(sshBlock).filter(({ name }) => names.includes(name));

const condition = { isRepeatable: true, listMembers: () => describeBody(blockContents.condition) };
const flags =
  "concurrent run_once sequential ignore_errors expose restore_on_failure sensitive nullable idempotent create_before_destroy prevent_destroy destroy";

/** The names that have the same meaning in every body. */
const sharedDetails: Details = {
  ...Object.fromEntries(flags.split(" ").map((name) => [name, { type: boolType }])),
  ...Object.fromEntries(
    Object.entries(executionKeywords).map(([name, words]) => [name, { choices: quoteAll(words) }]),
  ),
  on_remove: { choices: quoteAll(onRemove.choices) },
  source: { isRequired: true, refersTo: "module" },
  condition: { isRequired: true },
  ssh: {
    description: sshBlock.description,
    listMembers: () => selectSshSettings([...sharedSshSettings, "bastion"]),
  },
  locals: {
    isRepeatable: true,
    description: "Declares local values, which expressions read as `local.NAME`.",
  },
  moved: {
    isRepeatable: true,
    description: "Records a rename, so that the object is kept instead of being replaced.",
    listMembers: () =>
      describeBody(blockContents.moved, [], { from: { isRequired: true }, to: { isRequired: true } }),
  },
  variable: {
    ...named(() =>
      describeBody(blockContents.variable, [], {
        ephemeral: { type: boolType },
        type: { choices: typeChoices },
      }),
    ),
    description: "Declares an input variable, which expressions read as `var.NAME`.",
  },
  lifecycle: { listMembers: () => describeBody(blockContents.lifecycle, ["lifecycle"]) },
  rollout: { listMembers: () => describeBody(blockContents.rollout, ["circuit"]) },
  retries: { listMembers: () => describeBody(blockContents.retries) },
  precondition: condition,
  postcondition: condition,
  validation: condition,
};

function listFileMembers(module: Module): readonly Entry[] {
  const unnamed = (body: Parameters<typeof describeBody>[0]) => ({
    isRepeatable: true,
    listMembers: () => describeBody(body),
  });
  return describeBody(blockContents.file, [], {
    circuit: {
      ...named(() => listCircuitMembers(module, "circuit")),
      description: "Applies steps and handlers to a set of hosts. A circuit without `hosts` is a module.",
    },
    procedure: {
      ...named(() => listCircuitMembers(module, "procedure")),
      description: "Declares steps that `conn3x procedure` runs on request, without a state.",
    },
    module: {
      ...named((call) => [...describeBody(blockContents.module), ...listInputs(module, call)]),
      description: "Calls the module in another directory.",
    },
    output: {
      ...named(() => describeBody(blockContents.output, [], { value: { isRequired: true } })),
      description: "Declares a value that the module returns.",
    },
    provider: named((block) => (block?.labels[0]?.value === "conn3x" ? listSettings(providerBlock) : [])),
    check: named(() => describeBody({ blocks: ["assert"] }, [], { assert: condition })),
    analyzer: named(() => []),
    removed: unnamed(blockContents.removed),
    import: unnamed(blockContents.import),
    fleet: {
      listMembers: () =>
        describeBody(blockContents.fleet, ["fleet"], { temporal: unnamed(blockContents.temporal) }),
    },
    ...Object.fromEntries(
      Object.entries(resourceTypes).map(([type, types]) => [type, describeResourceBlock(types)]),
    ),
  });
}

const describeResourceBlock = (types: (typeof resourceTypes)[string]): Partial<Entry> => ({
  labels: ["type", "name"],
  isRepeatable: true,
  listLabels: () => [...types].map(([type, { schema }]) => describeBlockSchema(type, schema)),
  listMembers(block) {
    const schema = types.get(block?.labels[0]?.value ?? "")?.schema;
    // In a resource, the login is an argument.
    const settings = (schema ? listSettings(schema) : []).map(
      (one): Entry => (one.name === "ssh" ? { ...one, role: "argument" } : one),
    );
    return [...settings, ...describeBody(blockContents.resource)];
  },
});

const listInputs = ({ workspace, directory }: Module, call: Block | undefined): readonly Entry[] =>
  listVariables(workspace, call && findCalledDirectory(workspace, directory, call), "argument");

function listCircuitMembers(module: Module, type: "circuit" | "procedure"): readonly Entry[] {
  const step = named((block) => listStepMembers("step", "step", block));
  const action = named((block) => listStepMembers("action", "action", block));
  const host = () =>
    describeBody({ attributes: hostSettings }, ["Define and select hosts"]).map(
      (one): Entry => ({ ...one, ...selectSshSettings([one.name])[0], role: "argument" }),
    );
  return describeBody(blockContents[type], [type, "circuit"], {
    hosts: { listMembers: () => [{ name: anyElement, role: "argument", listMembers: host }] },
    step,
    on_error: step,
    finally: step,
    handler: named((block) => listStepMembers("handler", "action", block)),
    maintenance: named(() =>
      describeBody(blockContents.maintenance, ["maintenance"], { before: action, after: action }),
    ),
    module: named((call) => [
      ...describeBody(blockContents.moduleInCircuit, ["module"]),
      ...listInputs(module, call),
    ]),
  });
}

function listStepMembers(
  type: "step" | "handler" | "action",
  role: KindRole,
  block?: Block,
): readonly Entry[] {
  const schema = findKind(role, block)?.schema;
  const { check, verify } = schema?.blocks ?? {};
  const ignorable = quoteAll(schema && ignorableSettings(schema));
  const listDriftSettings = () =>
    listSettings(driftBlock).map((one) => (one.name === "ignore" ? { ...one, choices: ignorable } : one));
  return [
    ...listKinds(role),
    ...describeBody(blockContents[type], role === "step" ? ["step"] : ["handler", "step"], {
      drift: { listMembers: listDriftSettings },
      ...(check && { check: describeBlockSchema("check", check) }),
      ...(verify && { verify: describeBlockSchema("verify", verify) }),
    }),
  ];
}

function describeTestBody(schema: TestBodySchema, heading: string, details: Details = {}): readonly Entry[] {
  const { arguments: attributes = [], named = [], unnamed = [], required = [] } = schema;
  return describeBody({ attributes, blocks: [...named, ...unnamed] }, [heading], details).map((one) =>
    required.includes(one.name) ? { ...one, isRequired: true } : one,
  );
}

function listTestFileMembers(module: Module): readonly Entry[] {
  const { workspace, directory } = module;
  const { file, host, mock, container, existing, run, assert } = testBodySchemas;
  const variables = (run?: Block) => ({
    listMembers() {
      const [call] = run ? listBlocks(run.body, "module") : [];
      const inputs = call ? listInputs(module, call) : listVariables(workspace, directory, "argument");
      return inputs.map((one) => ({ ...one, isRequired: false }));
    },
  });
  const hostType = (schema: TestBodySchema, details: Details = {}) => ({
    oneOf: "type",
    listMembers: () => describeTestBody(schema, "Test hosts", details),
  });
  const step = named(() => [...listKinds("step"), ...describeBody({ attributes: ["hosts"] })]);
  return describeTestBody(file, "Test files", {
    variables: variables(),
    host: named(() =>
      describeTestBody(host, "hosts", {
        mock: hostType(mock, {
          system: { choices: quoteAll([...sampleSystems.keys()]) },
          facts: { listMembers: () => listFacts("argument") },
        }),
        container: hostType(container),
        existing: hostType(
          existing,
          Object.fromEntries(listSettings(sshBlock).map((one) => [one.name, one])),
        ),
      }),
    ),
    run: named((block) =>
      describeTestBody(run, "Runs", {
        command: { choices: ["plan", "apply"] },
        variables: variables(block),
        module: { listMembers: () => describeTestBody(testBodySchemas.module, "Runs") },
        assert: { isRepeatable: true, listMembers: () => describeTestBody(assert, "Assertions") },
        setup: step,
        read: step,
      }),
    ),
  });
}

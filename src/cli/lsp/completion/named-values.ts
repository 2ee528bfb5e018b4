/** @module Lists the named values, such as `var` and `host`, that an expression at a cursor can use. */
import { literalKey } from "../../../compiler/index.ts";
import { type Block, type Expression, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { kinds } from "../../../resources/index.ts";
import { dynamicType, listOf, numberType, stringType, type Type } from "../../../values/type.ts";
import type { Document } from "../document.ts";
import { findCalledDirectory, listBlocks } from "../navigation/declarations.ts";
import { isTestFile } from "../navigation/search.ts";
import type { Workspace } from "../workspace.ts";
import { resourceTypes } from "./block-members.ts";
import { anyElement, type CursorContext } from "./cursor-context.ts";
import {
  describeVariables,
  getModuleDirectory,
  getName,
  listModuleBlocks,
  listOutputs,
  listVariables,
  mayBeTrue,
} from "./declarations.ts";
import { type Entry, listAttributes } from "./entry.ts";
import { listHostVariables } from "./host-variables.ts";
import { findKind, type KindRole, listFacts } from "./kinds.ts";
import { findReferenceText } from "./reference-text.ts";

export function listNamedValues(
  workspace: Workspace,
  document: Document,
  context: CursorContext,
): readonly Entry[] {
  const [heading, values] = isTestFile(document.file.name)
    ? ["Assertions", listTestValues(workspace, document)]
    : ["Named values", listModuleValues(workspace, document, context)];
  return [
    ...context.loopVariables.map((name): Entry => ({ name, role: "value", notes: ["loop variable"] })),
    ...values.map((one) => ({
      ...one,
      description: findReferenceText([heading], one.name) ?? one.description,
    })),
  ];
}

const object = (name: string, listMembers: () => readonly Entry[]): Entry => ({
  name,
  role: "value",
  listMembers,
});

const describeMembers = (parent: string, types: Readonly<Record<string, Type>>): readonly Entry[] =>
  Object.entries(types).map(([name, type]) => ({
    name,
    role: "value",
    type,
    description: findReferenceText(["Named values"], `${parent}.${name}`),
  }));

const listHostProperties = (listVars?: () => readonly Entry[]): readonly Entry[] =>
  describeMembers("host", {
    name: stringType,
    address: stringType,
    port: numberType,
    vars: dynamicType,
    groups: listOf(stringType),
  }).map((one) => (one.name === "vars" && listVars ? { ...one, listMembers: listVars } : one));

const listHostMembers = (listVars: () => readonly Entry[]): readonly Entry[] => [
  ...listHostProperties(listVars),
  {
    ...object("facts", () => listFacts("value")),
    description: findReferenceText(["Named values"], "host.facts"),
  },
];

const isRepeated = ({ body }: Block): boolean =>
  findAttribute(body, "for_each") !== undefined || findAttribute(body, "count") !== undefined;

/** Describes a block as a value, which is a collection if the block has several instances. */
const describeInstances = (block: Block, listMembers: () => readonly Entry[]): Entry =>
  object(getName(block), isRepeated(block) ? () => [object(anyElement, listMembers)] : listMembers);

function describeStep(block: Block, role: KindRole = "step"): Entry {
  const kind = findKind(role, block);
  // A template has the attributes of the file that it compiles to.
  const schema = kind && kinds.get(kind.type)?.schema;
  const listMembers = () => (schema ? listAttributes(schema) : []).filter(({ name }) => name !== "when");
  return {
    ...(role === "step" ? describeInstances(block, listMembers) : { name: getName(block), role: "value" }),
    notes: kind ? [`${kind.name} ${block.type}`] : [],
    description: kind?.schema.description,
  };
}

/** Describes `circuit.NAME.steps.STEP`, which is keyed by host name unless the step sets `run_once`. */
function describeStepOnAllHosts(block: Block): Entry {
  const step = describeStep(block);
  return mayBeTrue(block, "run_once")
    ? step
    : { ...step, listMembers: () => [{ ...step, name: anyElement }] };
}

const describeHandler = (block: Block): Entry => describeStep(block, "action");

/** Describes a local value by its keys. Its source is never shown, because it could contain a secret. */
const describeLocal = (name: string, value: Expression): Entry => ({
  ...object(name, () =>
    (value.kind === "object" ? value.items : []).flatMap((item) => {
      const key = literalKey(item.key);
      return key === undefined ? [] : describeLocal(key, item.value);
    }),
  ),
  notes: ["local value"],
});

function describeCall(workspace: Workspace, caller: string, call: Block): Entry {
  const directory = findCalledDirectory(workspace, caller, call);
  const listMembers = () => {
    const exposed = listModuleBlocks(workspace, directory, "circuit")
      .flatMap(({ body }) => listBlocks(body, "handler"))
      .filter((handler) => mayBeTrue(handler, "expose"));
    const handlers = exposed.length === 0 ? [] : [object("handler", () => exposed.map(describeHandler))];
    return [...listOutputs(workspace, directory), ...handlers];
  };
  return { ...describeInstances(call, listMembers), notes: ["module"] };
}

function listModuleValues(
  workspace: Workspace,
  document: Document,
  { blocks }: CursorContext,
): readonly Entry[] {
  const directory = getModuleDirectory(workspace, document);
  const listDeclared = (type: string) => listModuleBlocks(workspace, directory, type);
  const [outer, member] = blocks;
  const isInCircuit = outer?.type === "circuit" || outer?.type === "procedure";
  const listInCircuit = (type: string) =>
    isInCircuit && outer.block ? listBlocks(outer.block.body, type) : [];
  // A step or module can refer only to earlier ones.
  const limit = member?.type === "step" || member?.type === "module" ? member.block?.start : undefined;
  const listEarlier = (type: string) =>
    listInCircuit(type).filter(({ start }) => start < (limit ?? Infinity));
  const listResources = (type: string) =>
    [...Map.groupBy(listDeclared(type), ({ labels }) => labels[0]?.value ?? "")].map(([name, declared]) => {
      const schema = resourceTypes[type]!.get(name)?.schema;
      return object(name, () =>
        declared.map((one) => describeInstances(one, () => (schema ? listAttributes(schema) : []))),
      );
    });
  const owner = (isInCircuit ? member : outer)?.block;
  const hasForEach = findAttribute(owner?.body, "for_each") !== undefined;
  const listOwnVars = () => listHostVariables(outer?.block, listDeclared);
  const listEach = () =>
    describeMembers("each", { key: stringType, value: dynamicType }).map((one) =>
      one.name === "value" && !hasForEach
        ? { ...one, listMembers: () => listHostProperties(listOwnVars) }
        : one,
    );
  const describeCircuit = (circuit: Block) =>
    object(getName(circuit), () => [
      object("hosts", () => [
        object(anyElement, () => listHostMembers(() => listHostVariables(circuit, listDeclared))),
      ]),
      object("steps", () => listBlocks(circuit.body, "step").map(describeStepOnAllHosts)),
    ]);
  return [
    object("var", () => listVariables(workspace, directory, "value")),
    object("local", () =>
      [...listInCircuit("locals"), ...listDeclared("locals")]
        .flatMap(({ body }) => body.items)
        .flatMap((item) => (item.kind === "attribute" ? describeLocal(item.name, item.expression) : [])),
    ),
    object("module", () =>
      [...listEarlier("module"), ...listDeclared("module")].map((call) =>
        describeCall(workspace, directory, call),
      ),
    ),
    ...(isInCircuit
      ? [
          { ...object("host", () => listHostMembers(listOwnVars)), description: "The current host." },
          object("step", () => listEarlier("step").map((step) => describeStep(step))),
          object("handler", () => listInCircuit("handler").map(describeHandler)),
        ]
      : []),
    ...(isInCircuit || hasForEach ? [object("each", listEach)] : []),
    object("circuit", () => listDeclared("circuit").map(describeCircuit)),
    object("path", () => describeMembers("path", { module: stringType, root: stringType, cwd: stringType })),
    object("terraform", () => describeMembers("terraform", { workspace: stringType })),
    object("data", () => listResources("data")),
    object("ephemeral", () => listResources("ephemeral")),
    ...listResources("resource"),
  ];
}

function listTestValues(workspace: Workspace, document: Document): readonly Entry[] {
  const directory = getModuleDirectory(workspace, document);
  const runs = listBlocks(document.body, "run");
  const listInRuns = (type: string) => runs.flatMap(({ body }) => listBlocks(body, type));
  const listInCircuits = (type: string) =>
    listModuleBlocks(workspace, directory, "circuit").flatMap(({ body }) => listBlocks(body, type));
  const listModuleOutputs = () => listOutputs(workspace, directory);
  const listProperties = () => listHostProperties().filter(({ name }) => name !== "port");
  return [
    object("var", () => [
      ...describeVariables([document], "value"),
      ...[...listBlocks(document.body, "variables"), ...listInRuns("variables")]
        .flatMap(({ body }) => body.items)
        .flatMap((item): Entry[] => (item.kind === "attribute" ? [{ name: item.name, role: "value" }] : [])),
    ]),
    object("output", listModuleOutputs),
    object("run", () => runs.map((run) => object(getName(run), listModuleOutputs))),
    object("host", listProperties),
    object("hosts", () =>
      listBlocks(document.body, "host").map((host) => object(getName(host), listProperties)),
    ),
    object("step", () => listInCircuits("step").map((step) => describeStep(step))),
    object("handler", () => listInCircuits("handler").map(describeHandler)),
    object("action", () => listInCircuits("step").map((step) => object(getName(step), () => []))),
    object("handlers", () => []),
    object("read", () => listInRuns("read").map((read) => describeStep(read))),
  ];
}

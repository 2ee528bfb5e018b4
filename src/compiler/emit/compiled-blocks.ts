/**
 * @module The blocks that each circuit compiles to, in the order in which they are written.
 */
import { basename } from "node:path";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Block } from "../../lang/hcl/tree.ts";
import { isGeneratedName } from "../calls/interface.ts";
import type { Circuit, Configuration, ParsedFile } from "../model.ts";
import { hostsLocalName, inheritedHostsLocalName } from "../names.ts";
import { getSourceType } from "../source/source-set.ts";
import { localsBlock, moduleBlock, movedBlock, resourceBlock, valueBlock } from "./resource-block.ts";

/** A block that the compiler generates. */
export interface CompiledBlock {
  readonly block: Block;
  /** `main.circuit.hcl:12` */
  readonly origin: string;
}

/** The files that are compiled: OpenTofu reads the others as they are. */
export const listCircuitFiles = (configuration: Configuration): readonly ParsedFile[] =>
  configuration.sources.filter((source) => getSourceType(source.file.name) === "circuit");

/** Name of the file that a circuit file compiles to, in the same directory. */
export const getOutputName = (source: ParsedFile, format: "hcl" | "json"): string =>
  basename(source.file.name).replace(
    /\.circuit\.hcl(\.json)?$/,
    format === "hcl" ? ".circuit.tf" : ".circuit.tf.json",
  );

/** Whether other engines get {@link listCompiledBlocks} instead of the block. */
export const needsCompiling = ({ type }: Block): boolean => type === "circuit" || type === "analyzer";

/** The blocks of the circuit at a `circuit` block: hosts, facts, members, moves. None for an analyzer. */
export function listCompiledBlocks(block: Block, configuration: Configuration): readonly CompiledBlock[] {
  const circuit = configuration.circuits.find((one) => one.range === block.header);
  if (circuit === undefined) return [];
  const hosts = configuration.locals.get(hostsLocalName(circuit.name))!;
  const isFirstCalled = circuit === configuration.circuits.find(({ isCalled }) => isCalled);
  return [
    ...(isFirstCalled ? buildInterfaceBlocks(configuration) : []),
    localsBlock(hosts),
    ...buildMemberBlocks(circuit, configuration),
    ...circuit.moved.filter((moved) => moved.hosts === undefined).map(movedBlock),
  ].map((compiled) => ({ block: compiled, origin: formatOrigin(compiled) }));
}

/** What all called circuits of a directory share. */
const buildInterfaceBlocks = ({ variables, outputs, locals }: Configuration): readonly Block[] => [
  ...[...variables.values(), ...outputs.values()].filter(({ name }) => isGeneratedName(name)).map(valueBlock),
  localsBlock(locals.get(inheritedHostsLocalName)!),
];

function buildMemberBlocks(
  { facts, sequence }: Circuit,
  { resources, modules }: Configuration,
): readonly Block[] {
  const byAddress = new Map(resources.map((resource) => [resource.address, resource]));
  return (facts === undefined ? sequence : [facts, ...sequence]).map((address) => {
    const [type, name = ""] = address.split(".");
    return type === "module" ? moduleBlock(modules.get(name)!) : resourceBlock(byAddress.get(address)!);
  });
}

/** Without the directory: the same wherever the compiler is called from. */
const formatOrigin = (range: SourceRange): string =>
  `${basename(range.file.name)}:${range.file.lineOf(range.start)}`;

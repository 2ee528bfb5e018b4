/** @module Writes the `moved` blocks of a rename, and keeps the existing ones free of cycles and ambiguous moves. */
import { formatFileAndLine, resourceName } from "../../../compiler/index.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { type Block, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import { kinds } from "../../../resources/index.ts";
import { type Declaration, isSameTarget, listBlocks } from "./declarations.ts";
import type { ModuleIndex } from "./module-index.ts";
import { getCompiledKind } from "./module-occurrences.ts";
import { type Occurrence, readSegments } from "./occurrence.ts";
import { RenameError } from "./rename-error.ts";

export interface SourceEdit {
  readonly range: SourceRange;
  readonly text: string;
}

/** A `moved` block with addresses such as `step.config` or `conn3x_file.web__config`. */
interface Move {
  readonly block: Block;
  readonly from: string;
  readonly to: string;
}

function readMove(block: Block): Move {
  const [from = "", to = ""] = ["from", "to"].map((name) => {
    const expression = findAttribute(block.body, name)?.expression;
    return (expression ? readSegments(expression) : []).map((segment) => segment.name).join(".");
  });
  return { block, from, to };
}

const listTopLevelMoves = ({ workspace }: ModuleIndex, directory: string): readonly Move[] =>
  workspace
    .listModuleDocuments(directory)
    .flatMap(({ body }) => listBlocks(body, "moved"))
    .map(readMove);

/**
 * Returns the edits that record the rename of a step, handler or module. Other declarations have no state.
 *
 * @param occurrences all occurrences in the files that refer to the declaration
 * @throws RenameError if the new name is a former name of another object
 */
export function recordMove(
  index: ModuleIndex,
  declaration: Declaration,
  newName: string,
  occurrences: readonly Occurrence[],
): readonly SourceEdit[] {
  const { kind, name, directory, block, circuit } = declaration;
  if (circuit === undefined)
    return kind === "module"
      ? moveAddress(index, directory, block, `module.${name}`, `module.${newName}`)
      : [];
  if (kind === "local" || circuit.type === "procedure") return [];
  const [from, to] = [`${kind}.${name}`, `${kind}.${newName}`];
  const moves = listBlocks(circuit.body, "moved").map(readMove);
  const earlier = moves.find((move) => move.from === to);
  if (earlier !== undefined && earlier.to !== from) throw formerNameError(earlier);
  // In a circuit, every block of a member leads to its current name, so the rename of references has updated them.
  const edits = [insertMove({ ...circuit, start: circuit.end - 1, end: circuit.end - 1 }, from, to, "  ")];
  if (earlier !== undefined) edits.push(removeBlock(earlier.block));
  // A top-level block can lead to one of the former names, or away from it.
  const history = [...moves.filter((move) => move.to === from).map((move) => move.from), from];
  const topLevel = listTopLevelMoves(index, directory);
  for (const type of new Set(topLevel.map((move) => move.to.split(".")[0]!))) {
    if (getCompiledKind(type) !== kind) continue;
    const compile = (member: string) =>
      `${type}.${resourceName(circuit.labels[0]?.value ?? "", member.slice(kind.length + 1))}`;
    const inCircuit = earlier && { ...earlier, to: compile(history[history.indexOf(to) + 1]!) };
    edits.push(...freeAddress(topLevel, compile(to), history.map(compile), inCircuit));
  }
  return [...edits, ...moveHandlerCopies(index, declaration, newName, occurrences)];
}

/** Records a rename in a top-level `moved` block, which follows the block `after`. */
function moveAddress(
  index: ModuleIndex,
  directory: string,
  after: Block,
  from: string,
  to: string,
): readonly SourceEdit[] {
  const { text } = after.file;
  const lineEnd = after.end + /^[^\r\n]*/.exec(text.slice(after.end))![0].length;
  const inserted = insertMove({ file: after.file, start: lineEnd, end: lineEnd }, from, to, "");
  return [inserted, ...freeAddress(listTopLevelMoves(index, directory), to, [from])];
}

/**
 * Takes an address out of the chain of top-level moves, so that it can become the current address again.
 *
 * @param own the addresses that are known to belong to the renamed object
 * @param inCircuit the move away from the address, if a circuit has it
 */
function freeAddress(
  moves: readonly Move[],
  address: string,
  own: readonly string[],
  inCircuit?: Move,
): readonly SourceEdit[] {
  const leaving = moves.find(({ from }) => from === address);
  const next = leaving ?? inCircuit;
  if (next === undefined) return [];
  const reached = new Set([next.to]);
  for (const one of reached) for (const { from, to } of moves) if (from === one) reached.add(to);
  if (!own.some((one) => reached.has(one))) throw formerNameError(next);
  return [
    ...(leaving === undefined ? [] : [removeBlock(leaving.block)]),
    ...moves
      .filter(({ to }) => to === address)
      .map(({ block }) => ({ range: findAttribute(block.body, "to")!.expression, text: next.to })),
  ];
}

/**
 * Moves the copies of exposed handlers. A step that notifies a handler of an earlier module gets a copy of it, such as
 * `web__nginx__reload`, which has no name in the circuit and would run if it were created again.
 */
function moveHandlerCopies(
  index: ModuleIndex,
  renamed: Declaration,
  newName: string,
  occurrences: readonly Occurrence[],
): readonly SourceEdit[] {
  const copies = new Map<string, () => readonly SourceEdit[]>();
  for (const { target, notifier, call } of occurrences) {
    const [module] = call === undefined ? [] : index.find(call);
    if (module === undefined || notifier?.circuit.type !== "circuit") continue;
    if (notifier.member.start < module.block.start) continue;
    const [isModule, isHandler] = [isSameTarget(module, renamed), isSameTarget(target, renamed)];
    const actions = index.find(target).flatMap(({ block }) => listBlocks(block.body).map(({ type }) => type));
    const kind = [...kinds.values()].find(({ role, name }) => role === "action" && actions.includes(name));
    if (kind === undefined || !(isModule || isHandler)) continue;
    const address = (caller: string, handler: string) =>
      `${kind.type}.${resourceName(notifier.circuit.labels[0]?.value ?? "", resourceName(caller, handler))}`;
    const from = address(module.name, target.name);
    const to = address(isModule ? newName : module.name, isHandler ? newName : target.name);
    copies.set(`${module.directory}/${from}`, () =>
      moveAddress(index, module.directory, notifier.circuit, from, to),
    );
  }
  return [...copies.values()].flatMap((move) => move());
}

/** @param indent the indentation inside a circuit, where `at` is the closing brace. At the top level, `at` ends a line. */
function insertMove(at: SourceRange, from: string, to: string, indent: string): SourceEdit {
  const lines = ["moved {", `  from = ${from}`, `  to   = ${to}`, "}"].map((line) => indent + line);
  const newline = at.file.text.includes("\r\n") ? "\r\n" : "\n";
  return { range: at, text: (indent === "" ? ["", "", ...lines] : ["", ...lines, ""]).join(newline) };
}

/** Removes a block together with the empty lines before it. */
const removeBlock = ({ file, start, end }: Block): SourceEdit => ({
  range: { file, start: file.text.slice(0, start).trimEnd().length, end },
  text: "",
});

const formerNameError = ({ block, from, to }: Move): RenameError =>
  new RenameError(
    `The moved block at ${formatFileAndLine(block.header)} moves ${from} to ${to}, so this name is still in use. Choose another name, or remove that block if every state has been updated.`,
  );

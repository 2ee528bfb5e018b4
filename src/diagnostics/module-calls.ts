/** @module Maps the files of a module to the `module` blocks that call it, so that an error can point to the call. */
import { parseAddress } from "../values/address.ts";
import type { SourceFile, SourceRange } from "./source.ts";

interface ModuleCallSite {
  /** The name of the call in resource addresses. */
  readonly name: string;
  readonly range: SourceRange;
}

const callsByFile = new WeakMap<SourceFile, ModuleCallSite[]>();

/** Records a call of the module that consists of `files`. */
export function recordModuleCall(files: readonly SourceFile[], call: ModuleCallSite): void {
  for (const file of files) callsByFile.getOrInsert(file, []).push(call);
}

/**
 * Returns the `module` blocks of the root module that lead to a file, directly or through other modules.
 *
 * @param address the affected instance, if it is known. It selects one of several calls.
 */
export function findModuleCalls(file: SourceFile, address?: string): readonly SourceRange[] {
  const calls = listOutermostCalls(file);
  const name = parseAddress(address ?? "")?.modules[0]?.name;
  return calls.filter((call) => name === undefined || call.name === name).map(({ range }) => range);
}

function listOutermostCalls(file: SourceFile): readonly ModuleCallSite[] {
  // Iterating over a set also visits the elements that are added on the way.
  const calls = new Set(callsByFile.get(file));
  for (const { range } of calls) for (const outer of callsByFile.get(range.file) ?? []) calls.add(outer);
  return [...calls].filter(({ range }) => !callsByFile.has(range.file));
}

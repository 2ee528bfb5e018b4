import type { Block } from "../../../lang/hcl/syntax-tree.ts";
import type { Workspace } from "../workspace.ts";
import {
  type Declaration,
  findCalledDirectory,
  listModuleDeclarations,
  readStringArgument,
  type Target,
} from "./declarations.ts";

/** A module, and the circuit in it that a caller runs. */
export type ModuleScope = Pick<Target, "directory" | "scope">;

/** Looks up declarations in any module. An instance serves one request, because it reads each module only once. */
export class ModuleIndex {
  readonly #modules = new Map<string, ReadonlyMap<string, readonly Declaration[]>>();
  readonly workspace: Workspace;

  constructor(workspace: Workspace) {
    this.workspace = workspace;
  }

  /** Returns the declarations of a name in all circuits of a module and at its top level. */
  listNamed(directory: string, name: string): readonly Declaration[] {
    return this.#read(directory).get(name) ?? [];
  }

  /** Returns the declarations of a target. There are several if a file overrides or duplicates it. */
  find({ kind, directory, scope, name }: Target): readonly Declaration[] {
    return this.listNamed(directory, name).filter((one) => one.kind === kind && one.scope === scope);
  }

  listCircuits(directory: string): readonly Declaration[] {
    return [...this.#read(directory).values()].flat().filter(({ kind }) => kind === "circuit");
  }

  /** Returns a module with the named circuit, or else with its first one. */
  enter(directory: string, circuit?: string): ModuleScope {
    return { directory, scope: `circuit.${circuit ?? this.listCircuits(directory)[0]?.name}` };
  }

  /** Returns the module that a `module` block in the directory `caller` calls, if it is local or ready-made. */
  enterCall(caller: string, call: Block): ModuleScope | undefined {
    const directory = findCalledDirectory(this.workspace, caller, call);
    return directory === undefined ? undefined : this.enter(directory, readStringArgument(call, "circuit"));
  }

  /** Returns the module that a target of the kind `module` calls. An override file need not repeat the source. */
  enterTarget(call: Target): ModuleScope | undefined {
    return this.find(call).flatMap(({ block }) => this.enterCall(call.directory, block) ?? [])[0];
  }

  #read(directory: string): ReadonlyMap<string, readonly Declaration[]> {
    return this.#modules.getOrInsertComputed(directory, () => {
      const declarations = listModuleDeclarations(this.workspace, directory);
      return Map.groupBy(declarations, ({ name }) => name);
    });
  }
}

/**
 * @module Finds and reads the files of an inventory, including `group_vars` and `host_vars`. No other module in this
 * folder performs I/O.
 */
import { readdirSync, statSync } from "node:fs";
import { dirname, extname, join, resolve } from "node:path";
import { systemReason } from "../../../diagnostics/system-error.ts";
import { isVaulted } from "../../../lang/decryption/index.ts";
import { checkConfiguredPath } from "../../../platform/files/file-access-boundary.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { inventoryErrorAt } from "../inventory-error.ts";
import { addIniInventory } from "./ini.ts";
import {
  type HostOrGroup,
  Inventory,
  type InventoryVariable,
  type InventoryVariablesByName,
} from "./inventory.ts";
import { decryptInventoryData, type VaultOptions, vaultedProblem } from "./vault.ts";
import { addYamlInventory, exportAdvice } from "./yaml.ts";
import { YamlFile } from "./yaml-file.ts";

/** The extensions of variable files, in the order in which Ansible tries them. The first match is used. */
const yamlExtensions = ["", ".yml", ".yaml", ".json"];

/**
 * Matches the entries to skip in an inventory directory: hidden files, variable folders and Ansible's default
 * `INVENTORY_IGNORE_EXTS`.
 */
const ignored =
  /^\.|^(group_vars|host_vars|vars_plugins)$|(~|\.(pyc|pyo|swp|bak|rpm|md|txt|rst|orig|cfg|retry))$/;

export interface InventoryFileOptions extends VaultOptions {
  /** The directory of the playbooks, which may have its own `group_vars` and `host_vars`. Defaults to `.`. */
  readonly playbookDirectory?: string | undefined;
}

/**
 * Loads the files of an Ansible inventory. Error messages show paths as the user wrote them. All methods throw
 * `InventoryError` on failure.
 */
export class InventoryFiles {
  readonly inventory = new Inventory();
  readonly #directory: string;
  readonly #vault: VaultOptions;
  /**
   * The directories to search for `group_vars` and `host_vars`: the inventory directory, then the playbook directory.
   */
  readonly #bases: readonly string[];
  /** A cache of parsed variable files, keyed by path without the extension. */
  readonly #variables = new Map<string, InventoryVariablesByName>();

  /** Reads the inventory at `path`. Relative paths are resolved against `directory`. */
  constructor(path: string, directory: string, { playbookDirectory = ".", ...vault }: InventoryFileOptions) {
    this.#directory = directory;
    this.#vault = vault;
    if (!this.#stat(playbookDirectory)?.isDirectory())
      throw inventoryErrorAt(playbookDirectory, "playbook_dir must be a directory");
    const base = this.#stat(path)?.isDirectory() ? path : dirname(path);
    const isSame = resolve(directory, base) === resolve(directory, playbookDirectory);
    this.#bases = isSame ? [base] : [base, playbookDirectory];
    for (const file of this.#files(path, (name) => !ignored.test(name))) this.#addSource(file);
  }

  /**
   * Returns the variables in `group_vars` or `host_vars` for the given groups or hosts, lowest precedence first. Files
   * in the playbook directory override files in the inventory directory.
   */
  variables(
    folder: "group_vars" | "host_vars",
    members: readonly HostOrGroup[],
  ): readonly [string, InventoryVariable][] {
    const stems = this.#bases.flatMap((base) => members.map(({ name }) => join(base, folder, name)));
    return stems.flatMap((stem) => {
      const variables = this.#variables.get(stem) ?? this.#readVariables(stem);
      this.#variables.set(stem, variables);
      return [...variables];
    });
  }

  #addSource(file: string): void {
    const text = this.#text(file);
    const extension = extname(file);
    if (text.startsWith("#!"))
      throw inventoryErrorAt(`${file}:1`, `inventory scripts are not supported. ${exportAdvice}`);
    if (extension === ".toml")
      throw inventoryErrorAt(file, `TOML inventories are not supported. ${exportAdvice}`);
    const yaml = yamlExtensions.includes(extension)
      ? new YamlFile(text, file, this.#vault.vaultPassword)
      : undefined;
    // The format of a file without an extension is detected from its content.
    if (extension !== "" && yaml?.syntaxError) throw yaml.syntaxError;
    if (yaml !== undefined && !yaml.syntaxError && (extension !== "" || yaml.isMapping(yaml.root)))
      addYamlInventory(this.inventory, yaml);
    else addIniInventory(this.inventory, text, file);
  }

  #readVariables(stem: string): InventoryVariablesByName {
    const path = yamlExtensions
      .map((extension) => stem + extension)
      .find((one) => this.#stat(one) !== undefined);
    if (path === undefined) return new Map();
    const files = this.#files(path, (name) => !/^\.|~$/.test(name) && yamlExtensions.includes(extname(name)));
    return new Map(
      files.flatMap((file) => {
        const yaml = new YamlFile(this.#text(file), file, this.#vault.vaultPassword);
        if (yaml.syntaxError) throw yaml.syntaxError;
        return [...yaml.variables(yaml.root)];
      }),
    );
  }

  /**
   * Recursively lists the files in a directory whose names pass the `accepts` filter, sorted by name. If `path` is a
   * file, returns just that file.
   */
  #files(path: string, accepts: (name: string) => boolean): readonly string[] {
    if (!this.#stat(path)?.isDirectory()) return [path];
    const names = this.#access(path, (absolute) => readdirSync(absolute));
    return names
      .filter(accepts)
      .sort()
      .flatMap((name) => this.#files(join(path, name), accepts));
  }

  #text(file: string): string {
    const text = new TextDecoder().decode(this.#access(file, readRegularSync));
    if (!isVaulted(text)) return text;
    const { vaultPassword, skipVaulted } = this.#vault;
    if (vaultPassword !== undefined) return decryptInventoryData(text, vaultPassword, file);
    if (skipVaulted) return "";
    throw inventoryErrorAt(`${file}:1`, `the file ${vaultedProblem}`);
  }

  #stat(path: string) {
    return this.#access(path, (absolute) => statSync(absolute, { throwIfNoEntry: false }));
  }

  #access<T>(path: string, use: (absolute: string) => T): T {
    try {
      const absolute = resolve(this.#directory, path);
      checkConfiguredPath(absolute, "read");
      return use(absolute);
    } catch (error) {
      throw inventoryErrorAt(path, `cannot be read: ${systemReason(error)}`);
    }
  }
}

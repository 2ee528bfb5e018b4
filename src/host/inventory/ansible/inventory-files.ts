/**
 * @module Finds and reads the files of an inventory, including `group_vars` and `host_vars`. No other module in this
 * folder performs I/O.
 */

import { readdirSync, statSync } from "node:fs";
import { dirname, extname, join, resolve } from "node:path";
import { decodeText } from "../../../diagnostics/decode-text.ts";
import { systemReason } from "../../../diagnostics/system-error.ts";
import { checkConfiguredPath } from "../../../platform/files/file-access-boundary.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { isVaulted as isVaultText } from "../../../secrets/index.ts";
import { tryParseJson } from "../../../values/json/json-text.ts";
import { inventoryErrorAt } from "../inventory-error.ts";
import { addIniInventory } from "./ini.ts";
import {
  type HostOrGroup,
  Inventory,
  type InventoryVariable,
  type InventoryVariablesByName,
} from "./inventory.ts";
import { addJsonInventory, isJsonInventory } from "./json.ts";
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
  /** Whether the Jinja in the saved output of an inventory command may be evaluated. */
  readonly isTrusted?: boolean;
}

/** The hosts and groups of an inventory, with the variables that are stored next to it. */
export type InventorySource = Pick<InventoryFiles, keyof InventoryFiles>;

/**
 * Loads the files of an Ansible inventory. Error messages show paths as the user wrote them. All methods throw
 * `InventoryError` on failure.
 */
export class InventoryFiles {
  readonly inventory = new Inventory();
  /** Whether a file that defines hosts is encrypted, and was skipped. */
  hasSkippedSource = false;
  /** The absolute path of the playbook directory. */
  readonly playbookDirectory: string;
  readonly #directory: string;
  readonly #vault: VaultOptions;
  readonly #isTrusted: boolean | undefined;
  /**
   * The directories to search for `group_vars` and `host_vars`: the inventory directory, then the playbook directory.
   */
  readonly #bases: readonly string[];
  /** A cache of parsed variable files, keyed by path without the extension. */
  readonly #variables = new Map<string, InventoryVariablesByName>();
  /** The keys of `#variables` for which an encrypted file was skipped. */
  readonly #skipped = new Set<string>();

  /** Reads the inventory at `path`. Relative paths are resolved against `directory`. */
  constructor(
    path: string,
    directory: string,
    { playbookDirectory = ".", isTrusted, ...vault }: InventoryFileOptions,
  ) {
    this.#directory = directory;
    this.#vault = vault;
    this.#isTrusted = isTrusted;
    this.playbookDirectory = resolve(directory, playbookDirectory);
    if (!this.#stat(playbookDirectory)?.isDirectory())
      throw inventoryErrorAt(playbookDirectory, "playbook_dir must be a directory");
    const base = this.#stat(path)?.isDirectory() ? path : dirname(path);
    const isSame = resolve(directory, base) === this.playbookDirectory;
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
    return this.#stems(folder, members).flatMap((stem) => {
      const variables = this.#variables.getOrInsertComputed(stem, () => this.#readVariables(stem));
      return [...variables];
    });
  }

  /** Checks whether {@link variables} has skipped an encrypted file for one of the groups or hosts. */
  hasSkippedVariables(folder: "group_vars" | "host_vars", members: readonly HostOrGroup[]): boolean {
    return this.#skipped.size > 0 && this.#stems(folder, members).some((stem) => this.#skipped.has(stem));
  }

  #stems(folder: string, members: readonly HostOrGroup[]): readonly string[] {
    return this.#bases.flatMap((base) => members.map(({ name }) => join(base, folder, name)));
  }

  #addSource(file: string): void {
    const { text, isVaulted } = this.#read(file);
    if (text === undefined) {
      this.hasSkippedSource = true;
      return;
    }
    const extension = extname(file);
    if (text.startsWith("#!"))
      throw inventoryErrorAt(`${file}:1`, `this function does not run inventory scripts. ${exportAdvice}`);
    if (extension === ".toml")
      throw inventoryErrorAt(file, `TOML inventories are not supported. ${exportAdvice}`);
    const json = tryParseJson(text);
    if (isJsonInventory(json)) {
      addJsonInventory(this.inventory, json, file, {
        ...this.#vault,
        isVaulted,
        isTrusted: this.#isTrusted,
      });
      return;
    }
    const yaml = yamlExtensions.includes(extension)
      ? new YamlFile(text, file, this.#vault, isVaulted)
      : undefined;
    // The format of a file without an extension is detected from its content.
    if (extension !== "" && yaml?.syntaxError) throw yaml.syntaxError;
    if (yaml !== undefined && !yaml.syntaxError && (extension !== "" || yaml.isMapping(yaml.root)))
      addYamlInventory(this.inventory, yaml);
    else addIniInventory(this.inventory, text, file, isVaulted);
  }

  #readVariables(stem: string): InventoryVariablesByName {
    const path = yamlExtensions
      .map((extension) => stem + extension)
      .find((one) => this.#stat(one) !== undefined);
    if (path === undefined) return new Map();
    const files = this.#files(path, (name) => !/^\.|~$/.test(name) && yamlExtensions.includes(extname(name)));
    return new Map(
      files.flatMap((file) => {
        const { text, isVaulted } = this.#read(file);
        if (text === undefined) this.#skipped.add(stem);
        const yaml = new YamlFile(text ?? "", file, this.#vault, isVaulted);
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

  /** Reads and decrypts a file. The text is missing if the file is skipped. */
  #read(file: string): { readonly text?: string; readonly isVaulted: boolean } {
    const text = this.#access(file, (absolute) => decodeText(readRegularSync(absolute)));
    if (!isVaultText(text)) return { text, isVaulted: false };
    const { vaultPassword, skipVaulted, isPreview, advice } = this.#vault;
    if (vaultPassword !== undefined)
      return { text: decryptInventoryData(text, vaultPassword, file, advice), isVaulted: true };
    if (skipVaulted || isPreview) return { isVaulted: true };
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

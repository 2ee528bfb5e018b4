/** @module Separates a task into its module, its parameters and its keywords. */
import { abandon } from "../migration-error.ts";
import { parseKeyValueArguments } from "./key-value-arguments.ts";
import { getEntries, getScalar, listItems, scalarAt, type YamlEntries, type YamlNode } from "./yaml-node.ts";

export interface Task {
  readonly node: YamlNode;
  /** The name of the module without its collection. */
  readonly module: string;
  readonly parameters: YamlEntries;
  readonly keywords: YamlEntries;
}

/** The keywords of tasks, blocks and roles. Source: Ansible's "Playbook Keywords". */
export const taskKeywords: ReadonlySet<string> = new Set(
  `any_errors_fatal args async become become_exe become_flags become_method become_user changed_when check_mode collections
  connection debugger delay delegate_facts delegate_to diff environment failed_when ignore_errors ignore_unreachable listen
  loop loop_control module_defaults name no_log notify poll port register remote_user retries run_once tags throttle timeout
  until vars when static always_run sudo sudo_user`.split(/\s+/),
);

/** The collections whose modules have translators. A module of any other collection may merely have the same name. */
const knownCollection = /^(ansible\.(builtin|legacy|posix)|community\.\w+)\./;

export const toModuleName = (written: string): string => written.replace(knownCollection, "");

const freeFormModules = new Set(["command", "shell", "raw", "script"]);

const isKeyword = (name: string): boolean => taskKeywords.has(name) || name.startsWith("with_");

export const isBlock = (node: YamlNode): boolean => node.kind === "map" && node.entries.has("block");

/** Replaces each block with its tasks, including those in `rescue` and `always`. */
export const flattenBlocks = (nodes: readonly YamlNode[]): readonly YamlNode[] =>
  nodes.flatMap((node) =>
    isBlock(node)
      ? flattenBlocks(["block", "rescue", "always"].flatMap((name) => listItems(getEntries(node).get(name))))
      : [node],
  );

/** Returns the name of a task, or that of its module if it has none. */
export function describeTask(node: YamlNode): string {
  // An entry of `roles` is a name, or has the key `role`.
  if (node.kind !== "map") return String(getScalar(node) ?? "task");
  const name = getScalar(node.entries.get("name") ?? node.entries.get("role"));
  if (name !== undefined && name !== null) return String(name).trim();
  const [module = "task", value] = [...node.entries].find(([key]) => !isKeyword(key)) ?? [];
  const file = /include|import/.test(module) ? getScalar(value) : undefined;
  return [toModuleName(module), file ?? []].flat().join(" ");
}

/** @throws MigrationError if the task does not name exactly one module */
export function parseTask(node: YamlNode): Task {
  const entries = [...getEntries(node)];
  const keywords = new Map(entries.filter(([name]) => isKeyword(name)));
  const actions = entries.filter(([name]) => !isKeyword(name));
  if (actions.length !== 1)
    abandon(
      `A task must name exactly one module, but this one has ${actions.map(([name]) => name).join(", ") || "none"}.`,
    );
  let [written, value] = actions[0]!;
  if (written === "local_action") keywords.set("delegate_to", scalarAt(node, "localhost"));
  if (written === "action" || written === "local_action") [written, value] = splitAction(value);
  const module = toModuleName(written);
  const args = keywords.get("args");
  keywords.delete("args");
  if (args !== undefined && args.kind !== "map")
    abandon("The task takes its parameters from a variable. Write them out as settings.");
  const own =
    value.kind === "scalar"
      ? [...parseKeyValueArguments(String(value.value ?? ""), freeFormModules.has(module))].map(
          ([name, text]) => [name, { ...scalarAt(value, text), tag: value.tag }] as const,
        )
      : getEntries(value);
  return { node, module, keywords, parameters: new Map([...getEntries(args), ...own]) };
}

function splitAction(action: YamlNode): [string, YamlNode] {
  if (action.kind === "map") {
    const entries = new Map([...action.entries].filter(([name]) => name !== "module"));
    return [String(getScalar(action.entries.get("module"))), { ...action, entries }];
  }
  const [, module = "", rest = ""] = /^\s*(\{\{.*?\}\}|\S+)\s*(.*)$/s.exec(String(getScalar(action))) ?? [];
  return [/^\{\{\s*ansible_pkg_mgr\s*\}\}$/.test(module) ? "package" : module, scalarAt(action, rest)];
}

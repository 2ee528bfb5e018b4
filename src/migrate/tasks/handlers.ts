/** @module Collects the handlers of a play, and translates those that have been notified. */

import { dirname, join, resolve } from "node:path";
import { enterFrame, type Frame, type HandlerDefinition } from "../frame.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import type { Role } from "../project/role.ts";
import { isBlock } from "../project/task.ts";
import {
  getEntries,
  getScalar,
  listItems,
  locate,
  type YamlEntries,
  type YamlNode,
} from "../project/yaml-node.ts";
import { selectHandler } from "../steps/add-member.ts";
import { markTasks } from "./mark-tasks.ts";

/** Translates a list of tasks. It is a parameter because lists of tasks, roles and handlers contain each other. */
export type TaskListTranslator = (frame: Frame, tasks: readonly YamlNode[]) => void;

/** The number of times that handlers may notify earlier handlers. */
const maximumRounds = 5;

/** Returns the handlers in a list, including those in blocks and imported files. */
export function listHandlers(
  files: ProjectFiles,
  nodes: readonly YamlNode[],
  role: Role | undefined,
  directory: string,
  enclosing: readonly YamlEntries[] = [],
  outerGroup?: YamlNode,
): readonly HandlerDefinition[] {
  let first: YamlNode | undefined;
  return nodes.flatMap((node) => {
    first = isBlock(node) ? undefined : (first ?? node);
    const group = outerGroup ?? first ?? node;
    if (node.kind !== "map") return [];
    const inner = [...enclosing, node.entries];
    if (isBlock(node))
      return listHandlers(files, listItems(node.entries.get("block")), role, directory, inner, group);
    const [, file] =
      [...node.entries].find(([name]) => /^(ansible\.builtin\.)?(import_tasks|include)$/.test(name)) ?? [];
    const name = file && String(getScalar(file.kind === "map" ? file.entries.get("file") : file));
    const bases = [directory, ...(role ? [join(role.directory, "tasks")] : [])];
    const path =
      name && enclosing.length < 20
        ? bases.map((base) => resolve(base, name)).find((one) => files.typeOf(one) === "file")
        : undefined;
    return path
      ? listHandlers(files, listItems(files.readYaml(path)), role, dirname(path), inner, group)
      : [{ node, role, directory, enclosing, group }];
  });
}

export function addRoleHandlers({ run, play }: Frame, role: Role): void {
  if (play.handlers.some((one) => one.role === role)) return;
  play.handlers.push(
    ...listHandlers(run.project.files, role.handlers, role, join(role.directory, "handlers")),
  );
}

/** Translates the notified handlers, so that they run before the next step. */
export function flushHandlers(frame: Frame, translate: TaskListTranslator): void {
  const { body, play, run } = frame;
  const lastStep = body.unit.members.findLast(({ type }) => type !== "handler");
  for (const [call, { body: called, assignments }] of body.role ? [] : play.called) {
    const early =
      call === lastStep &&
      body.notified.size === 0 &&
      assignments === body.facts.length + body.included.length
        ? []
        : called.unit.members.filter(
            ({ type, task }) => type === "handler" && play.handlers.some(({ node }) => node === task),
          );
    for (const { task, name } of early)
      if (called.unit.pendingHandlers.includes(name)) run.outcomes.differ(task, "handler-timing");
    play.called.delete(call);
  }
  for (let round = 0; round < maximumRounds; round++)
    for (const handler of play.handlers) {
      const notifiers = body.notified.get(handler);
      if (notifiers === undefined) continue;
      body.notified.delete(handler);
      const origin = handler.role && play.roleFrames.get(handler.role);
      const inherited =
        origin?.body === body ? origin : { parameters: [], vars: [], keywords: body.keywords };
      const base: Frame = {
        ...frame,
        roles: [...new Set([handler.role, body.role].flatMap((role) => role ?? []))],
        directory: handler.directory,
        parameters: inherited.parameters,
        vars: inherited.vars,
        keywords: inherited.keywords.map(
          (layer) => new Map([...layer].filter(([name]) => name !== "notify")),
        ),
        conditions: [],
        loop: undefined,
        section: "step",
        notifiers: [...notifiers],
        differences: isShadowed(frame, handler)
          ? [["handler-selection", "A later handler has the same name, and Ansible runs only that one."]]
          : [],
      };
      translate(handler.enclosing.reduce(enterFrame, base), [handler.node]);
    }
}

/** Records why the handlers of a play that have not been translated are left out. */
export function markUnusedHandlers(frame: Frame): void {
  const { handlers } = frame.play;
  const getName = (node: YamlNode) => getScalar(getEntries(node).get("name"));
  const reached = new Set(
    frame.run.outcomes.all.filter(({ status }) => status !== "left out").map(({ task }) => task),
  );
  const used = new Map(
    handlers.filter(({ node }) => reached.has(node)).map(({ node }) => [getName(node), node]),
  );
  for (const { node, role } of handlers) {
    const other = getName(node) === undefined ? undefined : used.get(getName(node));
    markTasks(
      { ...frame, roles: role ? [role] : [] },
      [node],
      "left out",
      other ? `The handler at ${locate(other)} has the same name, and runs instead.` : "No task notifies it.",
    );
  }
}

/** Checks whether a later handler with the same name does something else. */
function isShadowed({ play }: Frame, { node }: HandlerDefinition): boolean {
  const name = getScalar(getEntries(node).get("name"));
  const used = selectHandler(
    play.handlers.filter((one) => getScalar(getEntries(one.node).get("name")) === name),
  );
  return name !== undefined && used !== undefined && describeValue(used.node) !== describeValue(node);
}

/** Returns a string that is the same for equal values. */
export const describeValue = (node: YamlNode): string =>
  node.kind === "scalar"
    ? JSON.stringify(node.value)
    : node.kind === "list"
      ? `[${node.items.map(describeValue)}]`
      : `{${[...node.entries].map(([key, value]) => `${key}:${describeValue(value)}`)}}`;

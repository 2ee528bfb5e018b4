/** @module Adds steps and handlers to the circuit, and records which handlers they notify. */

import { type Expr, literal, literalValue } from "../expression/expr.ts";
import { type Frame, getOwner, type HandlerDefinition } from "../frame.ts";
import { abandon, attempt } from "../migration-error.ts";
import { claimName, type Member, toIdentifier } from "../output/unit.ts";
import { describeTask } from "../project/task.ts";
import {
  getEntries,
  getOriginalText,
  getScalar,
  listItems,
  locate,
  type YamlNode,
} from "../project/yaml-node.ts";
import { buildTags, listTags, listTaskTags } from "../tasks/tags.ts";

/** Adds a member below the pending comments. A step also waits for the pending handlers. */
export function addMember({ body: { unit }, run }: Frame, built: Member, owner: string): Member {
  const waits = built.type === "step" || built.type === "module";
  const member = {
    ...built,
    comments: [...unit.pendingComments.splice(0), ...built.comments],
    dependsOn: waits ? unit.pendingHandlers.splice(0) : [],
  };
  unit.members.push(member);
  unit.memberNames.add(member.name);
  if (member.type === "handler") unit.pendingHandlers.push(member.name);
  if (member.type !== "module") run.outcomes.record(member.task, owner, "translated").steps.add(member.name);
  return member;
}

/** Returns the identifier that a task's name gives its steps. */
export const nameTask = (node: YamlNode): string =>
  toIdentifier(describeTask(node).replace(/\{\{\s*(?:item\b[^}]*|(\w+)[^}]*)\}\}/g, "$1"), "task");

export function createMember(
  frame: Frame,
  task: YamlNode,
  kind: string,
  settings: Readonly<Record<string, Expr>>,
  name = nameTask(task),
): Member {
  const type = frame.notifiers && kind === "manual" ? "handler" : frame.section;
  const claimed = claimName(frame.body.unit.memberNames, name);
  return {
    type,
    name: claimed,
    task,
    kind,
    settings: new Map(Object.entries(settings)),
    comments: [],
    when: literal(true),
    options: new Map(),
    blocks: [],
    notify: new Set(),
    dependsOn: [],
  };
}

/** Adds an `assert` step, unless its condition is always true. */
export function addAssertion(
  frame: Frame,
  task: YamlNode,
  condition: Expr,
  message: Expr,
  name?: string,
): void {
  if (literalValue(condition) === true) return;
  const tags = buildTags(listTaskTags(frame));
  const member = createMember(frame, task, "assert", { condition, message }, name);
  if (tags) member.options.set("tags", tags);
  addMember(frame, member, getOwner(frame));
}

/**
 * Adds the marker of a manual task, below its original text.
 *
 * @param complete adds the task's keywords to the marker
 */
export function addManualTask(
  frame: Frame,
  task: YamlNode,
  reason: string,
  complete = (marker: Member) => marker,
): Member {
  const comments = [` ${locate(task)}`, ...getOriginalText(task).map((line) => ` ${line}`)];
  frame.run.outcomes.record(task, getOwner(frame), "manual", reason);
  const marker = { ...createMember(frame, task, "manual", { reason: literal(reason) }), comments };
  // The task may be manual because its tags are computed.
  attempt(() => {
    const tags = buildTags(listTags([getEntries(task), ...frame.keywords]));
    if (tags && marker.type === "step") marker.options.set("tags", tags);
  });
  const member = addMember(frame, complete(marker), getOwner(frame));
  for (const source of frame.notifiers ?? []) source.notify.add(member.name);
  return member;
}

/** Returns the handler that Ansible uses among several with the same name: the first one of the last group. */
export const selectHandler = (handlers: readonly HandlerDefinition[]): HandlerDefinition | undefined =>
  handlers.find(({ group }) => group === handlers.at(-1)!.group);

/**
 * Returns the handlers that a notification reaches: one with that name, and one listener of each name. A role's
 * own handler is preferred, so that its module does not depend on the other roles.
 */
export function findHandlers({ play, roles }: Frame, topic: string): readonly HandlerDefinition[] {
  const read = ({ node, enclosing }: HandlerDefinition, key: string) =>
    [getEntries(node), ...(key === "listen" ? enclosing : [])]
      .flatMap((layer) => listItems(layer.get(key)))
      .map((one) => String(getScalar(one)));
  const named = play.handlers.filter((one) =>
    read(one, "name").some((name) =>
      ["", `${one.role?.name} : `, `${one.role?.collection}.${one.role?.name} : `].some(
        (prefix) => prefix + name === topic,
      ),
    ),
  );
  const select = (all: readonly HandlerDefinition[]) =>
    selectHandler(all.filter(({ role }) => role !== undefined && role === roles[0])) ?? selectHandler(all);
  const listeners = play.handlers.filter((one) => read(one, "listen").includes(topic));
  const selected = new Set([
    select(named),
    ...listeners.map((one) => {
      const [name] = read(one, "name");
      return name ? select(listeners.filter((other) => read(other, "name")[0] === name)) : one;
    }),
  ]);
  return play.handlers.filter((one) => selected.has(one));
}

/** Returns the handlers that the `notify` keyword of a task names. */
export function resolveNotifications(
  frame: Frame,
  notify: YamlNode | undefined,
  evaluate: (node: YamlNode) => unknown,
): readonly HandlerDefinition[] {
  return listItems(notify).flatMap((node) => {
    const written = String(getScalar(node));
    const topics =
      findHandlers(frame, written).length > 0 ? [written] : [evaluate(node) ?? written].flat().map(String);
    return topics.flatMap((topic) => {
      const handlers = findHandlers(frame, topic);
      frame.body.topics.set(topic, handlers);
      return handlers.length > 0
        ? handlers
        : abandon(
            `No handler of the play is named "${topic}" or listens to it. Migrate a playbook that defines the handler.`,
          );
    });
  });
}

export function notifyHandlers(
  { body }: Frame,
  handlers: readonly HandlerDefinition[],
  sources: readonly Member[],
): void {
  if (sources.length === 0) return;
  for (const handler of handlers)
    body.notified.set(handler, new Set([...(body.notified.get(handler) ?? []), ...sources]));
}

/** @module Finds Ansible roles on the controller, and runs them with the login of a session. */

import { existsSync, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { createRedactor } from "../../diagnostics/redactor.ts";
import type { RoleRequest, RoleResult } from "../shell/role-request.ts";
import type { ReadOnlySession } from "../ssh/index.ts";
import { prepareConnection } from "./connection.ts";
import { type PlaybookListener, runPlaybook, variableDirectories } from "./run-playbook.ts";

/**
 * Runs a role, or its check mode. A failure of the role or of Ansible is part of the result, in which known secrets are masked.
 *
 * @throws HostError if a setting of the login is invalid
 */
export async function runRole(
  session: ReadOnlySession,
  request: RoleRequest,
  { stopping, onTask }: PlaybookListener,
): Promise<RoleResult> {
  const { login } = session;
  const redactor = createRedactor("(sensitive value)");
  for (const secret of [...Object.values(request.secretVars), login.becomePassword, login.password])
    redactor.add(secret ?? "");
  const mask = (text: string) => redactor.conceal(text);
  const { changed, failure } = await runPlaybook(
    async (directory) => {
      const { vars, keywords, ...connection } = await prepareConnection(session, directory);
      return {
        ...connection,
        role: request.role,
        becomeUser: login.becomeUser,
        host: request.host ?? login.logName ?? login.host,
        groups: request.groups,
        hostVars: { ...request.hostVars, ...vars },
        roleVars: { ...request.vars, ...request.secretVars },
        keywords: { ...keywords, force_handlers: request.forcesHandlers },
        args: [
          ...(request.isCheck ? ["--check"] : []),
          ...(request.inventory === null ? [] : ["--inventory", resolve(request.inventory)]),
        ],
      };
    },
    { stopping, onTask: onTask && ((name) => onTask(mask(name))) },
  );
  if (failure === undefined) return { changed: changed.map(mask) };
  const { task, file } = failure;
  const message = redactor.hasShortSecret() ? shortSecretNotice : mask(failure.message);
  const location = task === undefined ? {} : { task: mask(task), ...(file && { file: shorten(file) }) };
  return { changed: changed.map(mask), failure: { ...location, message } };
}

const shortSecretNotice = "The message is not shown, because a secret is too short to be masked.";

const shorten = (path: string): string => (relative("", path).startsWith("..") ? path : relative("", path));

/**
 * Returns the directories of a role, of its dependencies and of the configuration's variables. Ansible loads the role, but runs no task.
 *
 * @returns the reason instead if Ansible, the role or a module that it names is missing or invalid
 */
async function listRoleDirectories(role: string): Promise<readonly string[] | string> {
  const { rolePaths, failure } = await runPlaybook(async () => ({
    ...{ role, host: "host", groups: [], hostVars: {}, roleVars: {}, args: [], env: process.env },
    // A play without hosts is loaded and reported, and then skipped.
    keywords: { hosts: "!all" },
  }));
  return failure?.message ?? [...new Set(rolePaths), ...variableDirectories.filter(existsSync)];
}

/** Returns an inventory and the directories of variables that Ansible reads with it. */
async function listInventoryPaths(inventory: string): Promise<readonly string[] | string> {
  const stats = statSync(inventory, { throwIfNoEntry: false });
  if (stats === undefined) return `${inventory} does not exist.`;
  const variables = variableDirectories.map((name) => join(dirname(inventory), name));
  return [inventory, ...(stats.isDirectory() ? [] : variables.filter(existsSync))];
}

/** The functions that return the files for which a setting with `localInputs` stands, or the reason why they cannot. */
export const inputListers = { role: listRoleDirectories, inventory: listInventoryPaths };

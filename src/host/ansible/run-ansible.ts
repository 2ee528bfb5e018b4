/** @module Runs an Ansible playbook or role with the login of a session. */

import { relative } from "node:path";
import { createRedactor } from "../../diagnostics/redactor.ts";
import type { AnsibleRequest, AnsibleResult } from "../shell/ansible-request.ts";
import type { ReadOnlySession } from "../ssh/index.ts";
import { prepareConnection, setAll } from "./connection.ts";
import { type PlaybookListener, runPlaybook } from "./run-playbook.ts";

/**
 * Runs a playbook or role, or its check mode. A failure of a task or of Ansible is part of the result, in which known secrets are masked.
 *
 * @throws HostError if a setting of the login is invalid
 */
export async function runAnsible(
  session: ReadOnlySession,
  request: AnsibleRequest,
  { stopping, onTask }: PlaybookListener,
): Promise<AnsibleResult> {
  const { login } = session;
  const redactor = createRedactor("(sensitive value)");
  for (const secret of [...Object.values(request.secretVars), login.becomePassword, login.password])
    redactor.add(secret ?? "");
  const mask = (text: string) => redactor.conceal(text);
  const { changed, failure } = await runPlaybook(
    async (directory) => {
      const connection = await prepareConnection(session, directory);
      const replacedVars = { ...connection.replacedVars, ...(request.role !== null && unsetBecomeVariables) };
      return {
        ...request,
        connection: { ...connection, replacedVars },
        become: { isOn: login.become, method: login.becomeMethod, user: login.becomeUser },
        host: request.host ?? login.logName ?? login.host,
        vars: { ...request.vars, ...request.secretVars },
        args: [
          ...(request.isCheck ? ["--check"] : []),
          ...(request.forcesHandlers ? ["--force-handlers"] : []),
          ...request.tags.map((tag) => `--tags=${tag}`),
          ...request.skippedTags.map((tag) => `--skip-tags=${tag}`),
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

/** The variables with which an inventory could change the privileges of a role. Ansible treats null as unset. */
const unsetBecomeVariables = setAll(
  ["become", "become_user", "become_method", "sudo_user", "su_user", "doas_user"],
  null,
);

const shortSecretNotice = "The message is not shown, because a secret is too short to be masked.";

const shorten = (path: string): string => (relative("", path).startsWith("..") ? path : relative("", path));

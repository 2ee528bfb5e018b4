/** @module Runs an Ansible playbook or role with the logins of several sessions. */

import { relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { createRedactor } from "../../diagnostics/redactor.ts";
import type { AnsibleRequest, AnsibleResult } from "../shell/ansible-request.ts";
import type { ReadOnlySession } from "../ssh/index.ts";
import { prepareConnection, setAll } from "./connection.ts";
import { type PlaybookHost, type PlaybookListener, runPlaybook } from "./run-playbook.ts";

/** One host of a run. */
export interface AnsibleTarget {
  readonly session: ReadOnlySession;
  readonly request: AnsibleRequest;
}

/**
 * Runs a playbook or role, or its check mode, and returns the result of each target. A failure of a task or of Ansible is
 * part of the results, in which known secrets are masked.
 *
 * @param targets different hosts, whose requests may differ only in their variables
 * @throws HostError if a setting of a login is invalid
 */
export async function runAnsible(
  targets: readonly AnsibleTarget[],
  { stopping, onTask }: PlaybookListener,
): Promise<readonly AnsibleResult[]> {
  const [{ request, session }] = targets as [AnsibleTarget];
  const redactor = createRedactor("(sensitive value)");
  for (const { request, session } of targets)
    for (const secret of [
      ...Object.values(request.secretVars),
      session.login.becomePassword,
      session.login.password,
    ])
      redactor.add(secret ?? "");
  const mask = (text: string) => redactor.conceal(text);
  const maskOutput = (text: string) => (redactor.hasShortSecret() ? shortSecretNotice : mask(text));
  const allVars = targets.map(({ request }) => ({ ...request.vars, ...request.secretVars }));
  const commonVars = Object.entries(allVars[0]!).filter(([name, value]) =>
    allVars.every((vars) => isDeepStrictEqual(vars[name], value)),
  );
  const { login } = session;
  const results = await runPlaybook(
    {
      ...request,
      vars: Object.fromEntries(commonVars),
      become: { isOn: login.become, method: login.becomeMethod, user: login.becomeUser },
      args: [
        ...(request.isCheck ? ["--check"] : []),
        ...(request.forcesHandlers ? ["--force-handlers"] : []),
        ...request.tags.map((tag) => `--tags=${tag}`),
        ...request.skippedTags.map((tag) => `--skip-tags=${tag}`),
      ],
    },
    targets.map(({ request, session }, i) => async (): Promise<PlaybookHost> => {
      const connection = await prepareConnection(session);
      return {
        ...connection,
        name: request.host ?? session.login.logName ?? session.login.host,
        replacedVars: { ...connection.replacedVars, ...(request.role !== null && unsetBecomeVariables) },
        vars: allVars[i]!,
      };
    }),
    { stopping, onTask: onTask && ((name) => onTask(mask(name))) },
  );
  return results.map(({ changed, report, inputs, isStopped, failure }) => ({
    changed: changed.map(mask),
    report: report.map(({ title, output }) => ({
      title: mask(title),
      ...(output && { output: maskOutput(output) }),
    })),
    inputs,
    ...(isStopped && { isStopped }),
    ...(failure && {
      failure: {
        ...(failure.task !== undefined && { task: mask(failure.task) }),
        ...(failure.file && { file: shorten(failure.file) }),
        message: maskOutput(failure.message),
      },
    }),
  }));
}

/** The variables with which an inventory could change the privileges of a role. Ansible treats null as unset. */
const unsetBecomeVariables = setAll(
  ["become", "become_user", "become_method", "sudo_user", "su_user", "doas_user"],
  null,
);

const shortSecretNotice = "The message is not shown, because a secret is too short to be masked.";

const shorten = (path: string): string => (relative("", path).startsWith("..") ? path : relative("", path));

/** @module Runs an Ansible role as an operation. */

import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { RoleRequest } from "../../host/shell/role-request.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { describeRoleFailure } from "../../resources/framework/ansible-role.ts";
import type { CommandResponse } from "../../resources/framework/operation.ts";
import { InstanceFailure } from "../provider-context.ts";
import { loadRunner, toResponse } from "../read/query-role.ts";
import type { OperationProgress } from "./partial-failure.ts";

interface RoleProgress extends OperationProgress {
  readonly stopping?: AbortSignal;
  readonly hidesOutput?: boolean;
  readonly onOutput?: ((line: string) => void) | undefined;
}

/**
 * Runs a role. The response is its `RoleResult` as JSON.
 *
 * @throws InstanceFailure if the role fails
 */
export async function performRole(
  session: ReadOnlySession,
  request: RoleRequest,
  progress: RoleProgress,
): Promise<CommandResponse> {
  const { stopping, hidesOutput, onOutput } = progress;
  progress.beganCompoundScript = true;
  const onTask = hidesOutput ? undefined : onOutput && ((name: string) => onOutput(`${name}\n`));
  const result = await (await loadRunner()).runRole(session, request, { stopping, onTask });
  const { failure, changed } = result;
  if (failure === undefined) return toResponse(result);
  const message = hidesOutput && failure.task ? hiddenMessage : failure.message;
  const detail = [
    sanitizeText(describeRoleFailure({ ...failure, message })),
    ...(failure.task === "Gathering Facts" ? [pythonAdvice] : []),
    ...(changed.length === 0 || request.forcesHandlers ? [] : [handlerAdvice]),
  ];
  throw new InstanceFailure(errorDiagnostic("ansible-role-failed", "Ansible role failed", detail.join("\n")));
}

const hiddenMessage =
  "The message is hidden, because a setting of the step is sensitive. To see it, pass secrets in secret_vars.";

const pythonAdvice =
  "Ansible needs Python on the host. If it is missing, install python3 with a package step before this step.";

const handlerAdvice =
  "Earlier tasks have changed the host, and the role's own handlers may not have run. The next run will not notify them again, so check the role's services. With force_handlers = true, they also run after a failure.";

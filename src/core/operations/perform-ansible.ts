/** @module Runs an Ansible playbook or role as an operation. */

import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { AnsibleRequest } from "../../host/shell/ansible-request.ts";
import { raw } from "../../host/shell/script.ts";
import { describeAnsibleFailure } from "../../resources/framework/ansible-result.ts";
import type { CommandResponse } from "../../resources/framework/operation.ts";
import { InstanceFailure } from "../provider-context.ts";
import { loadRunner, toResponse } from "../read/query-ansible.ts";
import type { HostWriter } from "./host-writer.ts";
import type { OperationProgress } from "./partial-failure.ts";

interface AnsibleProgress extends OperationProgress {
  readonly stopping?: AbortSignal;
  readonly hidesOutput?: boolean;
  readonly onOutput?: ((line: string) => void) | undefined;
}

/**
 * Runs a playbook or role. The response is its `AnsibleResult` as JSON.
 *
 * @throws InstanceFailure if Ansible fails
 */
export async function performAnsible(
  session: HostWriter,
  request: AnsibleRequest,
  progress: AnsibleProgress,
): Promise<CommandResponse> {
  const { stopping, hidesOutput, onOutput } = progress;
  // Ansible has its own connection, so an empty request has to carry the change record and the line for the system log.
  await session.mutate(raw(":"), { purpose: "record the start of Ansible" });
  progress.beganCompoundScript = true;
  const onTask = hidesOutput ? undefined : onOutput && ((name: string) => onOutput(`${name}\n`));
  const result = await (await loadRunner()).runAnsible(session.reader, request, { stopping, onTask });
  const { failure, changed } = result;
  if (failure === undefined) return toResponse(result);
  const message = hidesOutput && failure.task ? hiddenMessage : failure.message;
  const detail = [
    sanitizeText(describeAnsibleFailure({ ...failure, message })),
    ...(failure.task === "Gathering Facts" ? [pythonAdvice] : []),
    ...(changed.length === 0 || request.forcesHandlers ? [] : [handlerAdvice]),
  ];
  throw new InstanceFailure(
    changed.length === 0
      ? errorDiagnostic("ansible-failed", "Ansible failed", detail.join("\n"))
      : errorDiagnostic("failed-after-change", "Step failed after changing the host", detail.join("\n")),
  );
}

const hiddenMessage =
  "The message is hidden, because a setting of the step is sensitive. To see it, pass secrets in secret_vars.";

const pythonAdvice =
  "Ansible needs Python on the host. If it is missing, install python3 with a package step before this step.";

const handlerAdvice =
  "Earlier tasks have changed the host, and Ansible's own handlers may not have run. The next run will not notify them again, so check their services. With force_handlers = true, they also run after a failure.";

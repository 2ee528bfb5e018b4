import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { Operation } from "../../resources/framework/operation.ts";
import { getFields } from "../../values/nested-values.ts";
import type { HostChange } from "../change/host-change.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import { InstanceFailure } from "../provider-context.ts";
import { inspectAnsibleInputs } from "../read/ansible-inputs.ts";

/**
 * Ensures that Ansible would run the files that were planned, because a saved plan does not contain them.
 *
 * @throws InstanceFailure if they have changed, or if Ansible cannot load them
 */
export async function assertInputsUnchanged(
  { context, kind, request }: StepScope & HostChange,
  operation: Operation,
): Promise<void> {
  if (operation.do !== "ansible") return;
  const found = await inspectAnsibleInputs(kind, getFields(request.planned)!, context.ansibleScans);
  if (found?.state === "file" && found.sha256 === operation.sha256) return;
  if (found?.state === "unreadable")
    throw new InstanceFailure(
      errorDiagnostic("ansible-load-failed", "Failed to load the Ansible project", found.why),
    );
  const { playbook, role } = operation.request;
  const detail = `The files of ${playbook ?? role} were modified after the plan was created. Create a new plan, then apply it. If you keep saved plans or logs in an Ansible project, add them to .gitignore.`;
  throw new InstanceFailure(
    errorDiagnostic("local-file-changed-since-plan", "Local file has changed since the plan", detail),
  );
}

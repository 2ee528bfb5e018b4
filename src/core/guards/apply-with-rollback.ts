/**
 * @module Applies a change that could lock Conn3x out of a host, such as a firewall rule. The change is rolled back
 * automatically unless a new SSH connection succeeds afterwards.
 */
import { beginUnconfirmedChange } from "../../host/shell/unconfirmed-change.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { ScriptOperation, UnconfirmedChangeOperation } from "../../resources/framework/operation.ts";
import {
  confirmOverNewLogin,
  createPendingChange,
  getCurrentPort,
  lockoutFailure,
  rollBack,
} from "./pending-change.ts";
import type { WarningReporter } from "./reconnect-after-user-change.ts";
import { runUnconfirmedChange } from "./run-unconfirmed-change.ts";

/**
 * Applies a change that could break SSH access, then opens a new SSH connection to test it. The change is rolled back
 * if that connection fails.
 * @param run runs a script in the session, and throws if the script fails
 * @throws InstanceFailure if the change fails or cannot be confirmed
 */
export async function applyWithRollback(
  session: Session,
  { change, undo, purpose, ports = [] }: UnconfirmedChangeOperation,
  reportWarning: WarningReporter,
  run: (operation: ScriptOperation) => Promise<unknown>,
): Promise<void> {
  const otherPorts = ports.includes(getCurrentPort(session)) ? [] : ports;
  const pending = createPendingChange(session, otherPorts.length);
  const script = beginUnconfirmedChange({ ...pending, change, undo });
  await runUnconfirmedChange(session, reportWarning, {
    // Use the remote shell that is already open, because the change may prevent new SSH channels from opening.
    begin: () => run({ do: "script", script, purpose, dedicatedChannel: false }),
    // The same script has made the change.
    modify: () => Promise.resolve(),
    async confirm() {
      const refusal = await confirmOverNewLogin(session, pending, otherPorts);
      if (refusal !== undefined) throw lockoutFailure(session, purpose, refusal);
      return true;
    },
    rollBack: async () => (await rollBack(session, pending)).text,
  });
}

/** @module Evaluates the guards of a new command during a plan with `-adopt`. Other plans leave that to the apply. */
import type { Session } from "../../host/ssh/index.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { ProviderContext } from "../provider-context.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";

/**
 * Checks whether `creates`, `unless` or `only_if` would skip a command on the host as it is now. Returns false for any
 * other kind.
 *
 * @throws HostError if the host cannot be read
 */
export async function isSkippedByGuard(
  { facts }: ProviderContext,
  session: Session,
  kind: AnyStepImplementation,
  object: PlainObject,
): Promise<boolean> {
  if (kind.name !== "command" || (object.creates ?? object.unless ?? object.only_if) === null) return false;
  const found = await facts.read(session, kind, object, "refresh");
  return (
    found.state === "present" &&
    kind.read.exists!({
      ...toReadRequest(kind, { ...object, ran: false }, found.facts),
      wasCreated: undefined,
    })
  );
}

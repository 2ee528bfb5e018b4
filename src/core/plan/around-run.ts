/**
 * @module What plan checks know of the run as a whole.
 */
import { hostOf } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { PlanContext } from "../../resources/framework/kind.ts";
import type { Context } from "../context.ts";

/** Call it after the host has answered: only then is the login known. */
export function aroundRun(
  { plannedChanges }: Context,
  session: Session,
): Pick<PlanContext, "provided" | "login"> {
  const provided = (type: string) => plannedChanges.provided(hostOf(session), type);
  const current = session.access.current();
  if (current === undefined) return { provided };
  const { become, becomeMethod, becomePassword, becomeUser } = session.login;
  const usesSudo = become && becomeMethod === "sudo" && current.user !== "root";
  return {
    provided,
    login: {
      ...current,
      ...(usesSudo && { sudo: { hasPassword: becomePassword !== undefined, user: becomeUser } }),
    },
  };
}

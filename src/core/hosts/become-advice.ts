/**
 * @module Suggests `become` when a host denies something to a user who logged in without it.
 */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isSearchDenied } from "../../host/shell/failure-reasons.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { isNull } from "../../values/value.ts";
import type { ApplyRequest, ApplyResponse } from "../provider.ts";
import { configuredLogin, type ProviderLogins } from "./configured-login.ts";

/** The words of the C library, of systemd and of polkit; not OpenSSH's for a login. */
const denied =
  /Permission denied(?! \([a-z,-]+\)|, please)|Access denied|Interactive authentication required/;

const isDenial = ({ severity, detail }: Diagnostic): boolean =>
  severity === "error" && (denied.test(detail) || isSearchDenied(detail));

export function withBecomeAdvice(
  logins: ProviderLogins,
  request: ApplyRequest,
  response: ApplyResponse,
): ApplyResponse {
  if (!response.diagnostics.some(isDenial)) return response;
  const object = isNull(request.planned) ? request.prior : request.planned;
  const login = configuredLogin(logins, request.login ?? fieldsOf(object)?.get("ssh"));
  if ("problem" in login || login.become || login.user === "root") return response;
  const advice =
    "This was done as the user who logs in. If it takes root, set become = true in the ssh block.";
  const advised = (one: Diagnostic) => (isDenial(one) ? { ...one, detail: `${one.detail}\n${advice}` } : one);
  return { ...response, diagnostics: response.diagnostics.map(advised) };
}

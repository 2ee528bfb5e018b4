/** @module Warns about a connection to a backend that an attacker could read or modify. */
import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";

/** Checks whether a host is a loopback name or address, or the directory of a Unix socket. */
const isLocalHost = (host: string): boolean =>
  host.startsWith("/") || /^(?:localhost|127(?:\.\d{1,3}){3}|\[?::1\]?)$/i.test(host);

/**
 * Returns a warning if the connection to a remote backend would let an attacker read or modify the state.
 *
 * @param reason a clause that explains the weakness, or undefined if the connection is secure
 * @param advice a sentence that explains how to secure the connection
 */
export const listConnectionWarnings = (
  host: string,
  reason: string | undefined,
  advice: string,
): readonly Diagnostic[] =>
  reason === undefined || isLocalHost(host)
    ? []
    : [
        warningDiagnostic(
          "insecure-backend-connection",
          "Insecure backend connection",
          `${reason}, so an attacker on the network could read or modify the state, which contains secrets. ${advice}`,
        ),
      ];

/** @module Declares the write-only password setting of database accounts and roles. */
import { bool, type ChangeContext, getRootName, string } from "../../framework/index.ts";

export const passwordSettings = (description: string, check?: (password: string) => string | undefined) => ({
  password: string({
    optional: true,
    sensitive: true,
    writeOnly: "password_intact",
    keepsOnHost: "value",
    description: `${description} The password is never stored in the state, and can be an ephemeral value. If omitted, the current password is left unchanged.`,
    check: (password) => (password === "" ? "must not be empty" : check?.(password)),
  }),
  password_intact: bool({
    computed: true,
    observed: true,
    follows: ["password"],
    description:
      "Whether the account still has the password that Conn3x set. It is null if `password` is not set.",
  }),
});

/**
 * Checks whether the password is unchanged since the last apply, both in the configuration and on the server. This is
 * the fallback when the password cannot be compared with the server's hash.
 */
export const isPasswordUnchanged = (
  prior: { readonly password_intact: boolean | null } | undefined,
  changing: ChangeContext | undefined,
): boolean =>
  prior?.password_intact === true && !changing?.changes.some(({ path }) => getRootName(path) === "password");

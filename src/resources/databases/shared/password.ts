/**
 * @module The write-only password of an account in a database.
 */
import { bool, type Changing, string, topName } from "../../framework/index.ts";

export const passwordSettings = (description: string, check?: (password: string) => string | undefined) => ({
  password: string({
    optional: true,
    sensitive: true,
    writeOnly: "password_intact",
    description: `${description} It is in no plan or state, and may be ephemeral. Unset: it stays as it is.`,
    check: (password) => (password === "" ? "must not be empty" : check?.(password)),
  }),
  password_intact: bool({
    computed: true,
    observed: true,
    follows: ["password"],
    description: "Whether the password is still the one that was set. Null without `password`.",
  }),
});

/** For a hash that cannot be verified: whether the password was set before, and neither edited nor changed by hand since. */
export const isPasswordUnchanged = (
  prior: { readonly password_intact: boolean | null } | undefined,
  changing: Changing | undefined,
): boolean =>
  prior?.password_intact === true && !changing?.changes.some(({ path }) => topName(path) === "password");

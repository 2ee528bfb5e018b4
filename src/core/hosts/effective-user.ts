/** @module Determines the user that runs the scripts of a login. */
import type { SshLoginSettings } from "../../host/ssh/index.ts";

/** Returns the become user if the login escalates privileges, and otherwise the login user. */
export const getEffectiveUser = <User>({
  user,
  become,
  becomeUser,
}: Pick<SshLoginSettings, "become" | "becomeUser"> & { readonly user: User }): string | User =>
  become ? becomeUser : user;

/**
 * @module Recognises a stored object whose device name belongs to another disk now.
 */
import { fieldsOf } from "../../revision/proposal.ts";
import type { Value } from "../../values/value.ts";

/** Returns whether the last refresh of a storage kind's object found another UUID than the recorded one. */
export const hasIdentityError = (stored: Value): boolean =>
  typeof fieldsOf(stored)?.get("identity_error")?.data === "string";

/** @module Restores the unknown objects of a configured login, which the core replaces with objects of unknown settings. */
import { getPath, isElements, setPath } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";
import { isNull, isUnknown, type Value } from "../../../src/values/value.ts";

const loginPath = at("ssh");
const jumpHostsPath = at("ssh", "bastion");

/** Returns a planned object whose login and jump hosts are unknown if they are in `config`, as the engine requires. */
export function keepUnknownLogin(config: Value, planned: Value): Value {
  const login = getPath(config, loginPath);
  if (login === undefined || isNull(planned)) return planned;
  const jumpHosts = getPath(config, jumpHostsPath)?.data ?? null;
  const hasUnknownObject = isUnknown(login) || (isElements(jumpHosts) && jumpHosts.some(isUnknown));
  return hasUnknownObject ? setPath(planned, loginPath, login) : planned;
}

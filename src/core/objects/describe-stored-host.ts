/** @module Names the host of a stored object in messages. */
import { formatEndpoint, getEndpoint } from "../../host/login/index.ts";
import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";

/** Returns the address of the host that a stored object is on, with its port if that is not 22, or "a host". */
export function describeStoredHost(stored: Value): string {
  const endpoint = getEndpoint(getPath(stored, at("ssh")));
  return endpoint === undefined ? "a host" : formatEndpoint(endpoint);
}

/** @module Recognises the hosts that an external engine only reaches after the resources of other providers. */

import { createListedHostCheck, getSshBlock } from "../../host/login/index.ts";
import { getFields } from "../../values/nested-values.ts";
import { isNull, type Value } from "../../values/value.ts";

/**
 * Returns a function that checks whether a stored or planned object is on such a host.
 *
 * @param config the provider's configuration
 * @returns undefined if the compiler has listed the circuits, and none of their steps is on such a host
 */
export function createLateHostCheck(config: Value): ((object: Value) => boolean) | undefined {
  const settings = getFields(config);
  const circuitHosts = settings?.get("circuit_hosts");
  if (settings?.get("circuit_awaits_hosts")?.data === true) {
    const isListed = createListedHostCheck(circuitHosts);
    return (object) => isListed(getSshBlock(object)) !== true;
  }
  return circuitHosts === undefined || isNull(circuitHosts) ? hasHostId : undefined;
}

/** A `host_id` is normally the ID of a resource. */
function hasHostId(object: Value): boolean {
  const ssh = getSshBlock(object);
  const id = ssh && getFields(ssh)?.get("host_id");
  return id !== undefined && !isNull(id);
}

/**
 * @module Names of instances in arguments and output: an address, or the longer name that includes the workspace.
 */

import { selectedWorkspace } from "../../engine/index.ts";
import { formatAddress } from "../../values/address.ts";
import { defaultWorkspace, parseUrn } from "../../values/urn.ts";

/** What is wrong with a name that begins as one of ours; undefined when it is fine, or an address. */
function checkName(text: string): string | undefined {
  if (!/^urn:/i.test(text)) return undefined;
  const name = parseUrn(text);
  if (name === undefined)
    return `must be an address or a URN such as urn:conn3x:default::.::conn3x_file::web__config@web1, not "${text}"`;
  const workspaces = new Set([defaultWorkspace, selectedWorkspace(process.env)]);
  return workspaces.has(name.namespace)
    ? undefined
    : `must refer to the workspace ${[...workspaces].join(" or ")}, but "${text}" is in the workspace ${name.namespace}`;
}

/** The address; text that is not a name is returned as it is. */
function resolveAddress(text: string): string {
  const name = parseUrn(text);
  return name === undefined ? text : formatAddress(name.address);
}

/** How an option or argument takes an address. */
export const instanceNameParser = { check: checkName, read: resolveAddress } as const;

/**
 * @module Parses instance names on the command line. A name is either a resource address or a URN, which includes the
 * workspace.
 */

import { selectedWorkspace } from "../../engine/index.ts";
import { formatAddress } from "../../values/address.ts";
import { defaultWorkspace, parseUrn } from "../../values/urn.ts";

/** Returns an error message if a URN is malformed or refers to another workspace. Other strings are not checked. */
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

/** Converts a URN to an address. Any other string is returned unchanged. */
function resolveAddress(text: string): string {
  const name = parseUrn(text);
  return name === undefined ? text : formatAddress(name.address);
}

/** The `check` and `read` functions for an option or argument that accepts an address or a URN. */
export const instanceNameParser = { check: checkName, read: resolveAddress } as const;

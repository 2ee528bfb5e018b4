/** @module Supports hosts that are images, which have files but no running system (rule D7). */

import { raw } from "../../host/shell/script.ts";
import { isPlainObject, type PlainObject } from "../../values/plain-data.ts";
import { bool } from "../../values/schema/schema.ts";

/** Checks whether the login of an instance sets `image`. */
export const isInImage = ({ ssh }: PlainObject): boolean => isPlainObject(ssh) && ssh.image === true;

/**
 * Declares the setting `live`, which determines whether a step also changes the running kernel. It is false in an image.
 *
 * @param description the sentences that describe the effect of both values
 */
export const liveSetting = (description: string) =>
  bool({
    optional: true,
    default: true,
    inImage: false,
    description: `${description} Defaults to \`true\`.`,
  });

/** A shell condition that is true if the host runs systemd, or is an image that contains it. */
export const usesSystemd = raw(
  '{ [ -d /run/systemd/system ] || { [ -n "$c3x_image" ] && [ -x /lib/systemd/systemd ]; }; }',
);

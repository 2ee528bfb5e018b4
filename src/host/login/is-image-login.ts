/** @module Recognises the login of a host that is being built as an image. */

import { getPath } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { Value } from "../../values/value.ts";

const imagePath = at("image");

/** Checks whether an `ssh` block sets `image = true`. */
export const isImageLogin = (ssh: Value): boolean => getPath(ssh, imagePath)?.data === true;

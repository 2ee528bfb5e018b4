/** @module Decides what happens in an image to the kinds that need a running system (rule D7). */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { isInImage } from "../../resources/framework/image.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { RunObstacle } from "../../revision/handlers/run-evidence.ts";
import type { PlainObject } from "../../values/plain-data.ts";

/** The reason that plans show for an instance that is skipped in an image. */
export const imageObstacle: RunObstacle = { cause: "image", reason: "the host is an image", isCertain: true };

/** Checks whether an instance is recorded without running, because its host is an image. */
export const isSkippedInImage = (kind: Kind, object: PlainObject): boolean =>
  kind.inImage === "skip" && isInImage(object);

/** Returns an error if the host of an instance is an image, and its kind cannot work there. */
export const checkImageSupport = (kind: Kind, object: PlainObject): Diagnostic | undefined =>
  kind.inImage === "refuse" && isInImage(object)
    ? errorDiagnostic(
        "unsupported-in-image",
        "Unsupported step in an image",
        `A ${kind.name} step needs a running system, but its host sets image = true. Add a "when" condition that is false for the image, and apply the step to the machines that boot from it.`,
      )
    : undefined;

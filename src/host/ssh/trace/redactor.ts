/** @module Masks secrets in text for logs and messages, including their quoted and encoded forms. */

import { listSecretEncodings } from "../../../diagnostics/secret-encodings.ts";
import { secretVariants } from "../../../diagnostics/secret-variants.ts";
import { createStringMasker, defaultMinMaskLength } from "../../../diagnostics/string-masker.ts";

export interface Redactor {
  /** Registers a secret to be masked. */
  add(secret: string): void;
  /**
   * Replaces all registered secrets in a string. If masking fails, the whole string is replaced with a notice.
   * @param isCut whether the string was truncated, so that it may end with part of a secret
   */
  conceal(text: string, isCut?: boolean): string;
  /**
   * Checks whether any registered secret is too short to mask. If so, the caller must omit any text that might contain
   * it.
   */
  hasShortSecret(): boolean;
}

const mask = "(secret)";

/** Creates a redactor that replaces secrets with a placeholder, by default `(secret)`. */
export function createRedactor(placeholder = mask): Redactor {
  const hidden = createStringMasker(placeholder);
  let short = false;
  let failed = false;
  return {
    add(secret) {
      if (secret === "") return;
      short ||= secret.length < defaultMinMaskLength;
      try {
        for (const form of secretVariants(secret).flatMap(listSecretEncodings)) hidden.add(form);
      } catch {
        failed = true;
      }
    },
    conceal(text, isCut) {
      if (failed) return redactionFailedText;
      try {
        return hidden.hide(text, isCut);
      } catch {
        return redactionFailedText;
      }
    },
    hasShortSecret: () => short,
  };
}

/** The notice that is shown instead of the original text if its secrets could not be masked. */
const redactionFailedText = "(not shown: too many secrets to redact)";

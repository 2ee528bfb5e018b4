/** @module Carries the unmasked detail of a diagnostic to the terminal, for `-show-sensitive`. */

/**
 * The detail of a diagnostic before it was masked. The text is in private fields, which JSON, structured cloning and
 * `inspect` cannot read, so it cannot reach the state, the history, a log or another process.
 */
export class UnmaskedDetail {
  readonly #masked: string;
  readonly #unmasked: string;

  constructor(masked: string, unmasked: string) {
    this.#masked = masked;
    this.#unmasked = unmasked;
  }

  /** Returns a detail with the unmasked text. Sentences that were added after the masking are kept. */
  reveal(detail: string): string {
    if (!detail.includes(this.#masked)) return `${detail}\n\nThe unmasked message is:\n${this.#unmasked}`;
    return detail.replace(this.#masked, () => this.#unmasked);
  }

  toJSON(): undefined {
    return undefined;
  }
}

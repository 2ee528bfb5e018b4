/**
 * @module The error of everything that reads an inventory.
 */

/** An inventory that cannot be used. The message never quotes a variable's value, which may be a secret. */
export class InventoryError extends Error {
  override readonly name = "InventoryError";
}

/**
 * @param location `FILE` or `FILE:LINE`
 * @param problem a clause without a full stop
 */
export const errorAt = (location: string, problem: string): InventoryError =>
  new InventoryError(`${location}: ${problem}`);

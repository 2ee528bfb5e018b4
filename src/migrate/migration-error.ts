/**
 * An obstacle to the translation. Inside a task it makes the task manual, and anywhere else it stops the command. The
 * message consists of complete sentences and never contains a secret.
 */
export class MigrationError extends Error {}

/** Stops the command because the project expands to too much work. Unlike a {@link MigrationError}, no task catches it. */
export class ExpansionError extends Error {}

/** Abandons the translation of the current task. */
export function abandon(reason: string): never {
  throw new MigrationError(reason);
}

/** Returns the result of a function, or the {@link MigrationError} that it throws. */
export function attempt<T>(run: () => T): T | MigrationError {
  try {
    return run();
  } catch (error) {
    if (error instanceof MigrationError) return error;
    throw error;
  }
}

/** Writes the Temporal client to the absolute path `directory`, and the worker package to its subdirectory `worker`. */
export function buildFleet(directory: string, version: string): Promise<void>;

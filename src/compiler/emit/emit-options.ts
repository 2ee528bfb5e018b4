/** @module The settings for generating the files of one directory. */

/** The properties of a directory's generated files that depend on its place in the whole configuration. */
export interface EmitOptions {
  /** The provider's source address for a module that does not declare one. Defaults to the public address. */
  readonly providerSource?: string | undefined;
  /**
   * The path from the directory of the generated files to the circuit files, which is empty if they are in the same
   * directory. If it is undefined, the generated files do not check whether they are up to date.
   */
  readonly sourceDirectory?: string | undefined;
  /** The checksum of the downloaded package that contains the sources. The check requires it to be in the lock file. */
  readonly packageChecksum?: string | undefined;
  /**
   * Returns the current contents of a generated file by name, or undefined if it cannot be read. Formatting is the
   * slowest step, so a file that already has the right tokens keeps its layout, even if another version has written it.
   */
  readonly readExisting?: (name: string) => string | undefined;
}
